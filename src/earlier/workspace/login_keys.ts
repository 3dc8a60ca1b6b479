import { isAbsolute, relative, resolve } from "node:path";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import type { Files } from "../../ports.ts";

/**
 * The first hakube read a relative `sshLoginKey` in the working directory. Finds the keys that exist only there.
 * @param directory of the definition
 * @returns their paths, by the path next to the definition
 */
export async function findMovedLoginKeys(
  nodes: readonly NodeDefinition[],
  directory: string,
  files: Pick<Files, "stat">,
): Promise<Map<string, string>> {
  const moved = new Map<string, string>();
  for (const path of new Set(nodes.flatMap(({ ssh }) => ssh.loginKey ?? []))) {
    if (!isAbsolute(path)) continue;
    const here = relative(directory, path);
    if (resolve(here) === path || await files.stat(path) !== undefined) continue;
    if (await files.stat(here) !== undefined) moved.set(path, here);
  }
  return moved;
}
