import { deepEqual, equal, ok } from "node:assert/strict";
import { parse, stringify } from "yaml";
import { textProblems } from "../../tests/support/in_process/definition_problems.ts";
import { invalidDefinitions } from "../../tests/support/samples/invalid_definitions.ts";
import { fc } from "../../tests/support/property/fast_check.ts";
import { jsoncToYaml } from "./jsonc_to_yaml.ts";
import { parseDefinition } from "./parse_definition.ts";

function problemsOf(text: string): string[] {
  return parseDefinition(text, "cluster.yaml").problems.map(({ line, column, message }) =>
    `${line}:${column} ${message}`
  );
}

Deno.test("parseDefinition() reads YAML 1.2, where `no` and dates are strings", () => {
  const text =
    "a: no\nb: 2026-01-01\nc: 1:20\nd: [1, 1.5, true, null, ~]\ne:\n1: x\ntrue: |\n  y\n";
  const { value, problems } = parseDefinition(`\ufeff---\n${text}`, "x.yml");
  deepEqual(problems, []);
  deepEqual(value, {
    ...{ a: "no", b: "2026-01-01", c: "1:20", d: [1, 1.5, true, null, null], e: null },
    ...{ "1": "x", "true": "y\n" },
  });
});

Deno.test("parseDefinition() decides by the content if there is no file name", () => {
  for (const text of ["a: 1", "# c\n{a: 1}", '"a": 1', '// c\n{ "a": 1 }', '{"a":1,}']) {
    const { value, problems } = parseDefinition(text, "standard input");
    deepEqual([value, problems], [{ a: 1 }, []], text);
  }
  const [problem] = parseDefinition("a: 1", "cluster.json").problems;
  equal(problem?.hint, "give the file a name that ends with .yaml");
});

const invalid: readonly (readonly [text: string, ...problems: string[]])[] = [
  ["", "1:1 the definition is empty"],
  ["# only\n", "1:1 the definition is empty"],
  ["a: 1\nb: 2\na: 3", '3:1 duplicate key "a" (first on line 1)'],
  ["a: 1\n__proto__: 2", '2:1 unknown key "__proto__"'],
  ["a: 1\n\tb: 2", "2:1 indent with spaces, not tabs"],
  ["a: 1\n---\nb: 2", "2:1 the file contains more than one YAML document"],
  ["a: 010", "1:4 010 is not a decimal number"],
  ["a: [0x10, .inf]", "1:5 0x10 is not a decimal number", "1:11 .inf is not a decimal number"],
  ["a: 9007199254740993", "1:4 this number is too large"],
  ["a: !secret 1", "1:4 this YAML tag is not supported"],
  ["? [a]\n: 1", "1:3 a key must be a string"],
];

Deno.test("parseDefinition() reports what YAML allows and a definition does not", () => {
  for (const [text, ...problems] of invalid) deepEqual(problemsOf(text), problems, text);
});

Deno.test("parseDefinition() rejects huge and deeply nested YAML quickly", () => {
  const deep = (depth: number) =>
    Array.from({ length: depth }, (_, level) => `${" ".repeat(level)}a:\n`).join("");
  deepEqual(problemsOf(deep(64)), []);
  for (const text of [deep(66), deep(2000), "[".repeat(1e6), "- ".repeat(1e6), "? ".repeat(1e6)]) {
    equal(parseDefinition(text, "x.yaml").problems[0]?.rule, "too-deep", text.slice(0, 20));
  }
  equal(parseDefinition("- a\n".repeat(200_000), "x.yaml").problems[0]?.rule, "too-large");
});

Deno.test("parseDefinition() reads long YAML lists with any line ending", () => {
  for (const lineEnd of ["\n", "\r\n"]) deepEqual(problemsOf(`- a${lineEnd}`.repeat(100)), []);
});

Deno.test("parseDefinition() never throws for YAML", async () => {
  const sign = fc.constantFrom(
    ..."{}[]:,\"'\\#&*!|>%@-? \n\t1a",
    "- ",
    ": ",
    "<<",
    "&a ",
    "*a ",
    "---\n",
    "null",
  );
  const signs = fc.array(sign, { maxLength: 40 }).map((list) => list.join(""));
  await fc.assert(
    fc.property(fc.oneof(signs, fc.string({ unit: "binary" })), (text) => {
      const { problems, locate } = parseDefinition(text, "x.yaml");
      ok([...problems, locate("/a/0")].every(({ line, column }) => line >= 1 && column >= 1));
    }),
    { numRuns: 2000 },
  );
});

Deno.test("a definition has the same problems in JSON and in YAML", () => {
  const brief = (text: string, file: string) =>
    textProblems(text, undefined, file).map(({ severity, rule, path, message }) =>
      `${severity} ${rule} ${path} ${message.replace(/ \(first on line.*/, "")}`
    ).sort();
  for (const { name, rule, text } of invalidDefinitions()) {
    if (["syntax", "too-deep", "duplicate-key", "number-range"].includes(rule)) continue;
    deepEqual(brief(jsoncToYaml(text), "x.yaml"), brief(text, "x.json"), name);
    deepEqual(brief(stringify(parse(text)), "x.yaml"), brief(text, "x.json"), name);
  }
});
