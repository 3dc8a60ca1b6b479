import assert from "node:assert/strict";
import { validDefinition } from "../../support/fakes/valid_definition.ts";
import { fc } from "../../support/property/fast_check.ts";
import { parseSpec, renderScripts } from "../../support/property/rendered_definition.ts";
import { validDefinitions } from "../../support/property/valid_definitions.ts";
import { fuzz } from "../../support/property/fuzz.ts";
import { anyText, mutated } from "./mutations.ts";
import { readSafely } from "./reading.ts";

const samples: string[] = [];
for (const { name } of Deno.readDirSync(new URL("../../../samples/", import.meta.url))) {
  if (!/\.(?:json|yaml)$/.test(name)) continue;
  samples.push(Deno.readTextFileSync(new URL(`../../../samples/${name}`, import.meta.url)));
}
const completeDefinition = JSON.stringify(validDefinition(), null, 2);

/** Does the same as `hakube render` up to the scripts. */
async function renderText(text: string): Promise<Map<string, string> | undefined> {
  return await readSafely(() => renderScripts(parseSpec(text)));
}

Deno.test("a modified definition renders or is rejected with its problems", async () => {
  let rendered = 0;
  await fuzz(fc.property(mutated([completeDefinition, ...samples]), async (text) => {
    if (await renderText(text) !== undefined) rendered++;
  }));
  assert.ok(rendered > 0, "some modified definitions are still valid");
});

Deno.test("random text is rejected as a definition", async () => {
  await fuzz(fc.property(anyText, async (text) => {
    assert.equal(await renderText(text), undefined);
  }));
});

Deno.test("random JSON is rejected as a definition", async () => {
  const key = fc.oneof(
    fc.constantFrom("__proto__", "constructor", "prototype", "toString", "", "masters", "hooks"),
    fc.string({ unit: "binary", maxLength: 5 }),
  );
  const json = fc.object({ key, maxDepth: 6, withSparseArray: false, withNullPrototype: false });
  await fuzz(fc.property(json, async (value) => {
    assert.equal(await renderText(JSON.stringify(value)), undefined);
  }));
});

Deno.test("a valid definition with one replaced value renders or is rejected", async () => {
  const value = fc.oneof(
    fc.jsonValue({ maxDepth: 2 }),
    fc.constantFrom("__proto__", "constructor", 1e308, -1, 0.5, "", "\0", "10.0.0.0/0", "::1"),
  );
  const change = fc.tuple(validDefinitions, fc.nat(), value);
  await fuzz(
    fc.property(change, async ([written, place, value]) => {
      const paths = pathsIn(written);
      const path = paths[place % paths.length] ?? [];
      await renderText(JSON.stringify(replaced(written, path, value)));
      // Valid definitions are slow to generate.
    }),
    0.2,
  );
});

type Path = readonly (string | number)[];

function pathsIn(value: unknown, path: Path = []): Path[] {
  if (typeof value !== "object" || value === null) return [path];
  const below = Array.isArray(value)
    ? value.flatMap((item, index) => pathsIn(item, [...path, index]))
    : Object.entries(value).flatMap(([key, item]) => pathsIn(item, [...path, key]));
  return [path, ...below];
}

function replaced(whole: unknown, [part, ...rest]: Path, value: unknown): unknown {
  if (part === undefined) return value;
  if (Array.isArray(whole)) {
    return whole.map((item, index) => index === part ? replaced(item, rest, value) : item);
  }
  const object = whole as Record<string, unknown>;
  return { ...object, [part]: replaced(object[part], rest, value) };
}
