import * as z from "zod";
import { isObject } from "../json.ts";
import { writtenDefinitionSchema } from "./definition_schema.ts";
import { formsOf, innerSchema } from "./keys/schema_at.ts";

/** Top-level keys for anchors, as in the files of Docker Compose. */
export const ignoredKey = /^x-/;

/**
 * Removes what has no meaning, so that each way to write a definition gives the same value:
 * - Top-level keys that start with `x-`.
 * - Optional lists and objects without a value. They remain when all lines below them are commented out.
 * - The line break at the end of block text. Only the documents in `kubeadm` keep it.
 *
 * @param value any value; what is invalid stays as it is
 */
export function tidyDefinition(value: unknown): unknown {
  if (!isObject(value)) return value;
  const entries = Object.entries(value).filter(([key]) => !ignoredKey.test(key));
  return tidy(Object.fromEntries(entries), writtenDefinitionSchema);
}

/** Whether a key without a value means the same as no key. */
export function canBeEmpty(schema: z.core.$ZodType | undefined): boolean {
  return schema instanceof z.ZodOptional &&
    (["array", "object"].includes(schema.unwrap()._zod.def.type) ||
      formsOf(schema)[0] instanceof z.ZodRecord);
}

function tidy(value: unknown, schema: z.core.$ZodType | undefined): unknown {
  if (schema === undefined || schema instanceof z.ZodUnknown) return value;
  if (typeof value === "string") {
    const isBlock = value.endsWith("\n") && value.trim() !== "" &&
      formsOf(schema).some((form) =>
        form instanceof z.ZodStringFormat || form instanceof z.ZodEnum
      );
    return isBlock ? value.trimEnd() : value;
  }
  if (Array.isArray(value)) {
    return value.map((item, index) => tidy(item, innerSchema(schema, index)));
  }
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, item]) => {
      const inner = innerSchema(schema, key);
      return item === null && canBeEmpty(inner) ? [] : [[key, tidy(item, inner)]];
    }),
  );
}
