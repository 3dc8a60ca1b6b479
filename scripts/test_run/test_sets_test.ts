import assert from "node:assert/strict";
import { repositoryFiles } from "../repository_files.ts";
import { collectNeeds } from "./select_tests.ts";
import { type Need, needs } from "./test_needs.ts";
import { filesOfSet, groupFiles } from "./test_sets.ts";

const paths = (await repositoryFiles()).map(({ path }) => path);

Deno.test("filesOfSet() puts each test into exactly one of the sets that CI runs", () => {
  const parts = (["quick", "rest", "nightly"] as const).flatMap((set) => filesOfSet(set, paths));
  assert.deepEqual(parts.sort(), filesOfSet("all", paths).sort());
});

Deno.test("the quick tests use a real SSH server, and nothing that must be compiled", () => {
  const names = collectNeeds(filesOfSet("quick", paths));
  assert.ok(names.includes("sshd"));
  const compiled = names.filter((name) => (needs[name] as Need).labProgram || name === "binary");
  assert.deepEqual(compiled, []);
});

Deno.test("groupFiles() joins only unit tests of the same folder", () => {
  const files = ["src/a/x_test.ts", "src/a/b/x_test.ts", "src/a/y_test.ts", "tests/a/x_test.ts"];
  assert.deepEqual(Object.fromEntries(groupFiles([...files, "tests/a/y_test.ts"])), {
    "src/a/": ["src/a/x_test.ts", "src/a/y_test.ts"],
    "src/a/b/": ["src/a/b/x_test.ts"],
    "tests/a/x_test.ts": ["tests/a/x_test.ts"],
    "tests/a/y_test.ts": ["tests/a/y_test.ts"],
  });
});
