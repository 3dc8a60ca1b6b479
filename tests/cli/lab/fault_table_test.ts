import assert from "node:assert/strict";
import { Chance } from "../../support/property/chance.ts";
import {
  findSection,
  resultsPage,
  tableRows,
  unformatted,
} from "../../lab/runner/page_sections.ts";
import { faultRow, faultSection } from "../../lab/scenarios/faults/fault_table.ts";
import { labFaults } from "../../lab/scenarios/faults/lab_faults.ts";
import { integrationFaults } from "../../lab/scenarios/faults/integration_faults.ts";

const read = (path: string): Promise<string> =>
  Deno.readTextFile(new URL(`../../../${path}`, import.meta.url));

Deno.test("docs/test-results.md lists every fault, and each one has passed", async () => {
  const section = findSection(await Deno.readTextFile(resultsPage), "faults");
  for (const { id, what } of labFaults) {
    const outcome = tableRows(section).find(([first]) => first === what)?.at(-1);
    assert.equal(outcome, "passed", `deno task test:faults ${id} --write`);
  }
  assert.deepEqual(unformatted(section), unformatted(faultSection([], section)));
});

Deno.test("every integration test that the page names exists", async () => {
  for (const { file, test } of integrationFaults) {
    assert.ok((await read(file)).includes(`"${test}"`), `${file}: ${test}`);
  }
});

Deno.test("fault IDs are unique", () => {
  const ids = labFaults.map(({ id }) => id);
  assert.equal(new Set(ids).size, ids.length);
});

Deno.test("faultSection() shows failed faults and faults that did not run", () => {
  const [first, second] = labFaults;
  assert.ok(first && second);
  const section = faultSection([{ id: first.id, ok: false, seconds: 1.4 }], "");
  assert.ok(section.includes(`${faultRow(first)} **failed** |`));
  assert.ok(section.includes(`${faultRow(second)} not run |`));
  const next = faultSection([{ id: second.id, ok: true, seconds: 9 }], section);
  assert.ok(next.includes(`${faultRow(first)} **failed** |`));
  assert.ok(next.includes(`${faultRow(second)} passed |`));
});

Deno.test("Chance makes the same choice for the same seed, without duplicates", () => {
  const items = ["a", "b", "c", "d"];
  const chosen = new Chance(5).choose(items, 3);
  assert.deepEqual(new Chance(5).choose(items, 3), chosen);
  assert.equal(new Set(chosen).size, 3);
  const many = Array.from({ length: 50 }, (_, seed) => new Chance(seed).choose(items, 1)[0]);
  assert.equal(new Set(many).size, 4);
  const numbers = Array.from({ length: 100 }, (_, seed) => new Chance(seed).between(2, 4));
  assert.ok(numbers.every((number) => number >= 2 && number < 4));
});
