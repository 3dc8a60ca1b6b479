import assert from "node:assert/strict";
import { repositoryRoot } from "../../../scripts/repository_files.ts";
import { screenFiles } from "../../../scripts/screens/screens.ts";

Deno.test("the live view matches its golden screens and pictures", async () => {
  const remedy =
    "If this change is intended, run `deno task generate screens` and review the diff.";
  for (const { path, text } of screenFiles()) {
    assert.equal(await Deno.readTextFile(`${repositoryRoot}${path}`), text, `${path}: ${remedy}`);
  }
});
