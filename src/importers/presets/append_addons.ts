import { parseTree } from "jsonc-parser";
import { isMap, isSeq, parseDocument } from "yaml";
import { jsoncToYaml } from "../../definition/jsonc_to_yaml.ts";
import type { AddonInput } from "../../definition/keys/addon_keys.ts";
import { formatNested } from "../draft.ts";

/**
 * Adds entries to the end of `addons`. The rest of the text stays as it is.
 * @param text of a valid definition
 */
export function appendAddons(
  text: string,
  format: "json" | "yaml",
  entries: readonly AddonInput[],
): string {
  const [offset, length, content] = (format === "json" ? jsonEdit : yamlEdit)(text, entries);
  const lines = text.includes("\r\n") ? content.replaceAll(/\r?\n/g, "\r\n") : content;
  return text.slice(0, offset) + lines + text.slice(offset + length);
}

type Edit = readonly [offset: number, length: number, content: string];

function jsonEdit(text: string, entries: readonly AddonInput[]): Edit {
  // The parser would take a byte order mark for an error.
  const properties = parseTree(text.replace(/^\ufeff/, " "))?.children ?? [];
  const list = properties.find(({ children }) => children?.[0]?.value === "addons")?.children?.[1];
  const whole = formatNested(entries, "  ");
  const last = list === undefined ? properties.at(-1) : list.children?.at(-1);
  const end = (last?.offset ?? 0) + (last?.length ?? 0);
  if (list === undefined) return [end, 0, `,\n  "addons": ${whole}`];
  const items = entries.map((entry) => `\n    ${formatNested(entry, "    ")}`).join(",");
  if (last !== undefined) return [end, 0, `,${items}`];
  return list.type === "array" ? [list.offset + 1, 0, items] : [list.offset, list.length, whole];
}

function yamlEdit(text: string, entries: readonly AddonInput[]): Edit {
  const document = parseDocument(text);
  const [root, list] = [document.contents, document.get("addons", true)];
  const block = jsoncToYaml(formatNested(entries, "  "));
  if (isSeq(list) && !list.flow && list.range) {
    return afterBlock(text, list.range, block);
  }
  if (list === undefined && isMap(root) && !root.flow) {
    return afterBlock(text, root.range, `addons:\n${indent(block, 2)}`);
  }
  // An empty key, or brackets. The library keeps the comments, but not all of the layout.
  const added = parseDocument(block).contents;
  if (isSeq(added) && isSeq(list)) {
    list.items.push(...added.items);
    list.flow = false;
  } else document.set("addons", added);
  return [0, text.length, document.toString({ lineWidth: 0 })];
}

/** Adds lines after a list or an object, with its indentation. */
function afterBlock(text: string, [start = 0, end = 0]: readonly number[], lines: string): Edit {
  const column = text.slice(text.lastIndexOf("\n", start) + 1, start).replace("\ufeff", "").length;
  const offset = text.slice(0, end).replace(/(?<=\n)[ \t]+$/, "").length;
  return [offset, 0, (text[offset - 1] === "\n" ? "" : "\n") + indent(lines, column)];
}

function indent(lines: string, columns: number): string {
  return lines.replaceAll(/^(?=.)/gm, " ".repeat(columns));
}
