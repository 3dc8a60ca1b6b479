import { dirname, join, relative } from "node:path";
import { findRepository, ifReadable, readGitText } from "../../git/repository.ts";
import { WorkTrees } from "../../git/work_trees.ts";
import type { Files } from "../../ports.ts";
import type { WorkspaceContext } from "../context.ts";
import { isPublicKey } from "./git_warnings.ts";

const heading =
  "# Files with secrets, from hakube. They stay ignored if a commit moves .gitignore.";

/**
 * Names plain secrets in `.git/info/exclude`, so that `git add -A` does not take them. That includes those that Git
 * ignores already, because a commit can move or change a tracked `.gitignore`, but cannot reach this file.
 * @param hasOwnRules whether a path is in a directory whose rules no commit can change
 * @returns the paths that Git did not ignore before, and ignores now
 */
export async function keepIgnored(
  paths: readonly string[],
  { ports: { files }, environment }: Pick<WorkspaceContext, "ports" | "environment">,
  hasOwnRules: (path: string) => boolean = () => false,
): Promise<string[]> {
  const trees = new WorkTrees(files, environment);
  const exposed = new Map<string, string>();
  for (const path of paths) {
    const real = await ifReadable(files.realPath(path));
    const state = real && await trees.stateOf(real);
    if (real === undefined || state !== "untracked" && state !== "ignored") continue;
    if (state === "untracked") {
      // git-crypt encrypts a file on its way into Git.
      if (await trees.isFiltered(real) || await isPublicKey(real, files)) continue;
      exposed.set(path, real);
    } else if (hasOwnRules(path) || await hasUntrackedRules(dirname(real), trees)) continue;
    await ifReadable(exclude(files, real));
  }
  // A line with "!" in a `.gitignore` wins.
  const after = new WorkTrees(files, environment);
  const hidden: string[] = [];
  for (const [path, real] of exposed) {
    if (await after.stateOf(real) === "ignored") hidden.push(path);
  }
  return hidden;
}

/** The directory of the snapshots has rules that Git does not track. */
async function hasUntrackedRules(directory: string, trees: WorkTrees): Promise<boolean> {
  const own = join(directory, ".gitignore");
  return await trees.stateOf(own) === "ignored" &&
    await ifReadable(trees.files.stat(own)) !== undefined;
}

async function exclude(files: Files, real: string): Promise<void> {
  const repository = await findRepository(files, dirname(real));
  // A cron job of root must leave no file of its own in the repository of a user.
  if (repository === undefined || !await files.belongsToUser(repository.common)) return;
  const name = relative(repository.top, real).replaceAll(/[\\*?[\] ]/g, "\\$&");
  await addRule(
    files,
    join(repository.common, "info/exclude"),
    `/${name.replaceAll(/[\r\n]/g, "?")}`,
  );
}

async function addRule(files: Files, path: string, rule: string): Promise<void> {
  const lines = (await readGitText(files, path)).split("\n");
  if (lines.includes(rule)) return;
  const added = [...lines.at(-1) === "" ? [] : [""], ...lines.includes(heading) ? [] : [heading]];
  await files.makeDirectory(dirname(path), 0o755);
  const file = await files.append(path, 0o644);
  await file.write(new TextEncoder().encode([...added, rule, ""].join("\n"))).finally(() =>
    file.close()
  );
}
