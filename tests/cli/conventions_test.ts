import assert from "node:assert/strict";
import { parse } from "yaml";
import { hakubeCommand } from "../../scripts/hakube_command.ts";
import { ProgramFiles, type ProgramResult, runInProcess } from "../support/fakes/cli_context.ts";
import { runProgram } from "../support/run_program.ts";
import { inSite } from "../support/program_process.ts";

/** What people type who know kubectl, terraform, kind and other tools. */

const definition = "masters: [10.88.0.10]\nworkers: [10.88.0.20]\n";

/** Runs a command in a directory with these definitions. */
async function run(
  line: string,
  names: readonly string[] = ["cluster.yaml"],
  files = new ProgramFiles(),
): Promise<ProgramResult & { readonly files: ProgramFiles }> {
  for (const name of names) files.edit(name, definition);
  return { ...await runInProcess(line === "" ? [] : line.split(" "), { files }), files };
}

Deno.test("--file names the definition, like the first argument", async () => {
  const names = ["cluster.yaml", "other.yaml"];
  for (
    const line of [
      "render -f other.yaml",
      "render --file other.yaml",
      "render --file=other.yaml",
      "render -qfother.yaml",
      "-q render other.yaml",
    ]
  ) {
    const { code, stderr, files } = await run(line, names);
    assert.deepEqual([code, files.files.has("assets/manifest.json")], [0, true], stderr);
  }
  const { stderr } = await run("validate -f other.yaml", names);
  assert.match(stderr, /^other\.yaml is valid/m);
  assert.doesNotMatch(stderr, /^cluster\.yaml/m);
  // The next arguments are nodes.
  const node = await run("diff -f other.yaml worker9", names);
  assert.match(node.stderr, /the definition has no node "worker9"/);
});

Deno.test("logs -f follows the log, as in kubectl", async () => {
  const { stderr } = await run("logs -f --file other.yaml worker9", ["other.yaml"]);
  assert.match(stderr, /the definition has no node "worker9"/);
});

Deno.test("ssh does not take options that belong to the command on the node", async () => {
  const get = await run("ssh master0 kubectl get pods -o yaml");
  assert.deepEqual([get.code, parse(get.stdout).error], [2, "usage"]);
  assert.match(get.stdout, /write -- before that command/);
  const tail = await run("ssh master0 tail -f /var/log/syslog");
  assert.deepEqual([tail.code, /unknown option '-f'/.test(tail.stderr)], [2, true], tail.stderr);
});

Deno.test("--output prints the documents of --json as JSON or YAML", async () => {
  const { stdout: json } = await run("validate --json");
  assert.equal(JSON.parse(json).kind, "Validation");
  for (const line of ["validate -o json", "-ojson validate", "validate --output=json"]) {
    assert.equal((await run(line)).stdout, json, line);
  }
  const yaml = await run("validate -o yaml");
  assert.deepEqual([parse(yaml.stdout), yaml.stderr], [JSON.parse(json), ""]);
  const wrong = await run("validate none.yaml -o yaml");
  assert.deepEqual([wrong.code, parse(wrong.stdout).kind, wrong.stderr], [2, "Error", ""]);
  const unknown = await run("frob -o yaml");
  assert.deepEqual([unknown.code, parse(unknown.stdout).error], [2, "usage"]);
  // `--help` is never data.
  assert.match((await run("validate -o yaml --help")).stdout, /^Usage: hakube validate/);
});

Deno.test("--output writes a file if the command creates one", async () => {
  const { files } = await run("render");
  const { code, stdout, stderr } = await run("kubeconfig -o prod", [], files);
  assert.deepEqual([code, stdout], [0, ""], stderr);
  assert.equal(parse(files.text("prod")).kind, "Config");
  assert.equal(parse((await run("kubeconfig -o yaml", [], files)).stdout).kind, "Config");
});

Deno.test("show prints the complete definition as plain JSON, for jq", async () => {
  const { files } = await run("init --yes --masters 10.88.0.10 --cluster-name lab one.json", []);
  assert.throws(() => JSON.parse(files.text("one.json")), "it has comments");
  const { clusterName, podNetworkCIDR } = JSON.parse(
    (await run("show one.json -o json", [], files)).stdout,
  );
  assert.deepEqual([clusterName, podNetworkCIDR], ["lab", "10.32.0.0/12"]);
});

