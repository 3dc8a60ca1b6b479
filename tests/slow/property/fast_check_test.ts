import assert from "node:assert/strict";
import { repositoryFiles, repositoryRoot } from "../../../scripts/repository_files.ts";
import { outputOf } from "../../support/run_program.ts";

const home = "tests/support/property/fast_check.ts";

function sample(seed: string) {
  const code =
    `import { fc } from "./${home}"; console.log((await fc.sample(fc.nat(), { numRuns: 20 })).join())`;
  const env = { HAKUBE_FUZZ_SEED: seed };
  return outputOf([Deno.execPath(), "eval", code], { cwd: repositoryRoot, env });
}

Deno.test("properties get the same inputs in every run, unless HAKUBE_FUZZ_SEED is set", async () => {
  const [first, second, other] = await Promise.all(["", "", "2"].map(sample));
  assert.equal(first, second);
  assert.notEqual(first, other);
});

Deno.test("no test imports fast-check without the seed", async () => {
  const importers = [];
  for (const { path } of await repositoryFiles()) {
    if (!path.endsWith(".ts")) continue;
    const text = await Deno.readTextFile(`${repositoryRoot}${path}`);
    if (/(from|import\() ?"(npm:)?fast-check\b/.test(text)) importers.push(path);
  }
  assert.deepEqual(importers, [home]);
});
