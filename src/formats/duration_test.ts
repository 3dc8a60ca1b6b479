import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import {
  durationIn,
  durationPattern,
  expectedGoDuration,
  goDurationPattern,
  wholeSeconds,
} from "./duration.ts";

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

Deno.test("expectedGoDuration() accepts what fits into a duration of Go, and is not negative", () => {
  for (const text of ["0", "-0s", "1.5h", "2562047h47m16s", "9223372036s"]) {
    equal(expectedGoDuration(text), undefined, text);
  }
  for (const text of ["2562048h", "2562047h48m", "9223372037s", `${"9".repeat(400)}ns`]) {
    match(expectedGoDuration(text) ?? "", /at most/, text);
  }
  for (const value of ["7d", "60", "", 60, "-1s"]) {
    notEqual(expectedGoDuration(value), undefined, `${value}`);
  }
});
