import assert from "node:assert/strict";
import { releases } from "../../../src/catalog/kubernetes.ts";
import {
  findSection,
  resultsPage,
  tableRows,
  unformatted,
} from "../../lab/runner/page_sections.ts";
import { readResults, releaseTable } from "../../lab/scenarios/releases/release_table.ts";
import { releaseTrials } from "../../lab/scenarios/releases/release_trials.ts";

Deno.test("each release that validate accepts has a trial", () => {
  assert.deepEqual(releaseTrials.map(({ id }) => id), releases.map(({ minor }) => minor));
});

Deno.test("each release that validate accepts has passed all steps, and the docs say so", async () => {
  const table = releaseTable(await readResults());
  assert.doesNotMatch(table, /failed|not run/);
  const section = findSection(await Deno.readTextFile(resultsPage), "releases");
  assert.deepEqual(unformatted(section), unformatted(table));
});

Deno.test("docs/requirements.md has the end of life and the oldest containerd of each release", async () => {
  const page = await Deno.readTextFile(new URL("../../../docs/requirements.md", import.meta.url));
  assert.deepEqual(
    tableRows(page).filter(([first = ""]) => /^1\.\d+$/.test(first)),
    releases.toReversed().map((one) => [one.minor, one.endOfLife, one.minimumContainerd]),
  );
});

Deno.test("releaseTable() shows the step that failed, and what did not run", () => {
  const [from, to] = [{ kubernetesVersion: "1.31.4" }, { kubernetesVersion: "1.32.3" }];
  const table = releaseTable({ "1.31": { from, to, passed: ["install"] } });
  assert.match(table, /^\| 1\.31\.4 \| 3\.5\.33 \| 1 \| passed \| \*\*failed\*\* \| not run \|/m);
  assert.match(table, /^\| 1\.32 \| not run \|/m);
});
