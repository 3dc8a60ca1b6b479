import * as z from "zod";
import type { DeepReadonly } from "./deep_readonly.ts";

/**
 * A kind of document that `--json` prints. Commands take its type from the schema, tests validate the output with it,
 * and docs/reference is generated from it.
 */
export interface JsonDocument<Schema extends z.ZodType = z.ZodType> {
  readonly kind: string;
  /** The commands that print it, for example `assets export`; `*` for all. */
  readonly commands: readonly string[];
  /** One or two sentences. */
  readonly meaning: string;
  readonly schema: Schema;
}

/** The first fields of every document. */
interface Header<Kind extends string> {
  apiVersion: z.ZodLiteral<"hakube/v1">;
  kind: z.ZodLiteral<Kind>;
}

/** The fields that all events have. */
export const eventFields = {
  time: z.iso.datetime().describe("When hakube received the event."),
  runId: z.string().describe("Identifies one run of the command."),
};

type DocumentSchema<Kind extends string, Fields extends z.ZodRawShape> = z.ZodObject<
  Header<Kind> & Fields
>;

/** Defines a document. Every field needs a description. */
export function jsonDocument<const Kind extends string, Fields extends z.ZodRawShape>(
  kind: Kind,
  about: { readonly commands: readonly string[]; readonly meaning: string },
  fields: Fields,
): JsonDocument<DocumentSchema<Kind, Fields>> {
  return { kind, ...about, schema: z.object({ ...documentHeader(kind), ...fields }) };
}

/** Returns the first fields of a document, for schemas that are a union. */
export function documentHeader<const Kind extends string>(kind: Kind): Header<Kind> {
  return { apiVersion: z.literal("hakube/v1"), kind: z.literal(kind) };
}

/** Removes `apiVersion` from each member of a union. */
type WithoutVersion<Value> = Value extends unknown ? Omit<Value, "apiVersion"> : never;

/** The fields that a command provides to print a document. */
export type DocumentFields<Document extends JsonDocument> = WithoutVersion<
  DeepReadonly<z.infer<Document["schema"]>>
>;

/** A problem in a cluster definition. */
export const problemShape = z.object({
  severity: z.enum(["error", "warning"]).describe("A warning does not stop the command."),
  rule: z.string().describe("Name of the rule, for example `duplicate-address`."),
  line: z.int().describe("Counts from 1."),
  column: z.int().describe("Counts from 1."),
  path: z.string().describe("The place as a JSON Pointer, for example `/masters/0/privateIP`."),
  message: z.string().describe("One sentence."),
  hint: z.string().optional().describe("How to fix the problem."),
});

/** A file that hakube wrote. */
export const writtenFileShape = z.object({
  path: z.string().describe("Path relative to the directory."),
  change: z.enum(["new", "content", "mode"])
    .describe(
      "`new`: the file did not exist. `content`: its content changed. `mode`: only its mode changed.",
    ),
  reason: z.string().describe("For example `new`, `changed`, `renewed: names changed`."),
});
