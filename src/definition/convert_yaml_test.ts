import { deepEqual, equal, notEqual } from "node:assert/strict";
import { parse, stringify } from "yaml";
import { definitionDeps } from "../../tests/support/samples/definition_deps.ts";
import { textProblems } from "../../tests/support/in_process/definition_problems.ts";
import { fc } from "../../tests/support/property/fast_check.ts";
import { definitionDigest } from "../assets/definition_digest.ts";
import { releaseCatalog } from "../spec/release_catalog.ts";
import { checkDefinition } from "./check_definition.ts";
import { jsoncToYaml } from "./jsonc_to_yaml.ts";
import { parseDefinition } from "./parse_definition.ts";

function problemsOf(text: string): string[] {
  return parseDefinition(text, "x.yaml").problems.map(({ line, column, message }) =>
    `${line}:${column} ${message}`
  );
}

Deno.test("convertYaml() resolves aliases and merge keys", () => {
  const texts: readonly (readonly [string, unknown])[] = [
    ["a: &x [1]\nb: *x", [1]],
    ["a: [&x 1, &x 2]\nb: *x", 2],
    ["a: &x [&x 1]\nb: *x", 1],
    ["a: &x k\nb: { *x : 1 }", { k: 1 }],
    ["a: &x { k: 1, l: 1 }\nb: { k: 2, <<: *x }", { k: 2, l: 1 }],
    ["a: [&x { k: 1 }, &y { k: 2, l: 2 }]\nb: { <<: [*x, *y] }", { k: 1, l: 2 }],
    ["a: [&x { k: 1 }, &y { <<: *x, l: 2 }]\nb: { <<: *y }", { k: 1, l: 2 }],
    ["a: &x { k: { m: 1 } }\nb: { <<: *x, k: { n: 2 } }", { k: { n: 2 } }],
    ['b: { "<<": { k: 1 } }', { "<<": { k: 1 } }],
  ];
  for (const [text, expected] of texts) {
    const { value, problems } = parseDefinition(text, "x.yaml");
    deepEqual([problems, (value as { b: unknown }).b], [[], expected], text);
  }
});

Deno.test("convertYaml() reads aliases and merge keys as the YAML library does", async () => {
  const object = fc.dictionary(fc.constantFrom("k", "l", "m"), fc.nat(9));
  const merged = fc.array(fc.nat(), { maxLength: 3 });
  await fc.assert(fc.property(fc.array(fc.tuple(object, merged), { minLength: 1 }), (entries) => {
    const text = entries.map(([own, others], index) => {
      const aliases = index === 0 ? [] : others.map((other) => `*a${other % index}`);
      const pairs = Object.entries(own).map(([key, value]) => `${key}: ${value}`);
      return `- &a${index} { ${[...pairs, `<<: [${aliases.join(", ")}]`].join(", ")} }\n`;
    }).join("");
    deepEqual(
      parseDefinition(text, "x.yaml").value,
      parse(text, { merge: true, maxAliasCount: -1 }),
    );
  }));
});

Deno.test("convertYaml() names what is wrong with an alias or a merge key", () => {
  const invalid = [
    ["a: [*.example.com]", '1:5 the alias "*.example.com" has no anchor above it'],
    ["a: *x\nb: &x 1", '1:4 the alias "*x" has no anchor above it'],
    ["a: &x\n  b: *x", '2:6 the alias "*x" is inside its own anchor'],
    ["a: &x\n  <<: *x", '2:7 the alias "*x" is inside its own anchor'],
    ["a: &secret", '1:11 the anchor "&secret" has no value'],
    ["a: &x 1\nb: { <<: *x }", '2:10 "<<" can only merge objects'],
    ["a: &x {}\nb: { <<: *x, <<: *x }", '2:14 duplicate key "<<"'],
    ["a: &x { k: 1, k: 2 }\nb: { <<: *x }", '1:15 duplicate key "k" (first on line 1)'],
  ] as const;
  for (const [text, problem] of invalid) deepEqual(problemsOf(text), [problem], text);
});

Deno.test("convertYaml() limits the values, the text and the depth that aliases add", () => {
  const chain = (length: number, next: (alias: string) => string): string =>
    Array.from({ length }, (_, at) => `a${at}: &a${at} ${next(at ? `*a${at - 1}` : "{ k: 1 }")}\n`)
      .join("");
  const messages = (text: string) => problemsOf(text).join().replace(/^\S+ /, "");
  const tooMany = "aliases add more than 500000 keys and values to the definition";
  equal(messages(chain(30, (alias) => `[${alias}, ${alias}]`)), tooMany);
  equal(messages(chain(30, (alias) => `{ <<: { k: ${alias}, l: ${alias} } }`)), tooMany);
  equal(
    messages(`a: &a ${"x".repeat(100_000)}\nb: [${"*a, ".repeat(100)}]`),
    "aliases add more than 8 MiB of text to the definition",
  );
  equal(messages(chain(63, (alias) => alias.startsWith("*") ? `[${alias}]` : "[]")), "");
  equal(
    messages(chain(64, (alias) => alias.startsWith("*") ? `[${alias}]` : "[]")),
    "objects and lists are nested more than 64 levels deep",
  );
});

const shared = `x-gpu: &gpu
  labels: { gpu: a100 }
  sshPort: 2222
masters: [10.20.0.10, 10.20.0.11, 10.20.0.12]
workers:
  - { <<: *gpu, privateIP: 10.20.0.20 }
  - { <<: *gpu, privateIP: 10.20.0.21, sshPort: 22 }
`;

Deno.test("a definition with anchors has the digest of the one that is written out", () => {
  const deps = definitionDeps({ releases: releaseCatalog });
  const digest = (text: string) =>
    definitionDigest(checkDefinition(parseDefinition(text, "x.yaml"), deps).definition);
  const { masters, workers } = parse(shared, { merge: true });
  equal(digest(shared), digest(stringify({ masters, workers }, { aliasDuplicateObjects: false })));
  notEqual(digest(shared), digest(shared.replace("a100", "h100")));
});

Deno.test("a problem in a shared value is reported once, where the value is written", () => {
  const places = (text: string) =>
    textProblems(text, undefined, "x.yaml").map(({ line, column, rule }) =>
      `${line}:${column} ${rule}`
    );
  deepEqual(places(shared.replace("a100", "a 100")), ["2:18 label-value"]);
  deepEqual(places(shared.replace("sshPort: 22 ", "sshPort: 0 ")), ["7:49 out-of-range"]);
});

Deno.test('jsoncToYaml() does not turn the key "<<" into a merge key', () => {
  const value = { a: { "<<": { k: 1 } }, b: ["*x", "&y"] };
  deepEqual(parseDefinition(jsoncToYaml(JSON.stringify(value)), "x.yaml").value, value);
});
