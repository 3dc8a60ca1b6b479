import { deepEqual, equal } from "node:assert/strict";
import { durationIn, durationPattern, goDurationPattern, wholeSeconds } from "./duration.ts";

Deno.test("durationIn() adds all units", () => {
  equal(durationIn("h", "175200h"), 175200);
  equal(durationIn("h", "1h30m"), 1.5);
  equal(durationIn("h", "87600h0m0s"), 87600);
  equal(durationIn("h", "3650d"), 87600);
  equal(durationIn("h", "7200s"), 2);
  equal(durationIn("ms", "1m1.5s250ms"), 61_750);
  equal(durationIn("ns", "1us2µs3ns"), 3003);
});

Deno.test("durationIn() has the rounding errors that the digests of existing definitions contain", () => {
  equal(durationIn("h", "8760h62m7s"), 8760 + 62 * (1 / 60) + 7 * (1 / 3600));
});

Deno.test("wholeSeconds() returns no fractions", () => {
  deepEqual(["62m", "1.1h", "10s400ms"].map(wholeSeconds), [3720, 3960, 10]);
});

Deno.test("only hakube's own durations have days", () => {
  deepEqual([durationPattern.test("1d"), goDurationPattern.test("1d")], [true, false]);
});
