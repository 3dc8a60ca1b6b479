import assert from "node:assert/strict";
import { benchGoals, type Goal, installName, renderName } from "../../lab/bench/bench_goals.ts";
import { goalsTable, samplesTable, samplesTableForUsers } from "../../lab/bench/bench_tables.ts";
import type { Measurement, Samples } from "../../lab/bench/measure.ts";
import { median } from "../../lab/bench/median.ts";

/** Creates measurements with these times in seconds. */
function samplesOf(walls: Readonly<Record<string, readonly number[]>>): Samples {
  const measurement = (wall: number): Measurement => ({ wall, cpu: wall / 2, megabytes: 99.5 });
  return new Map(Object.entries(walls).map(([what, them]) => [what, them.map(measurement)]));
}

/** Returns the cells of the only row that starts with this text. */
function row(table: string, start: string): string[] {
  const [line = "", ...others] = table.split("\n").filter((line) => line.startsWith(`| ${start}`));
  assert.deepEqual(others, []);
  return line.split("|").map((cell) => cell.trim()).slice(2, -1);
}

Deno.test("median() is the middle value, or the mean of the two middle values", () => {
  assert.equal(median([3, 10, 1]), 3);
  assert.equal(median([4, 10, 1, 2]), 3);
  assert.equal(median([]), NaN);
});

Deno.test("samplesTable() shows median, range, CPU time and highest memory use", () => {
  assert.equal(
    samplesTable(samplesOf({ "a thing": [2, 0.0501, 12.34] })),
    [
      "| command | runs |   time |        range | CPU time | memory |",
      "| ------- | ---: | -----: | -----------: | -------: | -----: |",
      "| a thing |    3 | 2.00 s | 0.050–12.3 s |   1.00 s | 100 MB |",
      "",
    ].join("\n"),
  );
});

Deno.test("samplesTable() shows no range for a single run", () => {
  const cells = row(samplesTable(samplesOf({ once: [2] })), "once");
  assert.deepEqual(cells.slice(0, 3), ["1", "2.00 s", "–"]);
});

Deno.test("samplesTableForUsers() does not count the runs", () => {
  assert.equal(
    samplesTableForUsers(samplesOf({ "a thing": [2, 0.0501, 12.34] })),
    [
      "| command |   time |        range | CPU time | memory |",
      "| ------- | -----: | -----------: | -------: | -----: |",
      "| a thing | 2.00 s | 0.050–12.3 s |   1.00 s | 100 MB |",
      "",
    ].join("\n"),
  );
});

Deno.test("goalsTable() shows the ratio for upper and lower limits", () => {
  const samples = samplesOf({
    [renderName(500, "first run")]: [1, 2, 3],
    [renderName(5000, "first run")]: [19],
    [renderName(500, "no changes")]: [0.3],
  });
  const table = goalsTable(benchGoals.render, samples);
  assert.deepEqual(row(table, "`render`, 500 nodes, first run"), [
    "2.00 s",
    "≤ 1.5 s",
    "1.33",
    "missed",
  ]);
  assert.deepEqual(row(table, "speedup over hakube-installer"), [
    "36.4 x",
    "≥ 50 x",
    "1.37",
    "missed",
  ]);
  assert.deepEqual(row(table, "`render`, 5000 nodes relative to 500"), [
    "9.50 x",
    "≤ 10 x",
    "0.95",
    "met",
  ]);
  assert.deepEqual(row(table, "`render`, 500 nodes, no changes"), [
    "0.30 s",
    "≤ 0.6 s",
    "0.50",
    "met",
  ]);
});

Deno.test("goalsTable() shows goals without measurements", () => {
  const samples = samplesOf({ [installName(100, "hakube")]: [1] });
  const table = goalsTable(benchGoals.install, samples);
  assert.equal(table.match(/not measured/g)?.length, benchGoals.install.length);
});

Deno.test("every goal has one limit and a unique name", () => {
  const goals: readonly Goal[] = Object.values(benchGoals).flat();
  for (const { what, atMost, atLeast } of goals) {
    assert.notEqual(atMost === undefined, atLeast === undefined, what);
  }
  assert.equal(new Set(goals.map(({ what }) => what)).size, goals.length);
});
