import { fileURLToPath } from "node:url";
import type { Files } from "../ports.ts";

/**
 * The directory that holds `templates/` and `licenses/`, in the source tree and in the binary. Only this module
 * computes it: scripts/compile/stage_program.ts puts the compiled program at the same depth.
 */
const root = fileURLToPath(new URL("../../", import.meta.url));

/** Reads a text file that ships with hakube, for example `templates/lib/run.sh`. */
export async function readBundledText(files: Pick<Files, "read">, path: string): Promise<string> {
  const bytes = await files.read(`${root}${path}`);
  if (bytes === undefined) throw new Error(`the bundled file "${path}" is missing`);
  return new TextDecoder().decode(bytes);
}

/** Lists the names in a directory that ships with hakube, sorted. */
export async function listBundled(files: Pick<Files, "list">, path: string): Promise<string[]> {
  return await files.list(`${root}${path}`);
}
