import * as z from "zod";
import type { KnownReleases } from "../known_releases.ts";
import { writtenDefinitionSchema } from "../definition_schema.ts";
import { type KeyNotes, notesOf } from "./key.ts";

/** A key that a cluster definition can have. */
export type DefinitionKey = KeyNotes & {
  /** For example `masters[].labels` or `mirrors.images.<registry>`. */
  readonly path: string;
  readonly schema: z.core.$ZodType;
};

/**
 * Lists all keys in the order of the reference, including those of nested objects.
 * @throws Error for a key without notes
 */
export function listKeys(
  releases: KnownReleases,
  schema: z.core.$ZodType = writtenDefinitionSchema,
  prefix = "",
): DefinitionKey[] {
  const inside = (inner: z.core.$ZodType, suffix = "") =>
    listKeys(releases, inner, prefix + suffix);
  if (schema instanceof z.ZodOptional) return inside(schema.unwrap());
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((option) => inside(option));
  if (schema instanceof z.ZodArray) return inside(schema.element, "[]");
  if (schema instanceof z.ZodRecord && schema.keyType instanceof z.ZodStringFormat) {
    return inside(schema.valueType, `.<${schema.keyType.format}>`);
  }
  if (!(schema instanceof z.ZodObject)) return [];
  return Object.entries<z.core.$ZodType>(schema.shape).flatMap(([name, value]) => {
    const path = prefix === "" ? name : `${prefix}.${name}`;
    // `partial()` wraps a required key.
    const notes = notesOf(value, releases) ??
      (value instanceof z.ZodOptional ? notesOf(value.unwrap(), releases) : undefined);
    if (notes === undefined) throw new Error(`the key ${path} has no meaning`);
    return [{ ...notes, path, schema: value }, ...listKeys(releases, value, path)];
  });
}
