import assert from "node:assert/strict";
import { readYaml } from "./read_yaml.ts";

Deno.test("readYaml() returns the documents that are not empty, with their aliases", () => {
  assert.deepEqual(readYaml("---\n---\na: &a [1]\nb: *a\n---\nc: !!binary AA==\n"), {
    documents: [{ a: [1], b: [1] }, { c: "AA==" }],
  });
});

Deno.test("readYaml() refuses texts that would crash or stall their readers", () => {
  const doubled = Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]`);
  const cases = [
    ["a: &a { b: *a }", /alias in its own anchor/],
    ["a: &a [*a, *a]", /alias/],
    [`a0: &a0 [x]\n${doubled.join("\n")}`, /too many aliases/],
    ["a: *missing", /without an anchor/],
    [`${"[".repeat(100)}${"]".repeat(100)}`, /more than 64 levels/],
    [`${"[".repeat(9000)}${"]".repeat(9000)}`, /./],
    ["a: 1\n".repeat(20_000), /more than 20000 YAML tokens/],
    ["a: 1\nb:\n  c: 1\n  c: 2\n", /not valid YAML in line 4$/],
    ["a: 1\n\tb: secret", /not valid YAML in line 2$/],
  ] as const;
  for (const [text, problem] of cases) {
    assert.match(readYaml(text, 20_000).problem ?? "", problem, text.slice(0, 40));
  }
});
