import { dirname, join, relative } from "node:path";
import { WorkTrees } from "../../git/work_trees.ts";
import type { WorkspaceContext } from "../context.ts";
import { ignoreSecrets } from "./git_ignore.ts";

/**
 * Gives a new cluster whose definition was written by hand the `.gitignore` of `init`. Nobody has asked for it, so it
 * changes no existing file, and stays out of directories that do not get the assets.
 * @returns the path, if it has created the file
 */
export async function createGitIgnore(
  definitionPath: string,
  assetsDir: string,
  { ports: { files }, environment }: Pick<WorkspaceContext, "ports" | "environment">,
): Promise<string | undefined> {
  const directory = dirname(definitionPath);
  if (definitionPath === "-" || relative(directory, dirname(assetsDir)) !== "") return undefined;
  const path = join(directory, ".gitignore");
  const isNew = await new WorkTrees(files, environment).stateOf(path) === "untracked" &&
    await files.stat(path) === undefined;
  return isNew && await ignoreSecrets(files, path) === "written" ? path : undefined;
}
