import { isMap, isNode, isScalar, isSeq, type YAMLSeq } from "yaml";
import { jsoncToYaml } from "../jsonc_to_yaml.ts";
import type { AddonInput } from "../keys/addon_keys.ts";
import { formatNested } from "./new_definition.ts";
import { parseJsonSyntax } from "../../formats/read_json.ts";
import { parseYamlSyntax } from "../../formats/yaml_syntax.ts";
import { readYaml } from "../../formats/read_yaml.ts";
import { valueAt } from "../json_path.ts";
import { afterEntry, afterLine, applyEdit, columnOf, type Edit, indent } from "./text_edit.ts";

/**
 * Adds entries to `addons`. The rest of the text stays as it is.
 * @param text of a valid definition
 * @param position how many of its entries stay before the new ones
 * @returns undefined if its entries are written somewhere else, behind an alias
 */
export function insertAddons(
  text: string,
  format: "json" | "yaml",
  entries: readonly AddonInput[],
  position: number,
): string | undefined {
  const edit = (format === "json" ? jsonEdit : yamlEdit)(text, entries, position);
  if (edit === undefined) return undefined;
  const [offset, length, content] = edit;
  const usesTabs = format === "json" && text.includes("\n\t");
  return applyEdit(text, [
    offset,
    length,
    usesTabs ? content.replaceAll(/(?<=\n(?: {2})*) {2}/g, "\t") : content,
  ]);
}

function jsonEdit(text: string, entries: readonly AddonInput[], position: number): Edit {
  // The parser would take a byte order mark for an error.
  const properties = parseJsonSyntax(text.replace(/^\ufeff/, " ")).root?.children ?? [];
  const list = properties.find(({ children }) => children?.[0]?.value === "addons")?.children?.[1];
  const whole = formatNested(entries, "  ");
  const endOf = ({ offset = 0, length = 0 } = {}): number => offset + length;
  if (list === undefined) return [endOf(properties.at(-1)), 0, `,\n  "addons": ${whole}`];
  if (list.type !== "array") return [list.offset, list.length, whole];
  return inBrackets(text, list.offset, list.children?.map(endOf) ?? [], entries, position);
}

/** @param ends of the entries that the list has */
function inBrackets(
  text: string,
  start: number,
  ends: readonly number[],
  entries: readonly AddonInput[],
  position: number,
): Edit {
  const items = entries.map((entry) => `\n    ${formatNested(entry, "    ")}`).join(",");
  const previous = ends[position - 1];
  if (previous !== undefined) {
    return afterEntry(text, previous, items) ?? [previous, 0, `,${items}`];
  }
  return [start + 1, 0, ends.length > 0 ? `${items},` : items];
}

function yamlEdit(
  text: string,
  entries: readonly AddonInput[],
  position: number,
): Edit | undefined {
  const root = parseYamlSyntax(text).documents?.find(({ contents }) => isMap(contents))?.contents;
  if (!isMap(root)) return undefined;
  const pair = root.items.find(({ key }) => isScalar(key) && key.value === "addons");
  const [block, list] = [jsoncToYaml(formatNested(entries, "  ")), pair?.value];
  const [start, end] = list?.range ?? root.range;
  if (isSeq(list) && list.items.length > 0) {
    if (list.flow) return inBrackets(text, start, endsOf(list), entries, position);
    const previous = endsOf(list)[position - 1] ?? pair?.key.range[1] ?? 0;
    return afterLine(text, previous, indent(block, columnOf(text, start)));
  }
  // The list comes from an alias or a merge key.
  if (valueAt(readYaml(text).documents?.[0], ["addons", 0]) !== undefined) return undefined;
  if (root.flow) {
    const whole = JSON.stringify(entries);
    return pair ? [start, end - start, whole] : [start + 1, 0, ` addons: ${whole},`];
  }
  const column = columnOf(text, root.range[0]);
  if (!pair) return afterLine(text, end, indent(`addons:\n${indent(block, 2)}`, column));
  // The value is empty, and goes. A comment after it stays.
  const [offset, , lines] = afterLine(text, end, indent(block, column + 2));
  const from = text.slice(0, start).trimEnd().length;
  return [from, offset - from, text.slice(start === end ? from : end, offset) + lines];
}

function endsOf({ items }: YAMLSeq): number[] {
  return items.map((item) => isNode(item) ? item.range?.[1] ?? 0 : 0);
}
