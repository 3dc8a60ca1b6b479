import { findNodeAtLocation, type Node } from "jsonc-parser";
import type { DefinitionDeps } from "../../definition/definition_deps.ts";
import type { JsonPath } from "../../definition/json_path.ts";
import type { TextEdit, TextEditor } from "../../formats/editor/text_editor.ts";

/** The input of the migration rules. */
export interface OldDefinition {
  readonly editor: TextEditor;
  readonly root: Node;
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

/** Returns the value at a path, or undefined if there is none. */
export function nodeAt({ root }: OldDefinition, path: JsonPath): Node | undefined {
  return findNodeAtLocation(root, [...path]);
}

/** Returns the string at a path, or undefined if there is none. */
export function textAt(old: OldDefinition, path: JsonPath): string | undefined {
  const value: unknown = nodeAt(old, path)?.value;
  return typeof value === "string" ? value : undefined;
}

/** Returns the paths of all nodes, masters first. */
export function nodePaths(old: OldDefinition): JsonPath[] {
  return ["masters", "workers"].flatMap((role) => {
    const list = nodeAt(old, [role]);
    return list?.type === "array" ? (list.children ?? []).map((_, index) => [role, index]) : [];
  });
}
