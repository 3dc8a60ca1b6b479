import {
  jsonNamesVariable,
  type OlderNames,
  type Renames,
  splitPath,
} from "../../src/earlier/json_names.ts";
import type { JsonSchema } from "./json_schema.ts";

/** Selects the older kinds and values. */
export const olderSetting = `${jsonNamesVariable}=legacy`;

/**
 * Adds the older fields and values to the schema of a document, as deprecated.
 * @throws Error if the table has a field or a value that the document does not have
 */
export function withDeprecatedNames(
  schema: JsonSchema,
  { fields = {}, values = {} }: OlderNames,
): JsonSchema {
  let result = schema;
  for (const [path, renames] of Object.entries(values)) {
    result = changeField(
      result,
      path,
      (parent, name, field) => withProperty(parent, name, withOlderValues(field, renames)),
    );
  }
  for (const [path, older] of Object.entries(fields)) {
    result = changeField(result, path, (parent, name, field) => {
      if (parent.properties?.[older]) throw new Error(`the older name of ${path} is in use`);
      const description = `Older name of \`${name}\`.`;
      const added = withProperty(parent, older, { ...field, description, deprecated: true });
      const { required = [] } = parent;
      return required.includes(name) ? { ...added, required: [...required, older] } : added;
    });
  }
  return result;
}

/** Returns the schema of a document under its older kind. */
export function olderKindSchema(schema: JsonSchema, kind: string, older: string): JsonSchema {
  const renamed = changeField(
    schema,
    "kind",
    (parent, name, field) => withProperty(parent, name, { ...field, const: older }),
  );
  const description = `Replaces \`${kind}\` with \`${olderSetting}\`.`;
  return { ...renamed, description, deprecated: true };
}

/** JSON Schema cannot deprecate one value of an `enum`, so each older value is a separate alternative. */
function withOlderValues({ description, ...field }: JsonSchema, renames: Renames): JsonSchema {
  const names = Object.keys(renames);
  const unknown = names.find((name) => field.enum?.includes(name) === false);
  if (unknown !== undefined) throw new Error(`"${unknown}" is not among ${field.enum}`);
  const older = [...new Set(Object.values(renames))]
    .filter((value) => !field.enum?.includes(value))
    .map((value): JsonSchema => {
      const current = names.filter((name) => renames[name] === value).join("` and `");
      const description = `Replaces \`${current}\` with \`${olderSetting}\`.`;
      return { type: "string", const: value, description, deprecated: true };
    });
  const shape = older.length === 0 ? field : { anyOf: [field, ...older] };
  return description === undefined ? shape : { ...shape, description };
}

function withProperty(parent: JsonSchema, name: string, field: JsonSchema): JsonSchema {
  return { ...parent, properties: { ...parent.properties, [name]: field } };
}

/** @param change returns the new schema of each object that has the field */
function changeField(
  document: JsonSchema,
  path: string,
  change: (parent: JsonSchema, name: string, field: JsonSchema) => JsonSchema,
): JsonSchema {
  const { parents, name } = splitPath(path);
  let isFound = false;
  const visit = (schema: JsonSchema, steps: readonly string[]): JsonSchema => {
    if (schema.oneOf) return { ...schema, oneOf: schema.oneOf.map((one) => visit(one, steps)) };
    const [next, ...rest] = steps;
    if (next === "[]") {
      return schema.items ? { ...schema, items: visit(schema.items, rest) } : schema;
    }
    const field = schema.properties?.[next ?? name];
    if (field === undefined) return schema;
    if (next !== undefined) return withProperty(schema, next, visit(field, rest));
    isFound = true;
    return change(schema, name, field);
  };
  const changed = visit(document, parents);
  if (!isFound) throw new Error(`the document has no field ${path}`);
  return changed;
}
