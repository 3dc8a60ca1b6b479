import assert from "node:assert/strict";
import { ProgramFiles, type ProgramResult, runInProcess } from "../support/fakes/cli_context.ts";
import {
  neverAccepted,
  refusedByLists,
  textPaths,
  withText,
} from "../support/samples/hostile_definitions.ts";
import { invalidDefinitions } from "../support/samples/invalid_definitions.ts";
import { validDefinition } from "../support/fakes/valid_definition.ts";
import { Workstation } from "../support/in_process/workstation.ts";

const path = "/site/cluster.json";
const valid = JSON.stringify(validDefinition(), null, 2);

const render = ["render", path, "--assets-dir", "/site/assets"];

/** Creates a directory with a definition and the hooks of the valid definition. */
function siteWith(text: string): ProgramFiles {
  const files = new ProgramFiles();
  files.edit(path, text);
  files.edit("/site/hooks/prepare.sh", "true\n");
  files.edit("/site/hooks/done.sh", "true\n");
  return files;
}

/** Renders a definition with and without --json, and checks that nothing was written. */
async function renderBoth(text: string): Promise<{ plain: ProgramResult; json: ProgramResult }> {
  const files = siteWith(text);
  const before = files.snapshot();
  const directories = [...files.directories];
  const plain = await runInProcess(render, { files });
  const json = await runInProcess([...render, "--json"], { files });
  assert.deepEqual(files.snapshot(), before);
  assert.deepEqual([...files.directories], directories);
  return { plain, json };
}

/** Checks that the definition is rejected: exit code 3, and only problems with their positions. */
async function assertRejected(text: string): Promise<void> {
  const { plain, json } = await renderBoth(text);
  assert.equal(plain.code, 3);
  assert.equal(plain.stdout, "");
  const lines = plain.stderr.trimEnd().split("\n");
  assert.match(lines.pop() ?? "", /^\d+ problems? in \/site\/cluster\.json$/);
  assert.ok(lines.length > 0);
  for (const line of lines) {
    assert.match(
      line,
      /^(\/site\/cluster\.json:[1-9]\d*:[1-9]\d*: (error|warning): \S| {2}hint: \S)/,
    );
  }
  assert.equal(json.code, 3);
  assert.equal(json.stderr, "");
  assert.match(json.stdout, /^[^\n]+\n$/);
  const document = JSON.parse(json.stdout);
  assert.equal(document.apiVersion, "hakube/v1");
  assert.equal(document.kind, "Error");
  assert.equal(document.exitCode, 3);
  const errors = document.problems.filter((it: { severity: string }) => it.severity === "error");
  assert.ok(errors.length > 0);
}

Deno.test("render accepts the valid definition on which the invalid ones are based", async () => {
  const files = siteWith(valid);
  const { stdout } = await new Workstation({ files }).succeed(...render, "--json");
  assert.equal(JSON.parse(stdout).kind, "RenderReport");
  assert.ok(files.files.has("/site/assets/manifest.json"));
});

Deno.test("render rejects every invalid definition, and writes nothing", async (t) => {
  const definitions = invalidDefinitions();
  assert.ok(definitions.length >= 50);
  for (const { name, text } of definitions) await t.step(name, () => assertRejected(text));
});

Deno.test("render rejects a truncated definition", async () => {
  for (let length = 0; length < valid.length; length += 97) {
    await assertRejected(valid.slice(0, length));
  }
});

Deno.test("render rejects hostile strings in every text field", async () => {
  const paths = textPaths(validDefinition());
  assert.ok(paths.length > 60);
  for (const [index, place] of paths.entries()) {
    // The unit tests check every string in every field. Here, each field gets one of them.
    const hostile = [neverAccepted[1 + index % (neverAccepted.length - 1)] ?? ""];
    const isFree = place[0] === "kubeadm" ||
      ["sshLoginKey", "credentialsFile"].includes(`${place.at(-1)}`) ||
      place[0] === "$schema";
    if (!isFree) hostile.push(refusedByLists[index % refusedByLists.length] ?? "");
    for (const text of hostile) await assertRejected(JSON.stringify(withText(place, text)));
  }
});

Deno.test("render rejects megabytes of nonsense", async () => {
  const size = 10 * 1024 * 1024;
  await assertRejected("x".repeat(size));
  await assertRejected("[".repeat(size));
  await assertRejected('{"masters":['.repeat(size / 12));
  await assertRejected("\0".repeat(size));
});

Deno.test("render rejects files without a JSON object", async () => {
  await assertRejected("");
  await assertRejected("null");
  await assertRejected("\ufffd\ufffd");
});

