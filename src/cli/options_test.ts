import assert from "node:assert/strict";
import { durationParser, parseTtl } from "./options.ts";

Deno.test("durationParser() takes durations, and bare numbers in the unit of the option", () => {
  assert.deepEqual(["300", "0300", "5m", "1.1h"].map(durationParser("s", 10_000)), [
    300,
    300,
    300,
    3960,
  ]);
  assert.deepEqual(["30", "2h", "90s"].map(durationParser("m", 10_000, "s")), [30, 120, 1.5]);
  assert.deepEqual(["30", "30d", "720h"].map(durationParser("d", 10_000)), [30, 30, 30]);
});

Deno.test("durationParser() refuses what it would have to round or to cut", () => {
  for (const text of ["", "0", "0s", "1.5", "1500ms", "61", "2m", "-1s", "1 s", "1s1m", "5x"]) {
    assert.throws(() => durationParser("s", 60)(text), /from 1s to 60s/, text);
  }
});

Deno.test("parseTtl() needs a unit", () => {
  assert.deepEqual(["90m", "1h30m", "30d", "60s"].map(parseTtl), [1.5, 1.5, 720, 1 / 60]);
  for (const text of ["24", "0h", "59s", "1 day"]) assert.throws(() => parseTtl(text), /--ttl/);
});
