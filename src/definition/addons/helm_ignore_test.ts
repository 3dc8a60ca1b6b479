import assert from "node:assert/strict";
import { findInvalidRule, helmIgnore } from "./helm_ignore.ts";

Deno.test("helmIgnore() matches names and paths as Helm does", () => {
  const cases = [
    ["values-prod[0-9].yaml", "values-prod1.yaml", "values-prodx.yaml"],
    ["[^a-c]?.txt", "ci/dé.txt", "ci/bé.txt"],
    ["*.bak", "templates/a.b.bak", "a.bak.yaml"],
    ["/secret*", "secrets", "ci/secrets"],
    ["ci/*.yaml", "ci/a.yaml", "ci/more/a.yaml"],
    [String.raw`a\*`, "a*", "ab"],
    ["*a*a*a*a*a*a*a*a*a*a*b", `${"a".repeat(200)}b`, "a".repeat(200)],
  ] as const;
  for (const [rule, ignored, kept] of cases) {
    const isIgnored = helmIgnore(`# a comment\r\n${rule}\r\n`);
    assert.deepEqual([isIgnored(ignored, false), isIgnored(kept, false)], [true, false], rule);
  }
  assert.deepEqual([true, false].map((isDirectory) => helmIgnore("ci/")("a/ci", isDirectory)), [
    true,
    false,
  ]);
});

Deno.test("helmIgnore() reads ! and refuses rules as Helm does", () => {
  assert.deepEqual(["a.yaml", "a.txt"].map((path) => helmIgnore("!*.yaml")(path, false)), [
    false,
    true,
  ]);
  for (const rule of ["docs/**", "[abc", "a\\"]) {
    assert.equal(findInvalidRule(`*.bak\n${rule}\n`), rule);
  }
  assert.equal(findInvalidRule("# **\n[ab]\n\\["), undefined);
});
