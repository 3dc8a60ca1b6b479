import assert from "node:assert/strict";
import { releases } from "../../../src/catalog/kubernetes.ts";
import { tableRows } from "../../lab/runner/page_sections.ts";
import { releaseTrials } from "../../lab/scenarios/releases/release_trials.ts";

Deno.test("each release that validate accepts has a trial", () => {
  assert.deepEqual(releaseTrials.map(({ id }) => id), releases.map(({ minor }) => minor));
});

Deno.test("docs/requirements.md has the end of life and the oldest containerd of each release", async () => {
  const page = await Deno.readTextFile(new URL("../../../docs/requirements.md", import.meta.url));
  assert.deepEqual(
    tableRows(page).filter(([first = ""]) => /^1\.\d+$/.test(first)),
    releases.toReversed().map((one) => [one.minor, one.endOfLife, one.minimumContainerd]),
  );
});
