/** This folder writes the text of a definition. In an existing one, it replaces as little as it can, so comments and layout stay. */

export type Edit = readonly [offset: number, length: number, content: string];

/** Makes an edit, with the line ends that the text has. */
export function applyEdit(text: string, [offset, length, content]: Edit): string {
  const lines = text.includes("\r\n") ? content.replaceAll(/\r?\n/g, "\r\n") : content;
  return text.slice(0, offset) + lines + text.slice(offset + length);
}

/** How many characters its line has before an offset. */
export function columnOf(text: string, offset: number): number {
  return text.slice(text.lastIndexOf("\n", offset) + 1, offset).replace("\ufeff", "").length;
}

/** Adds lines after the one in which a key or a value ends. */
export function afterLine(text: string, end: number, lines: string): Edit {
  const lineEnd = text.indexOf("\n", text.slice(0, end).trimEnd().length);
  return lineEnd < 0 ? [text.length, 0, `\n${lines}`] : [lineEnd + 1, 0, lines];
}

/** Indents all lines that are not empty. */
export function indent(lines: string, columns: number): string {
  return lines.replaceAll(/^(?=.)/gm, " ".repeat(columns));
}

/**
 * Adds lines after an entry in brackets. A comment stays in the line that it is about.
 * @param lines start with a line feed
 * @returns undefined if something else follows in the line of the entry
 */
export function afterEntry(text: string, end: number, lines: string): Edit | undefined {
  const [rest, comma, comment] = /^(,?)([ \t]*(?:(?:#|\/\/).*)?)(?=\r?\n)/.exec(text.slice(end)) ??
    [];
  return rest === undefined ? undefined : [end, rest.length, `,${comment}${lines}${comma}`];
}
