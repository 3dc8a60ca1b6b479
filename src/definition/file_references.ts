import * as z from "zod";
import { writtenDefinitionSchema } from "./definition_schema.ts";
import { isHookPath } from "./hook_references.ts";
import type { JsonPath } from "./json_path.ts";
import { type FileUse, fileUseOf } from "./keys/file_key.ts";
import { formsOf, innerSchema } from "./keys/schema_at.ts";

/** A file that a definition names. */
export interface FileReference extends FileUse {
  /** Where the definition names it. */
  readonly path: JsonPath;
  /** As it is written there. */
  readonly reference: string;
}

/** Finds all files that a definition names, by its schema. It accepts any input, because `checkDefinition` reports errors. */
export function fileReferences(definition: unknown): FileReference[] {
  return referencesIn(definition, writtenDefinitionSchema, []);
}

function referencesIn(
  value: unknown,
  schema: z.core.$ZodType | undefined,
  path: JsonPath,
): FileReference[] {
  if (schema === undefined || !value) return [];
  if (typeof value === "string") {
    const use = formsOf(schema).map(fileUseOf).find(Boolean);
    const isPath = use !== undefined && !value.includes("\0") &&
      (use.kind !== "hook" || isHookPath(value));
    return isPath ? [{ ...use, path, reference: value }] : [];
  }
  const entries: [string | number, unknown][] = Array.isArray(value)
    ? [...value.entries()]
    : Object.entries(value);
  return entries.flatMap(([key, inner]) =>
    referencesIn(inner, innerSchema(schema, key), [...path, key])
  );
}

/** The paths of the files of these kinds, each once. */
export function pathsOfKind(
  references: readonly FileReference[],
  ...kinds: FileUse["kind"][]
): string[] {
  return [
    ...new Set(
      references.filter(({ kind }) => kinds.includes(kind)).map(({ reference }) => reference),
    ),
  ];
}
