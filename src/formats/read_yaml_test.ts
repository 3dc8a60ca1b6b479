import assert from "node:assert/strict";
import { readYaml } from "./read_yaml.ts";

Deno.test("readYaml() returns the documents that are not empty, with their aliases and lines", () => {
  assert.deepEqual(readYaml("---\n---\na: &a [1]\nb: *a\n---\nc: !!binary AA==\n"), {
    documents: [{ a: [1], b: [1] }, { c: "AA==" }],
    lines: [3, 6],
  });
  const merged = "one: &one { a: 1, b: 1 }\ntwo: { b: 2, <<: [*one, { a: 3, c: 3 }] }";
  assert.deepEqual(readYaml(merged).documents, [{
    one: { a: 1, b: 1 },
    two: { a: 1, b: 2, c: 3 },
  }]);
});

Deno.test("readYaml() can follow the rules of Kubernetes", () => {
  const text = "a: no\x85b: 2026-01-01\nc: { <<: { d: 1:30 } }";
  assert.deepEqual(readYaml(text, { rules: "kubernetes" }).documents, [
    { a: false, b: "2026-01-01", c: { d: "1:30" } },
  ]);
  const read = (text: string) => readYaml(text, { rules: "kubernetes" });
  assert.deepEqual(read('a:\n  b: "one\ntwo\n\n  three"\n  c: [e1,\n1e1,\n]\n').documents, [
    { a: { b: "one two\nthree", c: ["e1", 10] } },
  ]);
  assert.equal(read('a: "one\ntwo"\na: 1').kind, "duplicate-key");
  for (const text of ['a:\n  b: "one\n', 'a: "one\nb: "two"\n', "a: [1\n---\nb: [2]\n"]) {
    assert.equal(read(text).kind, "invalid", text);
  }
});

Deno.test("readYaml() refuses texts that would crash or stall their readers", () => {
  const doubled = Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]`);
  const chain = Array.from({ length: 70 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}]`);
  const indented = Array.from({ length: 70 }, (_, i) => `${" ".repeat(i)}a:`);
  const cases = [
    ["a: &a { b: *a }", /inside its own anchor/],
    [`a0: &a0 [x]\n${doubled.join("\n")}`, /aliases repeat too much/],
    [`a: &a ${"x".repeat(2 ** 20)}\nb: [${"*a, ".repeat(9)}]`, /aliases repeat too much/],
    [`a0: &a0 [x]\n${chain.join("\n")}`, /more than 64 levels/],
    [indented.join("\n"), /more than 64 levels/],
    [`${"[".repeat(9000)}${"]".repeat(9000)}`, /more than 64 levels/],
    ["a: 1\n".repeat(20_000), /more than 20000 YAML tokens/],
  ] as const;
  for (const [text, problem] of cases) {
    assert.match(readYaml(text, { tokens: 20_000 }).problem ?? "", problem, text.slice(0, 40));
  }
});

Deno.test("readYaml() names the line and the cause, and never the text", () => {
  const cases = [
    ["a: 1\nb:\n  MARKER: 1\n  MARKER: 2\n", /line 4: the object has this key twice$/],
    ["a: 1\n\tb: MARKER", /line 2: indent with spaces/],
    ["a: 1\n---\nb: @MARKER", /line 3: text that starts with this character must be in quotes/],
    ["a: *MARKER", /line 1: an alias has no anchor/],
    [String.raw`a: "\MARKER"`, /line 1: in double quotes, a backslash/],
  ] as const;
  for (const [text, problem] of cases) {
    assert.match(readYaml(text).problem ?? "", problem);
    assert.doesNotMatch(readYaml(text).problem ?? "", /MARKER/);
  }
});
