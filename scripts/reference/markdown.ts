import type { Block, ReferencePage } from "../../src/cli/reference/reference_page.ts";

/** Returns a comment that says where a page comes from. */
export function generatedNote(source: string): string {
  return `<!-- Generated from ${source} by \`deno task generate reference\`. Do not edit. -->`;
}

/** Formats a table. Cells contain Markdown without line breaks. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}

/** Joins the rows that differ only in their first cell. The result stands where the last of them stood. */
export function joinEqualRows(rows: readonly (readonly string[])[]): string[][] {
  const groups = Map.groupBy(rows.toReversed(), ([, ...rest]) => JSON.stringify(rest));
  return [...groups.values()].toReversed().map((group) => [
    group.map(([first]) => first).toReversed().join(", "),
    ...group[0]?.slice(1) ?? [],
  ]);
}

/** Formats a page of `docs/reference/`. */
export function markdownPage({ title, source, blocks }: ReferencePage): string {
  return [`# ${title}`, generatedNote(source), ...blocks.map(markdownBlock)].join("\n\n") + "\n";
}

function markdownBlock(block: Block): string {
  switch (block.kind) {
    case "text":
      return block.text;
    case "heading":
      return `## ${block.text}`;
    case "code":
      return ["```" + block.language, ...block.lines, "```"].join("\n");
    case "table":
      return table(block.head, block.rows);
    case "entries":
      return table(block.head, joinEqualRows(block.rows));
  }
}
