import assert from "node:assert/strict";
import { isSelected, setOf } from "./test_sets.ts";
import { repositoryFiles } from "../repository_files.ts";
import { declaredNeeds, describeNeed } from "./test_needs.ts";

Deno.test("setOf() decides by the folder alone", () => {
  const folders = [
    "src",
    "tests/cli",
    "tests/programs/quick",
    "tests/programs/etcd",
    "tests/slow/fuzz",
    "tests/slow/nightly",
  ];
  assert.deepEqual(folders.map((folder) => setOf(`${folder}/new_test.ts`)), [
    "quick",
    "quick",
    "quick",
    "rest",
    "rest",
    "nightly",
  ]);
});

Deno.test("isSelected() takes tests that download only by their path, and never those with machines", () => {
  assert.ok(isSelected("tests/slow/nightly/a_test.ts", "all", "tests/sl"));
  assert.ok(isSelected("tests/slow/online/a_test.ts", "all", "tests/slow/online"));
  assert.ok(!isSelected("tests/slow/online/a_test.ts", "all", "tests"));
  assert.ok(!isSelected("tests/lab/demo/demo_e2e.ts", "all", "tests/lab"));
});

Deno.test("the quick tests use a real SSH server, and nothing that must be compiled", async () => {
  const quick = (await repositoryFiles()).filter(({ path }) => isSelected(path, "quick", ""));
  const needs = quick.flatMap(({ text }) => declaredNeeds(text));
  assert.ok(needs.includes("sshd"));
  assert.deepEqual(needs.filter((name) => describeNeed(name).labProgram), []);
});