/** Invalid lines for a YAML definition, and the problem with its column. */
const invalidYaml: readonly (readonly [line: string, problem: string])[] = [
  ["workers: 10.88.0.20", '10: error: workers must be a list, not "10.88.0.20"'],
  ["workers: [10.88.0]", '11: error: privateIP "10.88.0" is not an IP address'],
  ["workers: [{ privateIP: 10.88.0.20, sshPort: 0 }]", "45: error: sshPort 0 is too small"],
  ["clustername: lab", '1: error: unknown key "clustername"'],
  ["masters: [10.88.0.20]", '1: error: duplicate key "masters" (first on line 2)'],
  ["audit: yes", '8: error: audit must be true or false, not "yes"'],
  ["kubernetesVersion: 1.37", "20: error: kubernetesVersion must be a string, not 1.37"],
  ["sshPort: 022", "10: error: 022 is not a decimal number"],
  ["sshLoginUser: *admin", '15: error: the alias "*admin" has no anchor above it'],
  ["audit: a: b", '8: error: unexpected ":" (check the indentation, or put the text in quotes)'],
];

Deno.test("validate reports problems in YAML with line and column", async (t) => {
  for (const [line, problem] of invalidYaml) {
    await t.step(line, async () => {
      const files = new ProgramFiles();
      files.edit("/site/x.yaml", `# A comment\nmasters: [10.88.0.10]\n${line}\n`);
      const { stderr } = await new Workstation({ files }).fail(3, "validate", "/site/x.yaml");
      assert.ok(stderr.includes(`/site/x.yaml:3:${problem}`), stderr);
      assert.match(stderr, /\n1 problem in /);
    });
  }
});

/** What newcomers write, the only problem, and what helps. */
const guesses: readonly (readonly [text: string, problem: string, hint: string])[] = [
  [
    "apiVersion: v1\nkind: Cluster\n",
    "1:1: error: this is not a cluster definition",
    "hakube init",
  ],
  ["all: { hosts: {} }\n", "1:1: error: this is not a cluster definition", "--inventory"],
  ["masters: [10.88.0.10-12]\n", "1:11: error: privateIP", "write each address"],
  ["masters: [root@10.88.0.10]\n", "1:11: error: privateIP", "sshLoginUser"],
  ["masters: [10.88.0.10:22]\n", "1:11: error: privateIP", "sshPort"],
  [
    "masters: [10.88.0.10]\nworkers: 10.88.0.20, 10.88.0.21\n",
    "2:10: error: workers must be a list",
    'write ["10.88.0.20", "10.88.0.21"]',
  ],
];

Deno.test("validate helps with the mistakes of newcomers", async (t) => {
  for (const [text, problem, hint] of guesses) {
    await t.step(text, async () => {
      const files = new ProgramFiles();
      files.edit("x.yaml", text);
      const { stderr } = await new Workstation({ files }).fail(3, "validate", "x.yaml");
      const lines = stderr.split("\n");
      const index = lines.findIndex((line) => line.startsWith(`x.yaml:${problem}`));
      assert.ok(index >= 0 && lines[index + 1]?.includes(hint), stderr);
      assert.match(stderr, /\n1 problem in x\.yaml\n$/);
    });
  }
});

Deno.test("validate prints the list of known keys once", async () => {
  const files = new ProgramFiles();
  files.edit("x.yaml", "masters: [10.88.0.10]\nfirstthing: 1\nsecondthing: 2\n");
  const { stderr } = await runInProcess(["validate", "x.yaml"], { files });
  assert.match(stderr, /"firstthing"[^]*"secondthing"/);
  assert.equal(stderr.split("hint: available:").length, 2);
});

Deno.test("a hook above the limit stops render, but not the commands for a running cluster", async () => {
  const files = new ProgramFiles();
  files.edit("/x.yaml", "masters: [10.88.0.10]\nhooks: { postinstall: ./a.sh }\n");
  const run = async (command: string, mebibytes: number, more = "") => {
    files.edit("/a.sh", "#".repeat(mebibytes * 2 ** 20) + more);
    const { code, stderr } = await runInProcess([command, "/x.yaml"], { files });
    return [code, stderr.includes('error: hook "./a.sh" is larger than 1 MiB')];
  };
  assert.deepEqual(await run("validate", 1), [0, false]);
  assert.deepEqual(await run("render", 1, "#"), [3, true]);
  assert.deepEqual(await run("show", 1, "#"), [0, false]);
  assert.deepEqual(await run("show", 8, "#"), [3, true]);
});
