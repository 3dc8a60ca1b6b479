import { join, relative } from "node:path";
import type { Finding } from "../../finding.ts";
import { findRepository, ifReadable } from "../../git/repository.ts";
import type { Files } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { assetPaths } from "../../spec/spec.ts";

/** The search must stay quick in a large repository. */
const maxDirectories = 2000;

/**
 * A commit that moves the assets leaves the ignored files behind: the keys, and what this computer knows about their history.
 * @param directory has assets without keys
 * @returns a warning if the work tree has such files
 */
export async function findLeftKeys(files: Files, directory: string): Promise<Finding | undefined> {
  const kindOf = async (...names: string[]) => (await ifReadable(files.stat(join(...names))))?.kind;
  const top = (await findRepository(files, directory))?.top;
  const places = top === undefined ? [] : [top];
  for (const place of places) {
    if (
      await kindOf(place, assetPaths.kubernetesCAKey) && !await kindOf(place, assetPaths.manifest)
    ) {
      const [from, to] = [relative(".", place), directory].map(quoteForShell);
      return {
        message:
          `${from} has keys, but no assets; if a commit has moved those, hakube cannot check the keys and recipients in ${to} against the ones that you had`,
        hint:
          `in that case, push nothing before you have run this, and rendered again: cp -R -p ${from}/. ${to}`,
      };
    }
    for (
      const name of places.length < maxDirectories ? await ifReadable(files.list(place)) ?? [] : []
    ) {
      if (
        !/^\.|^node_modules$|^replaced-|^scripts$/.test(name) &&
        await kindOf(place, name) === "directory"
      ) places.push(join(place, name));
    }
  }
  return undefined;
}
