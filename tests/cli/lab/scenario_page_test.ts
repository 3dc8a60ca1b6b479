import assert from "node:assert/strict";
import { findSection, resultsPage, unformatted } from "../../lab/runner/page_sections.ts";
import { labScenarios } from "../../lab/scenarios/operations/lab_scenarios.ts";
import { scenarioSection, soakSection } from "../../lab/scenarios/operations/scenario_page.ts";
import { addRun, type RecordedRun } from "../../lab/scenarios/operations/scenario_record.ts";
import {
  addSoakResult,
  soakChecksum,
  type SoakRecord,
  soakRecordFor,
} from "../../lab/scenarios/operations/soak_record.ts";

const here = import.meta.url;
const [scenario] = labScenarios;
assert.ok(scenario !== undefined);
const { id, title } = scenario;
const noSoak = { code: "1", runs: 0, date: "", seconds: 0, steps: {} };

function run(seconds: number, ok = true): RecordedRun {
  const metrics = { back: seconds, requests: { failed: 1, of: seconds }, what: `in ${seconds}` };
  return { scenario: id, date: "2026-11-28", ok, seconds, metrics };
}

function assertHas(section: string, ...lines: readonly string[]): void {
  assert.ok(`${section}\n`.includes(`\n${lines.join("\n")}\n`), section);
}

Deno.test("scenarioSection() shows medians of times, sums of failures, and the latest text", () => {
  const section = scenarioSection([run(9), run(30), run(20)]);
  assertHas(section, `| ${title} | \`${id}\` | passed | 3 of 3 |`);
  assertHas(
    section,
    `| ${title} | back | 20 s (9.0 to 30 s) |`,
    "|  | requests | 3 of 59 |",
    "|  | what | in 20 |",
  );
  assert.doesNotMatch(section, /2026|not resolved/);
  assert.match(scenarioSection([run(10), run(30)]), /back \| 20 s \(10 to 30 s\)/);
  assert.match(scenarioSection([]), /\| not run \|/);
});

Deno.test("scenarioSection() has a column for each result of the API client", () => {
  const metrics = { "lost writes": "0", "failed API requests": { failed: 1, of: 9 } };
  const section = scenarioSection([{ ...run(1), metrics }]);
  assertHas(section, `| ${title} | 1 of 9 | 0 | not measured | not measured |`);
});

Deno.test("scenarioSection() states failed runs as a limit, and ignores their metrics", () => {
  const section = scenarioSection([run(20), { ...run(5, false), metrics: { back: 5 } }]);
  assertHas(section, `- **${title}:** a run failed, and the cause is not known.`);
  assertHas(section, `| ${title} | \`${id}\` | **failed** | 1 of 2 |`);
  assertHas(section, `| ${title} | back | 20 s |`, "|  | requests | 1 of 20 |");
});

Deno.test("scenarioSection() names a limit once, and only counts a failure that is fixed", () => {
  const limit = { ...run(5, false), failure: "**Limit:** it is slow." };
  const section = scenarioSection([limit, limit, { ...run(6, false), failure: "Fixed: a typo." }]);
  assertHas(section, "", `- **${title}:** it is slow.`, "");
  assertHas(section, `| ${title} | \`${id}\` | **failed** | 0 of 3 |`);
  assert.doesNotMatch(section, /typo/);
});

Deno.test("scenarioSection() shows the metrics of failed runs if no run passed", () => {
  assertHas(scenarioSection([run(5, false)]), `| ${title} | back | 5.0 s |`);
});

Deno.test("scenarioSection() names releases by their versions, not by their commits", () => {
  const section = scenarioSection([{ ...run(1), metrics: { "apply, 32fa728d": 2 } }]);
  assert.match(section, /Update hakube from 0\.2\.0/);
  assert.doesNotMatch(section, /\b(?=[a-f]*\d)[\da-f]{7,8}\b/);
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

Deno.test("addRun() keeps an old failure until it has a cause that is no limit", () => {
  const limits = [run(1, false), { ...run(2, false), failure: "**Limit:** slow disks" }];
  const record = [...limits, { ...run(3, false), failure: "Fixed: a typo" }, run(4), run(5)];
  const results = [{ id, ok: true, seconds: 6 }];
  const added = addRun(record, { date: "2026-11-28T09:30:00Z", results }, new Map());
  assert.deepEqual(added.map(({ seconds }) => seconds), [1, 2, 4, 5, 6]);
});

Deno.test("soakSection() adds up the results of the soak test", () => {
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
  const page = soakSection(soak, "1");
  assert.match(page, /^- duration: 1\.5 hours in 2 runs$/m);
  assert.match(page, /^- operations and faults: 3, of which 1 failed$/m);
  assert.match(
    page,
    /^- failed API requests: 3 of 300\n- lost writes: 0\n- missed watch events: 1$/m,
  );
  assert.match(page, /^- longest time without a response: 3\.0 s \(reboot a node .*\)$/m);
  assert.match(page, /^- steps that did not run: replace a master that lost its disk; upgrade /m);
});

Deno.test("the hours of the soak test only count for the code that they ran on", () => {
  const soak = { ...noSoak, runs: 1, seconds: 3600 };
  assert.match(soakSection(soak, "1"), /^These results are for this code:/);
  assert.match(soakSection(soak, "2"), /^These results are for older code:/);
  assert.deepEqual(soakRecordFor("1", soak), soak);
  assert.deepEqual(soakRecordFor("2", soak), { ...noSoak, code: "2" });
});

Deno.test("docs/test-results.md matches the records", async () => {
  const read = async (name: string) => JSON.parse(await Deno.readTextFile(new URL(name, here)));
  const page = await Deno.readTextFile(resultsPage);
  const sections = {
    operations: scenarioSection(await read("scenario_record.json")),
    soak: soakSection(await read("soak_record.json"), await soakChecksum()),
  };
  for (const [name, text] of Object.entries(sections)) {
    assert.deepEqual(
      unformatted(findSection(page, name)),
      unformatted(text),
      "run: deno run -P=tests tests/lab/scenarios/operations/scenario_page.ts",
    );
  }
});

Deno.test("the README repeats the soak test's figure from docs/test-results.md", async () => {
  const section = findSection(await Deno.readTextFile(resultsPage), "soak");
  const readme = await Deno.readTextFile(new URL("../../README.md", here));
  const quoted = readme.match(/\[([\d,]+ of [\d,]+) API requests fail\]/)?.[1];
  assertHas(section, `- failed API requests: ${quoted?.replaceAll(",", "")}`);
});
