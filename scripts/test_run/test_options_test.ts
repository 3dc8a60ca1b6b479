import assert from "node:assert/strict";
import { parseTestOptions } from "./test_options.ts";

Deno.test("parseTestOptions() passes on the options of deno test, and takes no value for a path", () => {
  assert.deepEqual(parseTestOptions(["--filter", "--all nodes", "--fail-fast", "--complete"]), {
    set: "quick",
    paths: [],
    complete: true,
    denoOptions: ["--filter=--all nodes", "--fail-fast"],
  });
  const { set, paths } = parseTestOptions(["--watch", "src/ssh", "--coverage", "tests/cli"]);
  assert.deepEqual([set, paths], ["all", ["src/ssh", "tests/cli"]]);
  assert.equal(parseTestOptions(["--rest", "tests"]).set, "rest");
});
