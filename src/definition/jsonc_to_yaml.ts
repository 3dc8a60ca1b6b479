import { createScanner } from "jsonc-parser";
import { visit } from "yaml";
import { blockComment, endOfFile, lineComment } from "../formats/jsonc_tokens.ts";
import { parseYamlSyntax } from "../formats/yaml_syntax.ts";

/** Longer lists and objects get one line per entry. */
const maxLineLength = 90;

/** Converts valid JSON with comments to YAML. Comments stay, and so do lists and objects on one line. */
export function jsoncToYaml(text: string): string {
  // JSON is YAML, apart from its comments.
  const json = hashComments(text);
  const [document] = parseYamlSyntax(json).documents ?? [];
  if (document === undefined) throw new Error("the JSON is empty or too large");
  // Text that YAML 1.1 would read as another type keeps its quotes.
  document.setSchema("1.2", { compat: "yaml-1.1" });
  visit(document, {
    Collection(_key, node) {
      const [start, end] = node.range ?? [0, 0];
      const isLine = end - start <= maxLineLength && !json.slice(start, end).includes("\n");
      node.flow = isLine && node !== document.contents;
    },
    Scalar(_key, node) {
      // The package quotes where YAML needs it, but breaks some strings of several lines without quotes.
      if (String(node.value).includes("\n")) node.type = "QUOTE_DOUBLE";
      else delete node.type;
    },
  });
  // A comment about the whole definition is followed by an empty line.
  if (document.contents !== null) {
    document.commentBefore = document.contents.commentBefore ?? null;
    document.contents.commentBefore = null;
  }
  return document.toString({ lineWidth: 0, doubleQuotedMinMultiLineLength: Infinity });
}

/** Replaces the comments of JSON with those of YAML. */
function hashComments(text: string): string {
  const scanner = createScanner(text, false);
  const parts: string[] = [];
  for (let token: number = scanner.scan(); token !== endOfFile; token = scanner.scan()) {
    const start = scanner.getTokenOffset();
    const word = text.slice(start, start + scanner.getTokenLength());
    if (token === lineComment) parts.push(`#${word.slice(2)}`);
    else if (token === blockComment) parts.push(hashLines(word.slice(2, -2)));
    else parts.push(word);
  }
  return parts.join("");
}

function hashLines(comment: string): string {
  const lines = comment.split("\n").map((line) => line.replace(/^\s*\*?\s*/, "").trimEnd());
  return lines.filter((line) => line !== "").map((line) => `# ${line}\n`).join("");
}
