import assert from "node:assert/strict";
import { formatTimes, slowestFirst } from "./test_times.ts";

const lint = "tests/programs/tooling/scripts_lint_test.ts";
const age = "tests/programs/computer/age_test.ts";
const files = ["src/a_test.ts", "tests/cli/b_test.ts", age, lint];

Deno.test("slowestFirst() guesses without times", () => {
  assert.deepEqual(slowestFirst(files, ""), files.toReversed());
});

Deno.test("slowestFirst() uses the times of formatTimes()", () => {
  const times = formatTimes([{ file: age, seconds: 0.25 }, {
    file: "src/a_test.ts",
    seconds: 300,
  }]);
  assert.equal(times, `300.0\tsrc/a_test.ts\n0.3\t${age}\n`);
  assert.deepEqual(slowestFirst(files, times), ["src/a_test.ts", lint, "tests/cli/b_test.ts", age]);
});
