import assert from "node:assert/strict";
import { labScenarios } from "./lab_scenarios.ts";
import { scenarioPage } from "./scenario_page.ts";
import { addRun, type RecordedRun } from "./scenario_record.ts";
import { addSoakResult, type SoakRecord } from "./soak_record.ts";

const here = import.meta.url;
const [scenario] = labScenarios;
assert.ok(scenario !== undefined);
const { id } = scenario;
const noSoak = { runs: 0, date: "", seconds: 0, steps: {} };

function run(seconds: number, ok = true): RecordedRun {
  const metrics = { back: seconds, requests: { failed: 1, of: seconds }, what: `in ${seconds}` };
  return { scenario: id, date: "2026-11-28", ok, seconds, metrics };
}

Deno.test("scenarioPage() shows medians of times, sums of failures, and the latest text", () => {
  const page = scenarioPage([run(9), run(30), run(20)], noSoak);
  assert.ok(
    page.includes("3 of 3 runs passed. Duration: 20 s (9.0–30). Last run: 2026-11-28.\n"),
    page,
  );
  assert.ok(page.includes("- back: 20 s (9.0–30)\n- requests: 3 of 59\n- what: in 20\n"), page);
  assert.match(scenarioPage([run(10), run(30)], noSoak), /- back: 20 s \(10–30\)/);
});

Deno.test("scenarioPage() shows failed runs, and ignores their metrics", () => {
  const page = scenarioPage([run(5, false), run(20)], noSoak);
  assert.match(page, /\*\*1 of 2 runs failed\*\*/);
  assert.match(page, /- back: 20 s\n- requests: 1 of 20\n/);
});

Deno.test("scenarioPage() shows the metrics of failed runs if no run passed", () => {
  const page = scenarioPage([run(5, false)], noSoak);
  assert.match(page, /- back: 5\.0 s\n- requests: 1 of 5\n/);
});

Deno.test("addRun() keeps the last three runs of a scenario, and all runs of others", () => {
  const other = { ...run(1), scenario: "other" };
  const result = { id, ok: true, seconds: 4.4 };
  const added = addRun(
    [other, run(1), run(2), run(3)],
    { date: "2026-11-28T09:30:00Z", results: [result] },
    new Map([[id, { back: 4 }]]),
  );
  const last = { scenario: id, date: "2026-11-28", ok: true, seconds: 4, metrics: { back: 4 } };
  assert.deepEqual(added, [other, run(2), run(3), last]);
});

Deno.test("scenarioPage() adds up the results of the soak test", () => {
  const client = {
    requests: 100,
    failed: ["a"],
    lost: [],
    missed: [],
    watchRestarts: 0,
    longestGap: 2,
  };
  const results = [
    { id: "reboot", ok: true, seconds: 1800, client },
    { id: "reboot", ok: false, seconds: 1800, client: { ...client, missed: ["b"], longestGap: 3 } },
    { id: "drill", ok: true, seconds: 1800, client },
  ];
  const soak = results.reduce<SoakRecord>(
    (record, result, index) => addSoakResult(record, result, "2026-12-24T09:30:00Z", index !== 1),
    noSoak,
  );
  const page = scenarioPage([], soak);
  assert.match(page, /^1\.5 hours in 2 runs\. Last run: 2026-12-24\.$/m);
  assert.match(page, /^- operations and faults: 3, of which 1 failed$/m);
  assert.match(
    page,
    /^- failed API requests: 3 of 300\n- lost writes: 0\n- missed watch events: 1$/m,
  );
  assert.match(page, /^- reboot a node .*: 2; 2 of 200; 3\.0 s$/m);
});

Deno.test("docs/operations.md matches the record", async () => {
  const read = async (name: string) => JSON.parse(await Deno.readTextFile(new URL(name, here)));
  const page = await Deno.readTextFile(new URL("../../docs/operations.md", here));
  // The formatter may move line breaks.
  const words = (text: string) => text.split(/\s+/);
  assert.deepEqual(
    words(page),
    words(scenarioPage(await read("scenario_record.json"), await read("soak_record.json"))),
  );
});
