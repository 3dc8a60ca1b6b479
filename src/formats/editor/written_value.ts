import type { Node } from "jsonc-parser";
import { isMap, isScalar, isSeq, type ParsedNode } from "yaml";
import { parseJsonSyntax } from "../read_json.ts";

/** Where a value stands in a text of YAML or JSON. An alias is not followed, so it has no entries. */
export interface WrittenValue {
  readonly start: number;
  /** Before any comment or line end that follows it. */
  readonly end: number;
  /** A `block` is a list or an object that YAML writes by indentation. */
  readonly kind: "block" | "brackets" | "string" | "other";
  readonly entries: readonly WrittenEntry[];
}

/** An item of a list, or a key with its value. */
export interface WrittenEntry {
  readonly key?: { readonly name: unknown; readonly end: number };
  readonly start: number;
  readonly value: WrittenValue;
}

/** The root of valid JSON with comments. */
export function writtenJson(text: string): WrittenValue {
  // The parser would take a byte order mark for an error.
  const { root } = parseJsonSyntax(text.replace(/^\ufeff/, " "));
  return root === undefined ? emptyAt(text.length) : fromJson(root);
}

function fromJson({ type, offset, length, children }: Node): WrittenValue {
  const entries = (children ?? []).map((child): WrittenEntry => {
    const [key, value] = child.type === "property" ? child.children ?? [] : [];
    return {
      ...key && { key: { name: key.value, end: key.offset + key.length } },
      start: child.offset,
      value: fromJson(value ?? child),
    };
  });
  const kind = children ? "brackets" : type === "string" ? type : "other";
  return { start: offset, end: offset + length, kind, entries };
}

/** A value that was parsed from this YAML. @param node missing if the text has only comments */
export function writtenYaml(text: string, node: ParsedNode | null | undefined): WrittenValue {
  if (!node) return emptyAt(text.length);
  const [start, end] = node.range;
  if (!isMap(node) && !isSeq(node)) {
    // The range of a text of several lines includes its last line end.
    const length = text.slice(start, end).replace(/\r?\n$|\r$/, "").length;
    const kind = isScalar(node) && typeof node.value === "string" ? "string" : "other";
    return { start, end: start + length, kind, entries: [] };
  }
  const entries = isSeq(node)
    ? node.items.map((item) => ({ start: item.range[0], value: entryValue(text, item) }))
    : node.items.map(({ key, value }) => ({
      key: { name: isScalar(key) ? key.value : undefined, end: key.range[1] },
      start: key.range[0],
      value: value ? entryValue(text, value) : emptyAt(key.range[1]),
    }));
  if (node.flow) return { start, end, kind: "brackets", entries };
  // For the parser, a block also has the comments after it.
  return { start, end: entries.at(-1)?.value.end ?? end, kind: "block", entries };
}

/** For the parser, an empty value stands after the spaces that lead to a comment. */
function entryValue(text: string, node: ParsedNode): WrittenValue {
  const [start, end] = node.range;
  return start === end ? emptyAt(text.slice(0, end).trimEnd().length) : writtenYaml(text, node);
}

function emptyAt(offset: number): WrittenValue {
  return { start: offset, end: offset, kind: "other", entries: [] };
}
