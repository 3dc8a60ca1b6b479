import assert from "node:assert/strict";
import { Ajv } from "ajv";
import { parse } from "jsonc-parser";
import { samplesDirectory } from "../../../tests/support/rendered_samples.ts";
import {
  neverAccepted,
  refusedByLists,
  textPaths,
  withText,
} from "../../../tests/support/samples/hostile_definitions.ts";
import { invalidDefinitions } from "../../../tests/support/samples/invalid_definitions.ts";
import { validDefinition } from "../../../tests/support/fakes/valid_definition.ts";
import { writtenDefinitionSchema } from "../../definition/definition_schema.ts";
import { listKeys } from "../../definition/keys/list_keys.ts";
import { parseDefinition } from "../../definition/parse_definition.ts";
import { releaseCatalog } from "../../spec/release_catalog.ts";
import { definitionJsonSchema, type JsonSchema } from "./definition_json_schema.ts";

/** Keywords that are not part of JSON Schema, but that editors support. */
const editorKeywords = [
  "allowComments",
  "allowTrailingCommas",
  "markdownDescription",
  "patternErrorMessage",
];

const schema = definitionJsonSchema();
const ajv = new Ajv({ strict: true, allErrors: true });
for (const keyword of editorKeywords) ajv.addKeyword(keyword);
const accepts = ajv.compile(schema);

async function samples(): Promise<string[]> {
  const names = await Array.fromAsync(Deno.readDir(samplesDirectory), ({ name }) => name);
  return names.filter((name) => /\.(?:json|yaml)$/.test(name));
}

Deno.test("definitionJsonSchema() accepts every sample, and every sample refers to it", async (t) => {
  const names = await samples();
  assert.ok(names.length > 5);
  for (const name of names) {
    await t.step(name, async () => {
      const text = await Deno.readTextFile(`${samplesDirectory}/${name}`);
      assert.ok(accepts(parseDefinition(text, name).value), ajv.errorsText(accepts.errors));
      // In YAML, the reference is a comment.
      const [, reference = ""] = /\$schema(?:=|": ")([^"\s]+)/.exec(text) ?? [];
      const url = new URL(reference, `file://${samplesDirectory}/`);
      assert.deepEqual(JSON.parse(await Deno.readTextFile(url)), schema);
    });
  }
});

Deno.test("definitionJsonSchema() accepts a definition with every key", () => {
  assert.ok(accepts(validDefinition()), ajv.errorsText(accepts.errors));
});

Deno.test("definitionJsonSchema() accepts empty lists and objects, and keys for anchors", () => {
  const definition = validDefinition({ "workers": null, "hooks": null, "x-gpu": { a: 1 } });
  assert.ok(accepts(definition), ajv.errorsText(accepts.errors));
  assert.ok(!accepts(validDefinition({ masters: null })));
});

Deno.test("definitionJsonSchema() rejects the same definitions as the zod schema", () => {
  const refused = new Set<string>();
  for (const { name, text, rule } of invalidDefinitions()) {
    const value = parse(text);
    const { success } = writtenDefinitionSchema.safeParse(value);
    assert.equal(accepts(value), success, name);
    if (!success) refused.add(rule);
  }
  for (const rule of ["wrong-type", "unknown-key", "out-of-range", "label-key"]) {
    assert.ok(refused.has(rule), rule);
  }
});

Deno.test("definitionJsonSchema() rejects a definition without the required keys", () => {
  assert.ok(!accepts({ ...validDefinition(), masters: undefined }));
  assert.ok(!accepts({ ...validDefinition(), masters: [{ nodeName: "master0" }] }));
});

Deno.test("definitionJsonSchema() rejects the same strings as the zod schema", () => {
  for (const path of textPaths(validDefinition())) {
    for (const text of [...neverAccepted, ...refusedByLists]) {
      const value = withText(path, text);
      const { success } = writtenDefinitionSchema.safeParse(value);
      assert.equal(accepts(value), success, `${path.join(".")}: ${JSON.stringify(text)}`);
    }
  }
});

/** Yields the schema of every key, with its path as in `listKeys`. */
function* keySchemas(of: JsonSchema, prefix = ""): Generator<[string, JsonSchema]> {
  for (const [name, key] of Object.entries(of.properties ?? {})) {
    assert.ok(typeof key === "object");
    const path = prefix === "" ? name : `${prefix}.${name}`;
    yield [path, key];
    yield* keySchemas(key, path);
  }
  if (of.items) yield* keySchemas(of.items as JsonSchema, `${prefix}[]`);
  for (const form of of.anyOf ?? []) yield* keySchemas(form, prefix);
  const values = of.additionalProperties;
  if (typeof values !== "object") return;
  yield* keySchemas(
    values,
    `${prefix}.<${
      { "mirrors.images": "registry", "mirrors.manifests": "manifest-name" }[prefix] ?? "path"
    }>`,
  );
}

Deno.test("definitionJsonSchema() describes every key, with valid examples and defaults", () => {
  const described = [...keySchemas(schema)];
  assert.deepEqual(
    described.map(([path]) => path),
    listKeys(releaseCatalog).map(({ path }) => path),
  );
  for (const [path, key] of described) {
    const description = String(key.description);
    assert.match(description, /^[A-Z].*\.$/i, path);
    assert.doesNotMatch(description, /`|\]\(|\.\.\//, path);
    const isValid = ajv.compile(key);
    const { examples, default: defaultValue } = key;
    assert.ok(Array.isArray(examples) && examples.length > 0, path);
    for (const value of [...examples, ...(defaultValue === undefined ? [] : [defaultValue])]) {
      assert.ok(
        isValid(value),
        `${path}: ${JSON.stringify(value)}: ${ajv.errorsText(isValid.errors)}`,
      );
    }
  }
});
