/**
 * This folder turns the text of a cluster definition into a `ClusterDefinition` with all defaults. If the text has
 * errors, it returns all of them, each with its line and column.
 */

import type { Problem } from "../errors.ts";
import { hasYamlName } from "./file_format.ts";
import {
  type DefinitionText,
  limitProblems,
  maxProblems,
  type Position,
  withSource,
} from "./finding.ts";
import { fromPointer } from "./json_path.ts";
import { isLargerThan, maxFileSize } from "./limits.ts";
import { isJson, parseJsonc } from "./parse_jsonc.ts";
import { parseYaml } from "./parse_yaml.ts";
import { findNode, findOffset, readTree, type SyntaxTree, tooLarge } from "./syntax_tree.ts";
import { tidyDefinition } from "./tidy_definition.ts";

/** The value of a definition's text, and the problems found while parsing. */
export interface ParsedDefinition extends DefinitionText {
  /** Everything that could be parsed; undefined if nothing could. */
  readonly value: unknown;
  /** At most 101. The last one then says how many more there are. */
  readonly problems: readonly Problem[];
}

/**
 * Parses JSON (with comments and trailing commas) or YAML. Never throws.
 * @param file name of the source, for messages and hints
 */
export function parseDefinition(
  text: string,
  file: string,
  format: "json" | "yaml" = formatOf(text, file),
): ParsedDefinition {
  const { root, errors } = checkBytes(text) ?? (format === "yaml" ? parseYaml : parseJson)(text);
  const positionAt = positionLookup(text);
  const syntax = errors.slice(0, maxProblems).map(({ rule, offset, message, hint }): Problem => ({
    severity: "error",
    rule,
    ...positionAt(offset),
    path: "",
    message,
    ...(hint === undefined ? {} : { hint: withSource(hint, file) }),
  }));
  const { value, problems, omitted } = readTree(root, positionAt);
  return {
    file,
    format,
    value: tidyDefinition(value),
    problems: limitProblems([...syntax, ...problems], errors.length - syntax.length + omitted),
    locate: (pointer, at = "value") => positionAt(findOffset(root, fromPointer(pointer), at)),
    typedAt(path) {
      const node = findNode(root, path);
      if (node === undefined) return undefined;
      const { source, offset, length, type, hasAnchor = false } = node;
      return { text: type === "number" ? text.slice(offset, offset + length) : source, hasAnchor };
    },
  };
}

/** Reports YAML as one problem, and not each of its keys. JSON5 is often valid YAML too. */
function parseJson(text: string): SyntaxTree {
  const tree = parseJsonc(text);
  const [first] = tree.errors;
  const hasComments = /(?:^|\s)\/[/*]/.test(text);
  // One word without quotes causes two errors.
  const isTypo = tree.errors.length < (isJson(text) ? 3 : 2);
  if (first?.rule !== "syntax" || isTypo || hasComments) return tree;
  const yaml = parseYaml(text);
  if (yaml.root?.type !== "object" || yaml.errors.length > 0) return tree;
  const message = "this is valid YAML, but JSON needs double quotes around keys and strings";
  const hint = "give the file a name that ends with .yaml";
  return { root: undefined, errors: [{ ...first, message, hint }] };
}

function checkBytes(text: string): SyntaxTree | undefined {
  // In UTF-16 without a byte order mark, every other byte is zero.
  const zero = text.indexOf("\0");
  if (zero >= 0) {
    const message = "this is not a text file in UTF-8";
    const hint = "save it as UTF-8 in your editor";
    return { root: undefined, errors: [{ rule: "encoding", offset: zero, message, hint }] };
  }
  const fence = /^\ufeff?\s*(?=```)/.exec(text);
  if (fence !== null) {
    const [message, hint] = ["this line is Markdown", "remove both lines with ```"];
    return {
      root: undefined,
      errors: [{ rule: "syntax", offset: fence[0].length, message, hint }],
    };
  }
  return isLargerThan(text, maxFileSize) ? { root: undefined, errors: [tooLarge] } : undefined;
}

/** Decides by the name of the file. Standard input and other names are JSON if they start like it. */
function formatOf(text: string, file: string): "json" | "yaml" {
  if (hasYamlName(file)) return "yaml";
  return /\.jsonc?$/i.test(file) || text.trim() === "" || isJson(text) ? "json" : "yaml";
}

/**
 * Returns a function that converts an offset to line and column. Both start at 1; columns count UTF-16 units, as in
 * editors. Lines end with LF, CR LF or CR.
 */
export function positionLookup(text: string): (offset: number) => Position {
  const starts = [0];
  for (const end of text.matchAll(/\r\n|\n|\r/g)) starts.push(end.index + end[0].length);
  return (offset) => {
    let low = 0;
    let high = starts.length - 1;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((starts[middle] ?? 0) <= offset) low = middle;
      else high = middle - 1;
    }
    return { line: low + 1, column: offset - (starts[low] ?? 0) + 1 };
  };
}
