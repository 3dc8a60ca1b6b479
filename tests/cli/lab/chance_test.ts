import assert from "node:assert/strict";
import { Chance } from "../../support/property/chance.ts";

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
