import type { DefinitionDeps } from "../../definition/definition_deps.ts";
import { type JsonPath, valueAt } from "../../definition/json_path.ts";
import type { TextEdit, TextEditor } from "../../formats/editor/text_editor.ts";
import { quote } from "../../text.ts";

/** The input of the migration rules. */
export interface OldDefinition {
  readonly editor: TextEditor;
  /** As it is written, with every null. */
  readonly value: unknown;
  readonly deps: Pick<DefinitionDeps, "releases" | "bundledHooks">;
}

/** An outdated part of the definition. Without edits, it is only reported. */
export interface MigrationFinding {
  readonly path: JsonPath;
  /** What was changed. */
  readonly what: string;
  readonly why: string;
  readonly edits: readonly TextEdit[];
}

/** Finds one kind of outdated setting. */
export type MigrationRule = (old: OldDefinition) => readonly MigrationFinding[];

/** Returns the string at a path, or undefined if there is none. */
export function textAt(old: OldDefinition, path: JsonPath): string | undefined {
  const value = valueAt(old.value, path);
  return typeof value === "string" ? value : undefined;
}

/** Replaces the string at a path. */
export function changed(
  old: OldDefinition,
  path: JsonPath,
  text: string,
  why: string,
): MigrationFinding {
  const what = `changed from ${quote(textAt(old, path))} to ${quote(text)}`;
  return { path, what, why, edits: old.editor.set(path, text) };
}

/** Removes the key at a path. */
export function removed(old: OldDefinition, path: JsonPath, why: string): MigrationFinding {
  return { path, what: "removed", why, edits: old.editor.remove(path) };
}
