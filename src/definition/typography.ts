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
  const errors = new Map<string, SyntaxError>();
  let straight = "";
  for (const offset of findJsonTypography(text)) {
    const character = text.charAt(offset);
    straight += text.slice(straight.length, offset) + (isSpace(character) ? " " : '"');
    const error = typographyError(character, offset);
    if (!errors.has(error.message)) errors.set(error.message, error);
  }
  return { text: straight + text.slice(straight.length), errors: [...errors.values()] };
}

/** Finds the offsets of the characters to replace, in rising order. Outside of strings, they are in unknown tokens. */
function* findJsonTypography(text: string): Generator<number> {
  // Keeping the next match avoids a new search of the whole text for each token.
  let next = indexFrom(typographic, text, 0);
  const scanner = createScanner(text, true);
  while (next !== Infinity) {
    const token: number = scanner.scan();
    if (token === endOfFile) return;
    if (token !== unknownToken) continue;
    const start = scanner.getTokenOffset();
    const end = start + scanner.getTokenLength();
    if (next < start) next = indexFrom(typographic, text, start);
    while (next < end) {
      yield next;
      const closing = findClosingQuote(text, next);
      if (closing !== undefined) yield closing;
      const rest = (closing ?? next) + 1;
      // The text between the quotes is not scanned: "//" in a URL would start a comment.
      if (rest > end) scanner.setPosition(rest);
      next = indexFrom(typographic, text, rest);
    }
  }
}

/** If there is a quote at this offset, finds the next one in the same line. */
function findClosingQuote(text: string, offset: number): number | undefined {
  if (isSpace(text.charAt(offset))) return undefined;
  const found = indexFrom(quoteOrLineEnd, text, offset + 1);
  return found === Infinity || text[found] === "\n" ? undefined : found;
}

function isSpace(character: string): boolean {
  return /\s/.test(character);
}

/** Returns the offset of the first match, or Infinity. @param pattern with the flag g */
function indexFrom(pattern: RegExp, text: string, offset: number): number {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.index ?? Infinity;
}

/** Finds the first no-break space or curly quote that changes the meaning of YAML. */
export function findYamlTypography(text: string): SyntaxError | undefined {
  const beforeKeyOrItem = / *(?:- +)*/.source;
  const beforeValue = /[^#'":\n]+: */.source;
  const match = new RegExp(`^(?:${beforeKeyOrItem}|${beforeValue})(${typographic.source})`, "m")
    .exec(text);
  if (match === null) return undefined;
  return typographyError(match[1] ?? "", match.index + match[0].length - 1);
}

function typographyError(character: string, offset: number): SyntaxError {
  const [message, hint] = isSpace(character)
    ? ["this is a no-break space", "replace all of them with normal spaces"]
    : ["this is a curly quote", 'replace all of them with straight quotes (")'];
  return { rule: "syntax", offset, message, hint };
}
