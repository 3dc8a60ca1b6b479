import assert from "node:assert/strict";
import { readReport, summarize } from "./test_result.ts";

const results = readReport(`<testsuites name="deno test" tests="6" failures="1" errors="1">
  <testsuite name="./a_test.ts" tests="3" disabled="1" errors="0" failures="0">
    <testcase name="one" classname="./a_test.ts" time="1.500"></testcase></testsuite>
  <testsuite name="./b_test.ts" tests="3" disabled="0" errors="1" failures="1"></testsuite>`);

Deno.test("readReport() counts the tests of each file", () => {
  assert.deepEqual(results, [
    { file: "a_test.ts", passed: 2, failed: 0, ignored: 1, seconds: 1.5 },
    { file: "b_test.ts", passed: 1, failed: 2, ignored: 0, seconds: 0 },
  ]);
});

Deno.test("summarize() fails if Deno fails without a failed test", () => {
  assert.deepEqual(summarize({ success: false, results: [], skipped: new Map() }, false), {
    ok: false,
    lines: ["0 passed, 1 failed"],
  });
});

Deno.test("summarize() names what did not run, and counts it as failed in a complete run", () => {
  const run = {
    success: true,
    results: results.slice(0, 1),
    skipped: new Map([["c_test.ts", ["jq"]]]),
  };
  const lines = [
    "skipped: c_test.ts (needs jq)",
    "  jq: apt-get install jq",
    "ignored: 1 in a_test.ts",
  ];
  assert.deepEqual(summarize(run, false), { ok: true, lines: [...lines, "2 passed, 0 failed"] });
  assert.deepEqual(summarize(run, true), { ok: false, lines: [...lines, "2 passed, 2 failed"] });
});
