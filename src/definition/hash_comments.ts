import { createScanner } from "jsonc-parser";
import { endOfFile, unknownToken } from "../formats/jsonc_tokens.ts";

/** Turns comments that start with `#`, as in YAML, into `//` comments. */
export function hashCommentsToJsonc(text: string): { text: string; count: number } {
  const comments = hashComments(text);
  const replaced = replaceComments(text, comments, (comment) => `//${comment.slice(1)}`);
  return { text: replaced, count: comments.length };
}

/**
 * Blanks out comments that start with `#`, so that all other text keeps its position.
 * @returns the text and the offset of the first such comment, if there is one
 */
export function blankHashComments(text: string): { text: string; first: number | undefined } {
  const comments = hashComments(text);
  const blanked = replaceComments(text, comments, (comment) => " ".repeat(comment.length));
  return { text: blanked, first: comments[0]?.start };
}

interface Comment {
  readonly start: number;
  /** The end of the line. */
  readonly end: number;
}

function hashComments(text: string): Comment[] {
  if (!text.includes("#")) return [];
  const comments: Comment[] = [];
  const scanner = createScanner(text, true);
  for (;;) {
    const token: number = scanner.scan();
    if (token === endOfFile) return comments;
    const hash = token === unknownToken ? scanner.getTokenValue().indexOf("#") : -1;
    if (hash < 0) continue;
    const start = scanner.getTokenOffset() + hash;
    const lineEnd = text.indexOf("\n", start);
    const end = lineEnd < 0 ? text.length : lineEnd;
    comments.push({ start, end });
    scanner.setPosition(end);
  }
}

function replaceComments(
  text: string,
  comments: readonly Comment[],
  replace: (comment: string) => string,
): string {
  let position = 0;
  const parts = comments.flatMap(({ start, end }) => {
    const before = text.slice(position, start);
    position = end;
    return [before, replace(text.slice(start, end))];
  });
  return parts.join("") + text.slice(position);
}
