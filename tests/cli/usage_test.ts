import assert from "node:assert/strict";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { MemoryFiles } from "../support/fakes/memory_files.ts";
import { validDefinition } from "../support/fakes/valid_definition.ts";
import { Workstation } from "../support/in_process/workstation.ts";

/** Returns all commands and subcommands in the help: `["known-hosts", "forget"]`. */
async function commands(parent: readonly string[] = []): Promise<string[][]> {
  assert.ok(parent.length < 3, `misread the help: ${parent.join(" ")}`);
  const { stdout } = await runInProcess([...parent, "--help"], {});
  const lists = stdout.split("\n\n").filter((part) =>
    /^(?!.*(?:Options|Arguments|Topics|Example):)\S.*:\n {2}/.test(part)
  );
  const names = [...lists.join("\n").matchAll(/^ {2}([a-z][a-z-]*)/gm)].map(([, name = ""]) =>
    name
  );
  const found: string[][] = [];
  for (const name of names) {
    const command = [...parent, name];
    found.push(command, ...await commands(command));
  }
  return found;
}

Deno.test("every command has a help text with an example", async (t) => {
  const all = await commands();
  const names = all.map((command) => command.join(" "));
  for (const name of ["install", "help", "known-hosts forget"]) assert.ok(names.includes(name));
  for (const command of [[], ...all]) {
    await t.step(["hakube", ...command].join(" "), async () => {
      const { stdout, stderr } = await new Workstation({}).succeed(...command, "--help");
      assert.equal(stderr, "");
      assert.match(stdout, new RegExp(`^Usage: ${["hakube", ...command].join(" ")} `));
      assert.match(stdout, /\nExample:\n {2}hakube [a-z]/);
      assert.match(stdout, / --json /);
      // Commander does not wrap the text at the end. Only examples may be long there, so that users can copy them.
      const end = stdout.slice(stdout.indexOf("\nExample:\n"));
      assert.deepEqual(end.split("\n").filter((line) => /^\S.{100}/.test(line)), []);
    });
  }
});

const invalidCommands: readonly (readonly [args: string[], suggestion: RegExp])[] = [
  [["rendre", "cluster.json"], /did you mean render\?/],
  [["frob"], /unknown command 'frob'[^]*hakube --help/],
  [["etcd", "frob"], /unknown command 'frob'[^]*hakube etcd --help/],
  [["etcd", "backup"], /hakube etcd snapshot/],
  [["known-hosts", "list"], /hakube known-hosts --help/],
  [["assets", "export"], /missing required[^]*usage: hakube assets export \[options\] <file>/],
  [
    ["assets", "export", "cluster.yaml", "x.age"],
    /too many arguments[^]*usage: hakube assets export/,
  ],
  [["render", "cluster.json", "--asset-dir", "x"], /did you mean --assets-dir\?/],
  [["render"], /missing required argument 'definition'[^]*hakube init/],
  [["render"], /name your definition/],
  [["cluster.yaml", "render"], /write the command first/],
  [["render", "my", "own", "cluster.yaml"], /too many arguments[^]*quotes/],
  [["init", "--masters", "10.2.0.10", "10.2.0.11", "10.2.0.12"], /too many arguments[^]*commas/],
  [["init", "--name", "prod"], /unknown option '--name'[^]*--help/],
  [["help", "deploy"], /hakube install/],
  [["install", "cluster.json", "--concurrency", "0"], /whole number from 1/],
  [["reset", "cluster.json"], /no node was named[^]*--all/],
  [["reset", "cluster.json", "worker0", "--all"], /--all cannot be combined/],
  [["reset", "cluster.json", "worker0", "--confirm", "lab"], /--confirm requires --all/],
  [["etcd"], /Usage: hakube etcd/],
  [["validate", "cluster.json", "-o", "table"], /"table" is not a valid format[^]*json or yaml/],
];

Deno.test("an invalid command line exits with 2 and has a suggestion", async (t) => {
  for (const [args, suggestion] of invalidCommands) {
    await t.step(`hakube ${args.join(" ")}`, async () => {
      const { stdout, stderr } = await new Workstation({}).fail(2, ...args);
      assert.equal(stdout, "");
      assert.match(stderr, suggestion);
      assert.doesNotMatch(stderr, /\n +at /);
    });
    await t.step(`hakube ${args.join(" ")} --json`, async () => {
      const { stdout, stderr } = await new Workstation({}).fail(2, ...args, "--json");
      assert.equal(stderr, "");
      const { kind, exitCode, error } = JSON.parse(stdout);
      assert.deepEqual({ kind, exitCode, error }, { kind: "Error", exitCode: 2, error: "usage" });
    });
  }
});

Deno.test("every command exits with 2 and a hint if the definition is missing", async () => {
  for (const command of ["validate", "render", "install", "kubeconfig"]) {
    const { stdout, stderr } = await new Workstation({}).fail(2, command, "/none.json");
    assert.equal(stdout, "");
    assert.match(stderr, /^error: file not found: "\/none\.json"\n {2}hint: .+\n$/);
  }
  await new Workstation({}).fail(2, "ssh", "/none.json", "master0");
});

Deno.test("messages name standard input as the source", async () => {
  const stdin = JSON.stringify(
    validDefinition({ hooks: undefined, snapshots: undefined, mirrors: undefined }),
  );
  const { stderr } = await runInProcess(["validate", "-"], { stdin });
  assert.match(stderr, /^standard input is valid: /m);
  assert.doesNotMatch(stderr, /^-/m);
});

Deno.test("version prints the version as text and as JSON", async () => {
  const plain = await runInProcess(["--version"], {});
  assert.match(plain.stdout, /^\d+\.\d+\.\d+\n$/);
  const { stdout } = await runInProcess(["version", "--json"], {});
  const { hakube, kubernetes, build } = JSON.parse(stdout);
  assert.equal(`${hakube}\n`, plain.stdout);
  assert.ok(kubernetes.includes("1.37"));
  assert.equal(build, "source");
});

/** A file system with a bug. */
class BrokenFiles extends MemoryFiles {
  override read(): Promise<Uint8Array | undefined> {
    return Promise.reject(new TypeError("undefined is not a function"));
  }
}

Deno.test("a bug exits with 1 and a stack trace", async () => {
  const files = new BrokenFiles();
  const { stdout, stderr } = await new Workstation({ files }).fail(1, "validate", "/cluster.json");
  assert.equal(stdout, "");
  assert.match(
    stderr,
    /^error: this is a bug in hakube\nTypeError: undefined is not a function\n +at /,
  );
  const json = await new Workstation({ files }).fail(1, "validate", "/cluster.json", "--json");
  assert.equal(json.stderr, "");
  assert.equal(JSON.parse(json.stdout).error, "bug");
});

Deno.test("user errors have no stack trace", async () => {
  const files = new ProgramFiles();
  files.edit("/cluster.json", "{}");
  for (const command of ["validate", "render", "install", "kubeconfig"]) {
    const { stderr } = await new Workstation({ files }).fail(3, command, "/cluster.json");
    assert.doesNotMatch(stderr, /\n +at |\.ts:/);
  }
});
