import { z } from "zod";
import { olderNames } from "../../src/earlier/json_names.ts";
import { allDocuments } from "./json_documents.ts";
import { olderKindSchema, withDeprecatedNames } from "./older_schemas.ts";

/** The parts of JSON Schema that hakube's documents use. */
export interface JsonSchema {
  readonly type?: string;
  readonly const?: string | number | boolean;
  readonly enum?: readonly (string | number)[];
  readonly description?: string;
  readonly deprecated?: boolean;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchema;
  readonly oneOf?: readonly JsonSchema[];
  readonly anyOf?: readonly JsonSchema[];
  readonly additionalProperties?: JsonSchema | boolean;
}

/** Returns the schema of each document by its kind, without older names. It allows unknown fields, because later versions may add some. */
export function documentSchemas(): Record<string, JsonSchema> {
  return Object.fromEntries(allDocuments.map(({ kind, meaning, schema }) => {
    // `input` allows unknown fields.
    const { $schema: _, ...jsonSchema } = z.toJSONSchema(schema, { io: "input" });
    return [kind, { description: meaning, ...jsonSchema } as JsonSchema];
  }));
}

/** Returns the schemas of {@link documentSchemas} with the older kinds, fields and values. */
export function publishedSchemas(): Record<string, JsonSchema> {
  return Object.fromEntries(
    Object.entries(documentSchemas()).flatMap(([kind, current]): [string, JsonSchema][] => {
      const older = olderNames[kind] ?? {};
      const schema = withDeprecatedNames(current, older);
      if (older.kind === undefined) return [[kind, schema]];
      return [[kind, schema], [older.kind, olderKindSchema(schema, kind, older.kind)]];
    }),
  );
}

/** Creates `docs/reference/json.schema.json`, which matches every document and every event. */
export function jsonSchemaText(): string {
  const schemas = publishedSchemas();
  const document = {
    $schema: "https://json-schema.org/draft/2020-12/schema",
    title: "Output of hakube with --json",
    description: "One document, or one event of a stream.",
    oneOf: Object.keys(schemas).map((kind) => ({ $ref: `#/$defs/${kind}` })),
    $defs: schemas,
  };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}
