/** This folder writes the text of a new definition, and changes that of an existing one in the same style. */

import { isDeepStrictEqual } from "node:util";
import { isMap } from "yaml";
import { TextEditor, type ValueStyle } from "../../formats/editor/text_editor.ts";
import { writtenJson, writtenYaml } from "../../formats/editor/written_value.ts";
import { parseYamlSyntax } from "../../formats/yaml_syntax.ts";
import { isObject } from "../../json.ts";
import { type JsonPath, valueAt } from "../json_path.ts";
import { jsoncToYaml } from "../jsonc_to_yaml.ts";
import type { AddonInput } from "../keys/addon_keys.ts";
import { parseDefinition } from "../parse_definition.ts";
import { formatNested } from "./new_definition.ts";

/** A value that replaces another one, or that is a new key or the next entry of a list. */
export interface NewValue {
  readonly path: JsonPath;
  readonly value: string | readonly string[];
}

const definitionStyle: ValueStyle = {
  yaml: blockYaml,
  json: (value, indent, unit) => formatNested(value, indent, unit || "  "),
};

/** Each key, and each item of its list, starts a line. Short values below them stay in that line. */
function blockYaml(value: unknown): string {
  if (!isObject(value)) return jsoncToYaml(formatNested(value, "  "));
  return Object.entries(value).map(([key, inner]) =>
    Array.isArray(inner) && inner.length > 0
      ? `${key}:\n${blockYaml(inner).replaceAll(/^(?=.)/gm, "  ")}`
      : jsoncToYaml(formatNested({ [key]: inner }, ""))
  ).join("");
}

/** An editor for the text of a definition without errors of syntax. */
export function definitionEditor(text: string, format: "json" | "yaml"): TextEditor {
  if (format === "json") return new TextEditor(text, writtenJson(text), definitionStyle);
  const document = parseYamlSyntax(text).documents?.find(({ contents }) => isMap(contents));
  return new TextEditor(text, writtenYaml(text, document?.contents), definitionStyle);
}

/**
 * Sets values in the text of a definition.
 * @returns undefined if anything else would change too, for example through an alias
 */
export function setValues(
  original: string,
  file: string,
  values: readonly NewValue[],
): string | undefined {
  const { format, value: expected } = parseDefinition(original, file);
  let text = original;
  for (const { path, value } of values) {
    const editor = definitionEditor(text, format);
    const edits = editor.set(path, value);
    if (edits.length === 0) return undefined;
    text = editor.apply(edits);
    Object.assign(valueAt(expected, path.slice(0, -1)) as object, { [path.at(-1) ?? ""]: value });
  }
  const result = parseDefinition(text, file);
  return result.problems.length === 0 && isDeepStrictEqual(result.value, expected)
    ? text
    : undefined;
}

/**
 * Adds entries to `addons` in the text of a valid definition.
 * @param position how many of its entries stay before the new ones
 * @returns undefined if its entries are written somewhere else, behind an alias
 */
export function insertAddons(
  text: string,
  file: string,
  entries: readonly AddonInput[],
  position: number,
): string | undefined {
  const { format, value } = parseDefinition(text, file);
  const [editor, path, first] = [definitionEditor(text, format), ["addons"], ["addons", 0]];
  if (valueAt(value, first) !== undefined && !editor.has(first)) return undefined;
  return editor.apply(
    editor.has(path) ? editor.insert(path, entries, position) : editor.set(path, entries),
  );
}
