import { join } from "node:path";
import { AssetsError } from "../../errors.ts";
import { WorkTrees } from "../../git/work_trees.ts";
import type { Files } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { assetPaths } from "../../spec/spec.ts";
import { unknownIndexError } from "../local_files.ts";
import { sealedPaths } from "./sealed_paths.ts";

/**
 * For assets that have neither plain nor encrypted keys. A render would create new ones, and the next commit would
 * put them in the place of the team's.
 * @throws AssetsError if Git has the encrypted file
 */
export async function assertNotDeleted(files: Files, directory: string): Promise<void> {
  const file = join(directory, sealedPaths.encrypted);
  const state = await new WorkTrees(files).stateOf(file);
  if (state === "unknown") throw unknownIndexError(file);
  if (state !== "tracked") return;
  const hasOthers = await files.stat(join(directory, assetPaths.manifest)) !== undefined;
  throw new AssetsError(`${file} was deleted, but Git still has it`, [
    `to get the keys back: git restore ${quoteForShell(hasOthers ? file : directory)}`,
    `only if you do not need these keys, or nobody can decrypt them: git rm ${quoteForShell(file)}`,
  ]);
}
