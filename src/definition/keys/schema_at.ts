import * as z from "zod";
import { writtenDefinitionSchema } from "../definition_schema.ts";
import { type JsonPath, valueAt } from "../json_path.ts";
import type { Key } from "./key.ts";

type Schema = z.core.$ZodType;

/** Returns the forms that a value can have, for example a URL and an object. */
export function formsOf(schema: Schema): Schema[] {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable) {
    return formsOf(schema.unwrap());
  }
  return schema instanceof z.ZodUnion ? schema.options.flatMap(formsOf) : [schema];
}

/** Returns the schema of a key or a list entry; undefined if the value cannot have it. */
export function innerSchema(outer: Schema | undefined, part: string | number): Schema | undefined {
  for (const form of outer === undefined ? [] : formsOf(outer)) {
    if (form instanceof z.ZodArray && typeof part === "number") return form.element;
    if (form instanceof z.ZodRecord && typeof part === "string") return form.valueType;
    if (form instanceof z.ZodObject && Object.hasOwn(form.shape, part)) return form.shape[part];
  }
  return undefined;
}

/** Returns the forms that the value at a path of a definition can have. */
export function formsAt(path: JsonPath): Schema[] {
  const schema = path.reduce(innerSchema, writtenDefinitionSchema);
  return schema === undefined ? [] : formsOf(schema);
}

/** Returns the keys that the object at a path can have. */
export function keysAt(path: JsonPath): string[] {
  return formsAt(path).flatMap((form) =>
    form instanceof z.ZodObject ? Object.keys(form.shape) : []
  );
}

/** Returns the example or the default of a key, if that is a fixed text. */
export function exampleAt(path: JsonPath): string | undefined {
  const notes = (path.reduce(innerSchema, writtenDefinitionSchema) as Key | undefined)?.notes;
  return ["example", "default"].map((key) => valueAt(notes, [key])).find((one) =>
    typeof one === "string"
  );
}
