import assert from "node:assert/strict";
import { drilled } from "../../../../tests/support/samples/drilled.ts";
import { drillText } from "./run_drill.ts";

Deno.test("drillText() prints one line per master, and whether the drill passed", () => {
  assert.equal(
    String(drillText(drilled({ seconds: 3 }))),
    `STOPPED  OBSERVER  OUTAGE  UNSTABLE  REJOIN OUTAGE  FAILED WRITES  LOST
m0       m1        3.6 s   3.0 s     -              6 of 60        0
lab: passed; after the loss of any master the API recovers within 5 s
`,
  );
  assert.match(
    String(drillText(drilled({ seconds: 6 }))),
    /\nproblem: writes failed for 6\.0 s after m0 stopped; the limit is 5 s\nlab: failed\n$/,
  );
});
