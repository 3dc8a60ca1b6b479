import assert from "node:assert/strict";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";

const definition = "masters: [10.88.0.10]\nworkers: [10.88.0.20]\n";

/** Runs a command in a directory with these files. */
async function run(line: string, ...names: string[]) {
  const files = new ProgramFiles();
  for (const name of names) files.edit(name, definition);
  return await runInProcess(line.split(" "), { files });
}

Deno.test("commands use the definition in the current directory", async () => {
  for (const name of ["cluster.yaml", "cluster.yml"]) {
    const { code, stderr } = await run("validate", name);
    assert.equal(code, 0);
    assert.match(stderr, new RegExp(`${name} is valid: .* 1 master and 1 worker`));
  }
  const { code, stderr } = await run("--quiet install --yes", "cluster.yaml");
  assert.equal(code, 4);
  assert.match(stderr, /hint: for a new cluster, run: hakube render cluster\.yaml\n/);
});

Deno.test("commands do not guess between several definitions", async () => {
  const { code, stderr } = await run("certs list", "cluster.yaml", "cluster.json");
  assert.equal(code, 2);
  assert.match(stderr, /several cluster definitions here: cluster\.yaml, cluster\.json\n/);
  assert.match(stderr, /hint: .*hakube certs list cluster\.yaml\n/);
  assert.equal((await run("validate cluster.yaml", "cluster.yaml", "cluster.json")).code, 0);
  assert.equal((await run("validate --help", "cluster.yaml", "cluster.json")).code, 0);
});

const lines: readonly (readonly [line: string, error: RegExp])[] = [
  // Names of nodes are not definitions.
  ["ssh worker9", /the definition has no node "worker9"/],
  ["diff worker9 worker0", /the definition has no node "worker9"/],
  ["known-hosts forget worker9", /worker9/],
  // Everything that looks like a file is one.
  ["diff other.yaml worker0", /file not found: "other\.yaml"/],
  ["diff ./other worker0", /file not found: "\.\/other"/],
  ["ssh other.json", /missing required argument 'node'/],
  ["validate other", /file not found: "other"/],
  ["diff odd", /odd:1:1: /],
];

Deno.test("commands tell definitions from names of nodes", async (t) => {
  for (const [line, error] of lines) {
    await t.step(`hakube ${line}`, async () => {
      const files = new ProgramFiles();
      files.edit("cluster.yaml", definition);
      files.edit("odd", "5");
      const { code, stderr } = await runInProcess(line.split(" "), { files });
      assert.notEqual(code, 0);
      assert.match(stderr, error);
    });
  }
});