Deno.test("validate lists the known keys only once", async () => {
  const files = new ProgramFiles();
  files.edit("keys.yaml", `${definition}inventory: 1\nplaybook: 2\n`);
  const { stderr } = await run("validate keys.yaml", [], files);
  assert.equal(stderr.match(/unknown key/g)?.length, 2, stderr);
  assert.equal(stderr.match(/hint: available:/g)?.length, 1, stderr);
});

Deno.test("validate checks several definitions, and all of them if one is invalid", async () => {
  const files = new ProgramFiles();
  files.edit("bad.yaml", "masters: []\n");
  const { code, stderr } = await run(
    "validate bad.yaml a.yaml b.yaml",
    ["a.yaml", "b.yaml"],
    files,
  );
  assert.equal(code, 3);
  assert.match(stderr, /^bad\.yaml:1:\d+: error: [^]*^a\.yaml is valid[^]*^b\.yaml is valid/m);
  const json = await run("validate a.yaml bad.yaml --json", [], files);
  const documents = json.stdout.trimEnd().split("\n").map((line) => JSON.parse(line));
  assert.deepEqual(documents.map(({ kind }) => kind), ["Validation", "Error"]);
  assert.equal(documents[0].file, "a.yaml");
});

const otherCommands: readonly (readonly [line: string, hint: string])[] = [
  ["create cluster", "hakube install"],
  ["deploy", "hakube install"],
  ["up", "hakube install"],
  ["plan", "hakube diff"],
  ["destroy", "hakube reset"],
  ["delete cluster", "hakube reset"],
  ["lint", "hakube validate"],
  ["ls", "hakube status"],
  ["login master0", "hakube ssh"],
  ["node add 10.2.0.14", "hakube apply"],
  ["kubectl get nodes", "hakube kubeconfig --merge"],
  ["upgrade --kubernetes-version 1.37.2", "change kubernetesVersion"],
  ["render --dry-run", "hakube diff"],
  ["render -c cluster.yaml", "-f FILE"],
  ["rendr", "did you mean render?"],
];

Deno.test("commands of other tools lead to the right command", async (t) => {
  for (const [line, hint] of otherCommands) {
    await t.step(`hakube ${line}`, async () => {
      const { code, stdout, stderr } = await run(line);
      assert.deepEqual([code, stdout], [2, ""]);
      assert.ok(stderr.includes(hint), stderr);
      const { error, hints } = JSON.parse((await run(`${line} --json`)).stdout);
      assert.deepEqual([error, hints.join().includes(hint)], ["usage", true]);
    });
  }
});

Deno.test("a misspelled name never leads to a command that deletes data", async () => {
  for (const line of ["rset", "create", "resett", "etcd restor", "etcd recovr"]) {
    const { code, stderr } = await run(line);
    assert.equal(code, 2);
    assert.doesNotMatch(stderr, /\breset\b|\brestore\b|\brecover\b/);
  }
});

Deno.test("hakube prints its help, its version and completions as other tools do", async () => {
  const bare = await run("");
  assert.deepEqual([bare.code, bare.stdout], [0, (await run("--help")).stdout]);
  assert.equal((await run("-V")).stdout, (await run("--version")).stdout);
  const completion = await run("completion bash");
  assert.equal(completion.code, 0);
  assert.equal(completion.stdout, (await run("completions bash")).stdout);
  assert.equal((await run("help completion")).stdout, (await run("help completions")).stdout);
});

Deno.test("environment variables set defaults, and options win", async () => {
  await inSite(async (cwd) => {
    await Deno.rename(`${cwd}/cluster.json`, `${cwd}/prod.json`);
    const env = { NO_COLOR: "1", HAKUBE_FILE: "prod.json", HAKUBE_ASSETS_DIR: "secrets" };
    const hakube = (...args: string[]) =>
      runProgram([...hakubeCommand(), ...args], { cwd, stdin: "", env });
    const first = await hakube("render");
    assert.equal(first.code, 0, first.stderr);
    const second = await hakube("render", "--assets-dir", "other");
    assert.equal(second.code, 0, second.stderr);
    const names = await Array.fromAsync(Deno.readDir(cwd), ({ name }) => name);
    assert.deepEqual(names.sort(), ["other", "prod.json", "secrets"]);
  });
});
