import { ok } from "node:assert/strict";
import { textProblems } from "../../tests/support/in_process/definition_problems.ts";
import { validDefinition } from "../../tests/support/fakes/valid_definition.ts";
import { fc } from "../../tests/support/property/fast_check.ts";

/** Checks a text: every problem has a position, and nothing but a DefinitionError is thrown. */
function checkPositions(text: string): void {
  ok(textProblems(text).every(({ line, column }) => line >= 1 && column >= 1));
}

Deno.test("checkDefinition() only throws DefinitionError for any text", async () => {
  await fc.assert(fc.property(fc.string({ unit: "binary" }), checkPositions), { numRuns: 300 });
  const sign = fc.constantFrom(...'{}[]:,"\\/*\n 1e', "true", "//", '"masters"', "null");
  const signs = fc.array(sign, { maxLength: 40 }).map((list) => list.join(""));
  await fc.assert(fc.property(signs, checkPositions), { numRuns: 1000 });
});

Deno.test("checkDefinition() only throws DefinitionError for any JSON", async () => {
  await fc.assert(fc.property(fc.json(), checkPositions), { numRuns: 300 });
});

Deno.test("checkDefinition() only throws DefinitionError for any value of a key", async () => {
  const keys = Object.keys(validDefinition());
  const overrides = fc.dictionary(fc.constantFrom(...keys), fc.jsonValue(), { maxKeys: 4 });
  const text = overrides.map((some) => JSON.stringify(validDefinition(some)));
  await fc.assert(fc.property(text, checkPositions), { numRuns: 500 });
});

Deno.test("checkDefinition() only throws DefinitionError for any nested value", async () => {
  const valid = JSON.stringify(validDefinition());
  const values = [...valid.matchAll(/(?<=[:[,])(?:"[^"]*"|\d+|true|false|null)(?=[,}\]])/g)];
  const spoilt = fc.tuple(fc.nat(values.length - 1), fc.jsonValue()).map(([index, value]) => {
    const at = values[index];
    if (at === undefined) return valid;
    const rest = valid.slice(at.index + at[0].length);
    return `${valid.slice(0, at.index)}${JSON.stringify(value)}${rest}`;
  });
  await fc.assert(fc.property(spoilt, checkPositions), { numRuns: 500 });
});

Deno.test("checkDefinition() only throws DefinitionError for an argument with the key toString", () => {
  const extraArgs = [{ name: { toString: 1 }, value: [{ toString: 1 }] }];
  const kubeadm = { clusterConfiguration: { apiServer: { extraArgs } } };
  checkPositions(JSON.stringify({ ...validDefinition(), kubeadm }));
});
