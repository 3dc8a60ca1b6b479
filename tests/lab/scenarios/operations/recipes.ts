import assert from "node:assert/strict";
import { parse } from "yaml";
import { findCodeBlocks } from "../../../../scripts/command_lines/code_blocks.ts";
import type { Administrator } from "../../cluster/administrator.ts";

/**
 * Writes the files of a section in the docs next to the definition, and returns its keys.
 * @param forLab texts to replace, because the lab lacks the real thing
 */
export async function recipe(
  admin: Administrator,
  page: string,
  heading: string,
  forLab: Readonly<Record<string, string>> = {},
): Promise<ReturnType<typeof parse>> {
  const text = await Deno.readTextFile(new URL(`../../../../docs/${page}`, import.meta.url));
  let section = text.split(/^#+ /m).find((one) => one.startsWith(heading)) ?? assert.fail(heading);
  for (const [from, to] of Object.entries(forLab)) {
    assert.ok(section.includes(from), from);
    section = section.replaceAll(from, to);
  }
  const blocks = findCodeBlocks(section);
  for (const { note, lines } of blocks.filter(({ note }) => note.startsWith("file: "))) {
    await Deno.writeTextFile(`${admin.directory}/${note.slice(6)}`, `${lines.join("\n")}\n`);
  }
  return parse(blocks.find(({ note }) => note.startsWith("keys of "))?.lines.join("\n") ?? "");
}
