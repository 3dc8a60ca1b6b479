import assert from "node:assert/strict";
import { releases } from "../../src/plan/release_catalog.ts";
import { readResults, releasePage, releaseTable } from "./release_table.ts";
import { releaseTrials } from "./release_trials.ts";

const withoutPadding = (text: string) => text.replaceAll(/ +/g, " ").replaceAll(/-{3,}/g, "---");

Deno.test("each release that validate accepts has a trial", () => {
  assert.deepEqual(releaseTrials.map(({ id }) => id), releases.map(({ minor }) => minor));
});

Deno.test("each release that validate accepts has passed all steps, and the docs say so", async () => {
  const table = releaseTable(await readResults());
  assert.doesNotMatch(table, /failed|not run/);
  assert.ok(withoutPadding(await Deno.readTextFile(releasePage)).includes(table), table);
});

Deno.test("releaseTable() shows the step that failed, and what did not run", () => {
  const [from, to] = [{ kubernetesVersion: "1.31.4" }, { kubernetesVersion: "1.32.3" }];
  const table = releaseTable({ "1.31": { from, to, passed: ["install"] } });
  assert.match(table, /^\| 1\.31\.4 \| 3\.5\.33 \| 1 \| passed \| \*\*failed\*\* \| not run \|/m);
  assert.match(table, /^\| 1\.32 \| not run \|/m);
});
