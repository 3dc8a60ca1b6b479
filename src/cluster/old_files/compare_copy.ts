import { readSeenChanges } from "../../assets/seen_changes.ts";
import { AssetsError } from "../../errors.ts";
import { GitFailure } from "../../git/commits.ts";
import { type History, type Parts, replacedParts } from "../../runs/history.ts";
import { listNames } from "../../text.ts";
import { type ChangesInGit, CopyInGit, type CopyPlace } from "./copy_in_git.ts";
import { findUndoneChanges, type UndoneChange } from "./undone_changes.ts";

/** A copy of the files, and the history of its cluster. */
export interface ComparedCopy extends CopyPlace {
  readonly history: History;
  /** Whether a shallow clone may fetch the commits that decide. */
  readonly mayFetch: boolean;
}

/** Without Git's answer, any change may be on another branch. */
const unknown: ChangesInGit = { lastInBranch: -1, isKept: () => false, wasCommitted: () => true };

/** Finds the changes that a copy lacks, and that these values of its definition would undo or overwrite. */
export async function findUndone(copy: ComparedCopy, all: Parts): Promise<UndoneChange[]> {
  const { directory, ports: { files }, history } = copy;
  const differing = Object.keys(replacedParts(history, all));
  if (!history.changes.some(({ before }) => differing.some((name) => name in before))) return [];
  const wanted = Object.fromEntries(differing.map((name) => [name, all[name] ?? ""]));
  const seen = await readSeenChanges(files, directory);
  const find = (git: ChangesInGit | undefined): UndoneChange[] =>
    findUndoneChanges(history.changes, wanted, { seen, git });
  const tracked = await CopyInGit.find(copy);
  if (tracked === undefined) return find(undefined);
  let [undone, doubt] = [find(unknown), "hakube cannot read the history of your branch"];
  try {
    undone = find(await tracked.findChanges(history));
    if (undone.length === 0 || !await tracked.commits.isShallow()) return undone;
    doubt = "your clone is shallow, and needs git fetch --unshallow";
    if (!copy.mayFetch) return undone.map((change) => ({ ...change, doubt }));
    await tracked.commits.fetchHistory();
    return find(await tracked.findChanges(history));
  } catch (error) {
    if (!(error instanceof GitFailure)) throw error;
    return undone.map((change) => ({ ...change, doubt: `${doubt}: ${error.message}` }));
  }
}

/** Says who has changed what, and when. */
export function describeUndone({ by, at, parts }: UndoneChange): string {
  const names = listNames(parts, 6);
  return `${by} has changed ${names}, on ${at.slice(0, 10)} at ${at.slice(11, 16)} UTC`;
}

/** What to do about files that lack a change. */
export const getFilesHint =
  "get the current files from that person, or switch to the branch that has the change, and run: git pull";

/** @throws AssetsError if there is such a change */
export function assertCurrentFiles(undone: readonly UndoneChange[], clusterName: string): void {
  if (undone.length === 0) return;
  const doubt = undone[0]?.doubt;
  throw new AssetsError(
    doubt === undefined
      ? `your files are older than the last change of "${clusterName}", and would undo it`
      : `your files may be older than the last change of "${clusterName}", and would undo it`,
    [
      ...undone.map(describeUndone),
      doubt ?? getFilesHint,
      "to undo the change on purpose, add --allow-old-files",
    ],
  );
}
