import { outputOf } from "../../support/run_program.ts";

/** Programs write the current result between two comments of a page, so a new result replaces the old one. */

/** Returns where the text of a section starts and ends. @throws Error if the page has no such section */
function locate(page: string, name: string): readonly [start: number, stop: number] {
  const [begin, end] = [`<!-- begin: ${name} -->\n`, `<!-- end: ${name} -->`];
  const start = page.indexOf(begin);
  const stop = page.indexOf(end, start);
  if (start === -1 || stop === -1) throw new Error(`no ${begin.trimEnd()} … ${end} in the page`);
  return [start + begin.length, stop];
}

/** Replaces the text of a section. @throws Error if the page has no such section */
function replaceSection(page: string, name: string, text: string): string {
  const [start, stop] = locate(page, name);
  return `${page.slice(0, start)}\n${text.trim()}\n\n${page.slice(stop)}`;
}

/** Replaces a section in a file, and formats the file. */
export async function writeSection(path: string, name: string, text: string): Promise<void> {
  await Deno.writeTextFile(path, replaceSection(await Deno.readTextFile(path), name, text));
  await outputOf([Deno.execPath(), "fmt", "--quiet", path]);
}

/** Returns the cells of each line of the tables in a text, without the padding of the formatter. */
export function tableRows(text: string): string[][] {
  return text.split("\n").filter((line) => line.startsWith("|"))
    .map((line) => line.split("|").slice(1, -1).map((cell) => cell.trim()));
}
