import type { Finding } from "../../finding.ts";
import { hasOnlyPublicKeys } from "../../formats/public_keys.ts";
import { ifReadable } from "../../git/repository.ts";
import { type GitState, WorkTrees } from "../../git/work_trees.ts";
import type { Files } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { listNames } from "../../text.ts";
import type { WorkspaceContext } from "../context.ts";

/**
 * Finds the secrets that Git would take although hakube has tried to hide them, and an encrypted file that it would leave out.
 * @param secrets paths of files that may be gone by now
 * @param sealed the path of the encrypted file, if it has changed
 */
export async function gitWarnings(
  secrets: readonly string[],
  sealed: string | undefined,
  { ports: { files }, environment }: WorkspaceContext,
): Promise<Finding[]> {
  const trees = new WorkTrees(files, environment);
  const paths = await groupByState(secrets, trees, files);
  const { tracked, untracked } = paths;
  const warnings: Finding[] = [];
  if (paths.unknown.length > 0) {
    warnings.push({
      message: "hakube cannot read Git's index, so it cannot tell whether Git has your secrets",
      hint: "to see why: git status",
    });
  }
  if (untracked.length > 0) {
    warnings.push({
      message: `Git does not ignore the secrets in ${listNames(untracked, 4)}`,
      hint: "move each file out of the repository, or add it to .gitignore",
    });
  }
  if (tracked.length > 0) {
    warnings.push({
      message: `Git tracks the secrets in ${listNames(tracked, 4)}`,
      hint: `replace them if they were pushed, and remove each file from Git: git rm --cached ${
        quoteForShell(tracked[0] ?? "")
      }`,
    });
  }
  if (
    sealed !== undefined && await files.stat(sealed) && await trees.stateOf(sealed) === "ignored"
  ) {
    warnings.push({
      message: `Git ignores ${sealed}, so your team does not get the keys`,
      hint: `remove the rule that this prints: git check-ignore --verbose ${quoteForShell(sealed)}`,
    });
  }
  return warnings;
}

type RiskyState = Exclude<GitState, "ignored" | "outside">;

async function groupByState(
  secrets: readonly string[],
  trees: WorkTrees,
  files: Files,
): Promise<Record<RiskyState, string[]>> {
  const paths: Record<RiskyState, string[]> = { tracked: [], untracked: [], unknown: [] };
  for (const path of secrets.toSorted()) {
    const kind = (await files.stat(path).catch(() => undefined))?.kind;
    // Of a link, Git takes only the name of its target.
    const file = kind === "symlink" ? await files.realPath(path).catch(() => undefined) : path;
    if (kind === undefined || file === undefined) continue;
    const state = await trees.stateOf(file);
    if (state === "ignored" || state === "outside" || await isPublicKey(file, files)) continue;
    paths[state].push(file);
  }
  return paths;
}

/** In bytes. Larger files, such as snapshots, are not read. */
const maxPublicSize = 2 ** 16;

/** An SSH key can be named by its public half, in a file with any name. */
export async function isPublicKey(path: string, files: Files): Promise<boolean> {
  const info = await ifReadable(files.stat(path));
  if (info?.kind !== "file" || info.size > maxPublicSize) return false;
  return hasOnlyPublicKeys(new TextDecoder().decode(await ifReadable(files.read(path))));
}
