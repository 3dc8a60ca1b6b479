import assert from "node:assert/strict";
import { findSection, replaceSection, tableRows } from "../../lab/runner/page_sections.ts";
import { benchGoals } from "../../lab/bench/bench_goals.ts";
import { goalsTable } from "../../lab/bench/bench_tables.ts";
import type { Samples } from "../../lab/bench/measure.ts";

const page = await Deno.readTextFile(new URL("../../../docs/performance.md", import.meta.url));

/** Reads the measurements of one part back from its table. */
function samplesIn(part: string): Samples {
  return new Map(
    tableRows(findSection(page, part)).slice(2).map(([name = "", ...cells]) => {
      const [, wall = NaN, , cpu = NaN, megabytes = NaN] = cells.map(parseFloat);
      return [name, [{ wall, cpu, megabytes }]];
    }),
  );
}

Deno.test("replaceSection() replaces one section, and nothing else", () => {
  const once = replaceSection(page, "render", "first");
  const twice = replaceSection(once, "render", "second");
  assert.equal(findSection(twice, "render"), "second");
  assert.equal(twice.replace("\nsecond\n", "\nfirst\n"), once);
  assert.equal(findSection(twice, "install"), findSection(page, "install"));
  assert.throws(() => replaceSection(page, "nothing", ""), /no <!-- begin: nothing/);
  assert.throws(() => findSection(page, "nothing"), /no <!-- begin: nothing/);
});

Deno.test("docs/performance.md has a result for every goal", () => {
  for (const [part, goals] of Object.entries(benchGoals)) {
    const rows = tableRows(goalsTable(goals, samplesIn(part))).slice(2);
    assert.equal(rows.length, goals.length);
    for (const [what, measured = "", , , verdict = ""] of rows) {
      assert.match(measured, /^\d/, what);
      assert.match(verdict, /^(met|missed)$/, what);
    }
  }
});
