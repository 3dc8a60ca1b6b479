import { fileURLToPath } from "node:url";
import ignore from "ignore";
import type { SourceFile } from "./source_file.ts";

/** The root directory of the repository, with a trailing slash. */
export const repositoryRoot = fileURLToPath(new URL("../", import.meta.url));

/**
 * Reads all files of the repository that no `.gitignore` excludes. It does not ask Git, so that it also works in an
 * unpacked archive. Links are left out, and binary files have no text.
 */
export function repositoryFiles(): Promise<SourceFile[]> {
  return Promise.all(listPaths("", []).sort().map(readText));
}

/** Whether a `.gitignore` excludes a path. The path of a folder ends with a slash. */
type IsIgnored = (path: string) => boolean;

function listPaths(folder: string, inherited: readonly IsIgnored[]): string[] {
  const entries = [...Deno.readDirSync(`${repositoryRoot}${folder}`)];
  const rules = [...inherited];
  if (entries.some(({ name }) => name === ".gitignore")) {
    const own = ignore({ ignorecase: false }).add(
      Deno.readTextFileSync(`${repositoryRoot}${folder}.gitignore`),
    );
    rules.push((path) => own.ignores(path.slice(folder.length)));
  }
  return entries.flatMap(({ name, isFile, isDirectory }) => {
    const path = `${folder}${name}${isDirectory ? "/" : ""}`;
    if (name === ".git" || rules.some((isIgnored) => isIgnored(path))) return [];
    if (isDirectory) return listPaths(path, rules);
    return isFile ? [path] : [];
  });
}

async function readText(path: string): Promise<SourceFile> {
  const text = await Deno.readTextFile(`${repositoryRoot}${path}`);
  return { path, text: text.includes("\0") ? "" : text };
}
