import { type Document, type ErrorCode, isScalar, Lexer, parseAllDocuments } from "yaml";
import { convertYaml } from "./convert_yaml.ts";
import { maxDepth, maxTokens } from "./limits.ts";
import { type SyntaxTree, tooDeep, tooManyTokens } from "./syntax_tree.ts";
import { findYamlTypography } from "./typography.ts";

/** Messages for common errors, because those of the parser use the terms of the YAML specification. */
const parserMessages: Partial<Readonly<Record<ErrorCode, string>>> = {
  BAD_INDENT: "wrong indentation, or a missing closing bracket",
  BAD_SCALAR_START: "text that starts with this character must be in quotes",
  BLOCK_AS_IMPLICIT_KEY: 'unexpected ":" (check the indentation, or put the text in quotes)',
  BLOCK_IN_FLOW: "inside brackets, lists and objects need brackets too",
  MISSING_CHAR: 'missing closing quote, closing bracket, or ":" after a key',
  MULTILINE_IMPLICIT_KEY: 'expected "key: value", with a space after the colon',
  TAB_AS_INDENT: "indent with spaces, not tabs",
  TAG_RESOLVE_FAILED: "this YAML tag is not supported",
  UNEXPECTED_TOKEN: "unexpected text (check the indentation and the quotes)",
};

const severalDocuments = "the file contains more than one YAML document";

/** Parses YAML 1.2, and the merge keys of YAML 1.1, into the same syntax tree as JSON. */
export function parseYaml(original: string): SyntaxTree {
  // YAML allows CR as a line end, but the parser does not.
  const text = original.replaceAll(/\r(?!\n)/g, "\n");
  const rejected = checkSize(text);
  if (rejected !== undefined) return rejected;
  const typography = findYamlTypography(text);
  if (typography !== undefined) return { root: undefined, errors: [typography] };
  const [document, second] = parseAllDocuments(text, {
    schema: "core",
    resolveKnownTags: false,
    // readTree() reports them.
    uniqueKeys: false,
    prettyErrors: false,
  }).filter((document) => !isEmpty(document));
  // Later errors are often only a result of the first one, and so is the tree.
  const [error] = [...document?.errors ?? [], ...document?.warnings ?? []];
  if (error?.code === "RESOURCE_EXHAUSTION") return tooDeep(error.pos[0]);
  if (error !== undefined) {
    const { code, message, pos: [offset] } = error;
    const known = parserMessages[code] ?? message.charAt(0).toLowerCase() + message.slice(1);
    return failed(offset, known, lineHint(text, offset));
  }
  if (second !== undefined) return failed(second.range[0], severalDocuments);
  return document?.contents ? convertYaml(document.contents) : failed(0, "the definition is empty");
}

/** For example what follows a final `---`. */
function isEmpty({ contents, errors, warnings }: Document.Parsed): boolean {
  return errors.length + warnings.length === 0 &&
    (contents === null || (isScalar(contents) && contents.source === ""));
}

/** Finds the usual causes in the line of an error. */
function lineHint(text: string, offset: number): string | undefined {
  const start = text.lastIndexOf("\n", offset - 1) + 1;
  const [line = ""] = text.slice(start, start + 300).split("\n");
  const [, marker] = /^\s*([–—−•])/.exec(line) ?? [];
  if (marker !== undefined) return `replace "${marker}" with a hyphen: "-"`;
  const [, key] = /^\s*([A-Za-z]{5,}):[^\s/]/.exec(line) ?? [];
  if (key !== undefined) return `add a space after "${key}:"`;
  // Without quotes, `[fd00::9]:6443` starts a list, and `fd00::` is a key.
  const [address] = /(?<=[\s,[])(?:\[[\da-f]*:[\da-f:]+\]:\d+|[\da-f:]+::(?=\s|$))/i.exec(line) ??
    [];
  return address && `put the address in quotes: "${address}"`;
}

function failed(offset: number, message: string, hint?: string): SyntaxTree {
  return { root: undefined, errors: [{ rule: "syntax", offset, message, hint }] };
}

/** Document, flow error and scalar. */
const lexerMarks = ["\x02", "\x18", "\x1f"];

/** Rejects texts that would exhaust the memory of the parser, or keep it busy for long. */
function checkSize(text: string): SyntaxTree | undefined {
  let offset = 0;
  let tokens = 0;
  let brackets = 0;
  let documents = 0;
  /** A line such as `- - - a` has a list in a list in a list. */
  let dashes = 0;
  for (const token of new Lexer().lex(text)) {
    if (token === "[" || token === "{") brackets++;
    else if (token === "]" || token === "}") brackets--;
    else if (token === "-" || token === "?") dashes++;
    else if (token.endsWith("\n")) dashes = 0;
    if (brackets + dashes > maxDepth) return tooDeep(offset);
    if (++tokens > maxTokens) return tooManyTokens(offset);
    // Even empty documents take time.
    if ((token === "---" || token === "...") && ++documents > 100) {
      return failed(offset, severalDocuments);
    }
    // The lexer adds marks, which are not in the text.
    if (!lexerMarks.includes(token)) offset += token.length;
  }
  return undefined;
}
