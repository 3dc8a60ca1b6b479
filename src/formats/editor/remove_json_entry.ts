import { createScanner } from "jsonc-parser";
import { blockComment, comma, lineComment } from "../jsonc_tokens.ts";
import type { WrittenEntry, WrittenValue } from "./written_value.ts";

type Range = readonly [start: number, end: number];

/** Finds the text of an entry, with one comma, and with the comments directly above it and after it in its line. */
export function deletionsOfJsonEntry(
  text: string,
  parent: WrittenValue,
  entry: WrittenEntry,
): Range[] {
  const previous = parent.entries[parent.entries.indexOf(entry) - 1]?.value;
  const comma = commaAfter(text, entry.value.end);
  const end = comma === undefined ? entry.value.end : comma + 1;
  const own: Range = isAloneOnLines(text, entry.start, end)
    ? [
      withCommentsAbove(text, previous?.end ?? parent.start + 1, entry.start),
      restOfLine(text, end),
    ]
    : withinLine(text, entry.start, end, comma === undefined);
  // For the last entry, remove the comma before it, so that no trailing comma remains.
  const before = comma === undefined && previous ? commaAfter(text, previous.end) : undefined;
  return before === undefined ? [own] : [own, [before, before + 1]];
}

/** Adds the spaces before an entry if it is the last one, else those after it. */
function withinLine(text: string, offset: number, end: number, isLast: boolean): Range {
  const spaces = (pattern: RegExp, line: string): number => pattern.exec(line)?.[0].length ?? 0;
  const endsLine = restOfLine(text, end) > end;
  return isLast || endsLine
    ? [offset - spaces(/[ \t]*$/, text.slice(lineStart(text, offset), offset)), end]
    : [offset, end + spaces(/^[ \t]*/, text.slice(end))];
}

function isAloneOnLines(text: string, offset: number, end: number): boolean {
  return text.slice(lineStart(text, offset), offset).trim() === "" && restOfLine(text, end) > end;
}

/** Returns the start of the next line if only a comment comes before it, else `offset`. */
function restOfLine(text: string, offset: number): number {
  const rest = /[ \t]*(?:\/\/[^\n]*)?\r?\n/y;
  rest.lastIndex = offset;
  return rest.test(text) ? rest.lastIndex : offset;
}

function lineStart(text: string, offset: number): number {
  return text.lastIndexOf("\n", offset - 1) + 1;
}

/** Returns the offset of the next comma, after any comments. */
function commaAfter(text: string, offset: number): number | undefined {
  const scanner = createScanner(text, true);
  scanner.setPosition(offset);
  const token: number = scanner.scan();
  return token === comma ? scanner.getTokenOffset() : undefined;
}

/** Returns the start of the comments directly above an offset that have their own lines. */
function withCommentsAbove(text: string, from: number, offset: number): number {
  let start = lineStart(text, offset);
  for (const comment of commentsBetween(text, from, offset).reverse()) {
    const commentStart = lineStart(text, comment.offset);
    const isAloneOnLine = commentStart >= from &&
      text.slice(commentStart, comment.offset).trim() === "";
    const isDirectlyAbove = /^[ \t]*\r?\n?$/.test(text.slice(comment.end, start));
    if (!isAloneOnLine || !isDirectlyAbove) break;
    start = commentStart;
  }
  return start;
}

function commentsBetween(
  text: string,
  from: number,
  to: number,
): { offset: number; end: number }[] {
  const comments: { offset: number; end: number }[] = [];
  const scanner = createScanner(text, false);
  scanner.setPosition(from);
  while (scanner.getPosition() < to) {
    const token: number = scanner.scan();
    if (token !== lineComment && token !== blockComment) continue;
    const offset = scanner.getTokenOffset();
    comments.push({ offset, end: offset + scanner.getTokenLength() });
  }
  return comments;
}
