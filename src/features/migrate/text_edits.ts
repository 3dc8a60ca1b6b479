import { createScanner, type Edit, type Node } from "jsonc-parser";
import { blockComment, comma, lineComment } from "../../formats/jsonc_tokens.ts";

/** Replaces a value or a key. @param content JSON */
export function replaceNode(node: Node, content: string): Edit {
  return { offset: node.offset, length: node.length, content };
}

/** Replaces the value of a property and inserts another one after it, on a new line if the first one has its own. */
export function replaceAndInsert(
  text: string,
  property: Node,
  value: string,
  next: string,
): Edit[] {
  const valueNode = property.children?.[1];
  if (valueNode === undefined) return [];
  const before = text.slice(lineStart(text, property.offset), property.offset);
  const lineEnd = text.includes("\r\n") ? "\r\n" : "\n";
  const gap = before.trim() === "" ? `${lineEnd}${before}` : " ";
  return [replaceNode(valueNode, `${value},${gap}${next}`)];
}

/** Removes a property, with the comments directly above it and after it on the same line. */
export function removeProperty(text: string, property: Node): Edit[] {
  const siblings = property.parent?.children ?? [];
  const previous = siblings[siblings.indexOf(property) - 1];
  const afterPrevious = previous === undefined
    ? (property.parent?.offset ?? 0) + 1
    : endOffset(previous);
  const comma = commaAfter(text, endOffset(property));
  const end = comma === undefined ? endOffset(property) : comma + 1;
  const edits = [
    isAloneOnLines(text, property.offset, end)
      ? deletion(withCommentsAbove(text, afterPrevious, property.offset), restOfLine(text, end))
      : deleteWithinLine(text, property.offset, end, comma === undefined),
  ];
  // For the last property, remove the comma before it, so that no trailing comma remains.
  const before = comma === undefined && previous !== undefined
    ? commaAfter(text, endOffset(previous))
    : undefined;
  if (before !== undefined) edits.push({ offset: before, length: 1, content: "" });
  return edits;
}

/** Deletes a part of a line, with the spaces before it if it is the last property, else after it. */
function deleteWithinLine(text: string, offset: number, end: number, isLast: boolean): Edit {
  const spaces = (pattern: RegExp, part: string) => pattern.exec(part)?.[0].length ?? 0;
  const endsLine = restOfLine(text, end) > end;
  return isLast || endsLine
    ? deletion(offset - spaces(/[ \t]*$/, text.slice(lineStart(text, offset), offset)), end)
    : deletion(offset, end + spaces(/^[ \t]*/, text.slice(end)));
}

function deletion(start: number, end: number): Edit {
  return { offset: start, length: end - start, content: "" };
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

function endOffset({ offset, length }: Node): number {
  return offset + length;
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
