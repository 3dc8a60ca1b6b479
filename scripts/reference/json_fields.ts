import type { JsonSchema } from "./json_schema.ts";

/** A field of a JSON document, as the reference describes it. */
export interface Field {
  /** With `[]` or `.<name>` if the inner fields belong to its entries. */
  readonly prefix: string;
  readonly name: string;
  readonly type: string;
  readonly meaning: string;
  readonly inner: readonly Field[];
}

/** Returns the fields of an object, each with the fields inside it. */
export function fieldsOf({ properties = {}, required = [] }: JsonSchema): Field[] {
  return Object.entries(properties).map(([name, schema]) => {
    const type = (required.includes(name) ? "" : "optional ") + typeOf(schema);
    const meaning = schema.description ?? "";
    return schema.deprecated
      ? { name, type, meaning: `Deprecated. ${meaning}`, prefix: name, inner: [] }
      : { name, type, meaning, ...innerFields(schema, name) };
  });
}

/** Returns the fields of an object, of the objects in a list, or of an object whose keys are names. */
function innerFields(schema: JsonSchema, prefix: string): Pick<Field, "prefix" | "inner"> {
  const { additionalProperties: values } = schema;
  if (schema.items !== undefined) return innerFields(schema.items, `${prefix}[]`);
  if (typeof values === "object") return innerFields(values, `${prefix}.<name>`);
  return { prefix, inner: [schema, ...schema.oneOf ?? schema.anyOf ?? []].flatMap(fieldsOf) };
}

const typeNames: Readonly<Record<string, string>> = {
  array: "list",
  boolean: "boolean",
  integer: "integer",
  null: "null",
  number: "number",
  object: "object",
  string: "string",
};

function typeOf(schema: JsonSchema & { readonly format?: string }): string {
  if (schema.const !== undefined) return `\`${JSON.stringify(schema.const)}\``;
  if (schema.enum !== undefined) {
    return schema.enum.map((value) => `\`${JSON.stringify(value)}\``).join(", ");
  }
  const shapes = schema.oneOf ?? schema.anyOf;
  if (shapes !== undefined) return [...new Set(shapes.map(typeOf))].join(" or ");
  if (schema.format === "date-time") return "time";
  if (schema.items !== undefined) {
    const entry = typeOf(schema.items);
    return entry.includes(" ") ? `list of: ${entry}` : `${entry}[]`;
  }
  return typeNames[schema.type ?? ""] ?? "anything";
}
