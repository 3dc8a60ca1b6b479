import { Help } from "@commander-js/extra-typings";
import picocolors from "picocolors";
import { plainText, withoutLinks } from "./inline_markdown.ts";
import type { Block, ReferencePage } from "./reference_page.ts";

export interface PageStyle {
  /** In columns. */
  readonly width: number;
  readonly color: boolean;
}

/** Longer lines are hard to read. */
const maxWidth = 100;

/** Formats a page for the terminal. */
export function terminalPage(
  { title, blocks }: Pick<ReferencePage, "title" | "blocks">,
  style: PageStyle,
): string {
  const shown = { ...style, width: Math.min(style.width, maxWidth) };
  const { bold } = picocolors.createColors(style.color);
  return [bold(title), ...blocks.map((block) => terminalBlock(block, shown))].join("\n\n") + "\n";
}

function terminalBlock(block: Block, style: PageStyle): string {
  switch (block.kind) {
    case "text":
      return block.text.split("\n").map((line) => formatLine(line, style)).join("\n");
    case "heading":
      return picocolors.createColors(style.color).bold(block.text);
    case "code":
      return block.lines.map((line) => `  ${line}`).join("\n");
    case "table":
      return formatTable(block.rows, style);
    case "entries":
      return block.rows.map((row) => formatEntry(block.head, row, style)).join("\n\n");
  }
}

/** Wraps a line of text. List items get a hanging indent. */
function formatLine(line: string, style: PageStyle): string {
  if (!line.startsWith("- ")) return wrap(formatText(line, style), 0, style);
  return `- ${wrap(formatText(line.slice(2), style), 2, style).trimStart()}`;
}

/** Aligns the columns and wraps only the last one. */
function formatTable(rows: readonly (readonly string[])[], style: PageStyle): string {
  const columns = Math.max(...rows.map((row) => row.length)) - 1;
  const widths = Array.from(
    { length: columns },
    (_, index) => Math.max(...rows.map((row) => plainText(row[index] ?? "").length)),
  );
  return rows.map((row) => {
    const cells = widths.map((width, index) => {
      const cell = row[index] ?? "";
      return formatCode(cell, style) + " ".repeat(width - plainText(cell).length);
    });
    const indent = widths.reduce((sum, width) => sum + width + 2, 2);
    const rest = wrap(formatText(row.at(-1) ?? "", style), indent, style);
    return `  ${cells.join("  ")}  ${rest.trimStart()}`;
  }).join("\n");
}

function formatEntry(
  head: readonly string[],
  [name = "", meaning = "", ...others]: readonly string[],
  style: PageStyle,
): string {
  const { dim } = picocolors.createColors(style.color);
  const isMark = (cell: string) => /^\*\*\w+\*\*$/.test(cell);
  const marks = others.filter(isMark).map((cell) => dim(` (${plainText(cell)})`));
  const details = others.flatMap((cell, index) =>
    cell === "" || isMark(cell)
      ? []
      : [wrap(`${dim(`${head[index + 2]}:`)} ${formatText(cell, style)}`, 6, style)]
  );
  return [
    `  ${formatCode(name, style)}${marks.join("")}`,
    wrap(formatText(meaning, style), 6, style),
    ...details,
  ]
    .join("\n");
}

/** Colors code. Without colors, keeps the backticks. */
function formatText(markdown: string, { color }: PageStyle): string {
  const text = withoutLinks(markdown);
  return color ? formatCode(text, { color }) : text;
}

/** Colors code and removes the backticks. */
function formatCode(markdown: string, { color }: Pick<PageStyle, "color">): string {
  const { cyan } = picocolors.createColors(color);
  return plainText(markdown.replaceAll(/`([^`]+)`/g, (_, code) => cyan(code)));
}

function wrap(text: string, indent: number, { width }: PageStyle): string {
  const lines = new Help().boxWrap(text, width - indent).split("\n");
  return lines.map((line) => " ".repeat(indent) + line).join("\n");
}
