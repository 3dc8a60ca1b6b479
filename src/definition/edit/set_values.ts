import { isDeepStrictEqual } from "node:util";
import { type JsonPath, valueAt } from "../json_path.ts";
import { jsoncToYaml } from "../jsonc_to_yaml.ts";
import { parseDefinition } from "../parse_definition.ts";
import { parseJsonc } from "../parse_jsonc.ts";
import { parseYaml } from "../parse_yaml.ts";
import { findNode, type TreeNode } from "../syntax_tree.ts";
import { formatNested } from "./new_definition.ts";
import { afterEntry, afterLine, applyEdit, columnOf, type Edit, indent } from "./text_edit.ts";

/** A value that replaces another one, or that is a new key or the next entry of a list. */
export interface NewValue {
  readonly path: JsonPath;
  readonly value: string | readonly string[];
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
    const { root } = (format === "json" ? parseJsonc : parseYaml)(text);
    const [parentPath, key] = [path.slice(0, -1), path.at(-1) ?? ""];
    const [parent, old] = [findNode(root, parentPath), findNode(root, path)];
    if (parent === undefined) return undefined;
    const edit = old
      ? replace(text, old, value)
      : append(text, parent, key, value, format === "json");
    text = applyEdit(text, edit);
    Object.assign(valueAt(expected, parentPath) as object, { [key]: value });
  }
  const result = parseDefinition(text, file);
  return result.problems.length === 0 && isDeepStrictEqual(result.value, expected)
    ? text
    : undefined;
}

function replace(text: string, { offset, length }: TreeNode, value: NewValue["value"]): Edit {
  const old = text.slice(offset, offset + length).trimEnd();
  const json = formatNested(value, "").replaceAll(/\n */g, " ");
  // An empty value stands after the spaces that lead to a comment.
  if (old === "") return [text.slice(0, offset).trimEnd().length, 0, ` ${json}`];
  if (typeof value !== "string" || /^"|^null$/.test(old)) return [offset, old.length, json];
  return [offset, old.length, old.startsWith("'") ? `'${value}'` : jsoncToYaml(json).trimEnd()];
}

function append(
  text: string,
  parent: TreeNode,
  key: string | number,
  value: NewValue["value"],
  isJson: boolean,
): Edit {
  const last = parent.children?.at(-1);
  const end = last && endOf(text, last);
  if (end !== undefined && last && !/[[{]/.test(text.charAt(parent.offset))) {
    const lines = jsoncToYaml(
      JSON.stringify(typeof key === "number" ? [value] : { [key]: value }, null, 1),
    );
    return afterLine(
      text,
      end,
      indent(lines, columnOf(text, (typeof key === "number" ? parent : last).offset)),
    );
  }
  const [, spaces] = /\n([ \t]*)$/.exec(text.slice(parent.offset, last?.offset ?? 0)) ?? [];
  const name = typeof key === "number" ? "" : `${isJson ? JSON.stringify(key) : key}: `;
  const entry = name + formatNested(value, spaces ?? "");
  const inLine = entry.replaceAll(/\n */g, " ");
  if (end === undefined) return [parent.offset + 1, 0, inLine];
  return spaces !== undefined && afterEntry(text, end, `\n${spaces}${entry}`) ||
    [end, 0, `, ${inLine}`];
}

/** Where the text of a value ends. For the parser, a block also has the comments after it. */
function endOf(text: string, node: TreeNode): number {
  const [alias] = /^\*[^\s,\]}]+/.exec(text.slice(node.offset)) ?? [];
  if (alias !== undefined) return node.offset + alias.length;
  const last = /[[{]/.test(text.charAt(node.offset)) ? undefined : node.children?.at(-1);
  return last && last.offset >= node.offset ? endOf(text, last) : node.offset + node.length;
}
