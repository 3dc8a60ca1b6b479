/**
 * This folder declares the nested keys of a definition. Each declaration has the schema and the text for the reference,
 * so the two cannot differ.
 */

import * as z from "zod";
import type { KnownReleases } from "../known_releases.ts";

/** What hakube knows about a key besides its schema. Texts are Markdown for `docs/reference/`. */
export type KeyNotes<Value = unknown> =
  & {
    readonly meaning: string;
    /** What applies without the key, in words. With `default`, what is tried first. */
    readonly otherwise?: string;
    /** The allowed values, if the schema allows more than hakube supports. */
    readonly allowed?: string;
    /** The key cannot change after the installation. A text limits that to a case. */
    readonly fixed?: true | string;
  }
  & (
    | { readonly default: Value; readonly example?: Value }
    | { readonly default?: undefined; readonly example: Value }
  );

/** Notes that name versions get them from the release catalog, which is in a higher layer. */
type Notes<Value> = KeyNotes<Value> | ((releases: KnownReleases) => KeyNotes<Value>);

/** The schema of a key, with its notes. */
export type Key = z.ZodType & { readonly notes: Notes<unknown> };

/** Declares a key that its object must have. */
export function required<Schema extends z.ZodType, const Given extends Notes<z.input<Schema>>>(
  schema: Schema,
  notes: Given,
): Schema & { readonly notes: Given } {
  return Object.assign(schema.clone(), { notes });
}

/** Declares a key that can be left out. */
export function optional<Schema extends z.ZodType, const Given extends Notes<z.input<Schema>>>(
  schema: Schema,
  notes: Given,
): z.ZodOptional<Schema> & { readonly notes: Given } {
  return Object.assign(schema.optional(), { notes });
}

/** Declares an object. A key without notes does not pass the type check. */
export function object<Shape extends Readonly<Record<string, Key>>>(
  shape: Shape,
): z.ZodObject<Shape, z.core.$strict> {
  return z.strictObject(shape);
}

/** Returns the notes of a key, and undefined for any other schema. */
export function notesOf(schema: z.core.$ZodType, releases: KnownReleases): KeyNotes | undefined {
  if (!("notes" in schema)) return undefined;
  const { notes } = schema as Key;
  return typeof notes === "function" ? notes(releases) : notes;
}

/** Describes what applies if an optional key is left out. */
export function defaultText({ otherwise, default: value }: KeyNotes): string {
  const steps = [otherwise, value === undefined ? undefined : `\`${value}\``];
  return steps.filter((step) => step !== undefined).join(", then ") || "none";
}

type Defaults<Shape extends Readonly<Record<string, Key>>> = {
  readonly [
    Name in keyof Shape as Shape[Name]["notes"] extends { default: unknown } ? Name : never
  ]: NonNullable<z.infer<Shape[Name]>>;
};

/** Returns the constant defaults of an object's keys. */
export function defaultsOf<Shape extends Readonly<Record<string, Key>>>(
  { shape }: { readonly shape: Shape },
): Defaults<Shape> {
  const entries = Object.entries(shape).flatMap(([name, { notes }]) =>
    "default" in notes ? [[name, notes.default]] : []
  );
  return Object.fromEntries(entries);
}
