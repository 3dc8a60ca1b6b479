import { createScanner } from "jsonc-parser";
import { endOfFile, unknownToken } from "../formats/jsonc_tokens.ts";
import type { SyntaxError } from "./syntax_tree.ts";

/** What word processors, chats and web pages put in place of spaces and quotes. */
const typographic = /[\u00a0\u2007\u202f\u2018-\u201f]/g;

const quoteOrLineEnd = /["\n\u2018-\u201f]/g;

/**
 * Replaces no-break spaces and curly quotes outside strings, so that the rest of the definition can be parsed. All other
 * text keeps its position.
 * @returns the text, and one error for each kind
 */
export function straightenJson(text: string): { text: string; errors: SyntaxError[] } {
  let next = indexFrom(typographic, text, 0);
  if (next === Infinity) return { text, errors: [] };
  const errors = new Map<string, SyntaxError>();
  const parts: string[] = [];
  let copied = 0;
  const replace = (offset: number, character: string) => {
    parts.push(text.slice(copied, offset), character);
    copied = offset + 1;
  };
  const scanner = createScanner(text, true);
  for (let token: number = scanner.scan(); token !== endOfFile; token = scanner.scan()) {
    if (token !== unknownToken) continue;
    const start = scanner.getTokenOffset();
    const end = start + scanner.getTokenLength();
    if (next < start) next = indexFrom(typographic, text, start);
    while (next < end) {
      const character = text.charAt(next);
      const error = typographyError(character, next);
      if (!errors.has(error.message)) errors.set(error.message, error);
      const isSpace = /\s/.test(character);
      replace(next, isSpace ? " " : '"');
      const close = isSpace ? Infinity : indexFrom(quoteOrLineEnd, text, copied);
      if (close < Infinity && text[close] !== "\n") replace(close, '"');
      next = indexFrom(typographic, text, copied);
    }
    // The text between the quotes is not scanned: "//" in a URL would start a comment.
    if (copied > end) scanner.setPosition(copied);
  }
  return { text: parts.join("") + text.slice(copied), errors: [...errors.values()] };
}

/** Returns the offset of the first match, or Infinity. @param pattern with the flag g */
function indexFrom(pattern: RegExp, text: string, offset: number): number {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.index ?? Infinity;
}

/** Finds the first no-break space or curly quote that changes the meaning of YAML. */
export function findYamlTypography(text: string): SyntaxError | undefined {
  const match = /^(?: *(?:- +)*|[^#'":\n]+: *)([\u00a0\u2007\u202f\u2018-\u201f])/m
    .exec(text);
  if (match === null) return undefined;
  return typographyError(match[1] ?? "", match.index + match[0].length - 1);
}

function typographyError(character: string, offset: number): SyntaxError {
  const [message, hint] = /\s/.test(character)
    ? ["this is a no-break space", "replace all of them with normal spaces"]
    : ["this is a curly quote", 'replace all of them with straight quotes (")'];
  return { rule: "syntax", offset, message, hint };
}
