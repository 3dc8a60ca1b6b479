import type { SeenChanges } from "../../assets/seen_changes.ts";
import type { Parts, PastChange } from "../../runs/history.ts";
import type { ChangesInGit } from "./copy_in_git.ts";

/** What shows which changes one copy of the files has had. */
export interface Copy {
  readonly seen: SeenChanges | undefined;
  /** undefined if Git does not track the files. */
  readonly git: ChangesInGit | undefined;
}

/** A change that a copy lacks, and that its plan would undo or overwrite. */
export interface UndoneChange extends Pick<PastChange, "by" | "at"> {
  readonly parts: readonly string[];
  /** Why hakube cannot be sure that the copy lacks it. */
  readonly doubt?: string;
}

/** Identifies a change. Numbers alone start again in a new cluster. */
export function changeId({ number, at }: Pick<PastChange, "number" | "at">): string {
  return `${number} ${at}`;
}

/** Finds the changes that have touched these parts, and that the copy lacks. @param wanted the new values */
export function findUndoneChanges(
  changes: readonly PastChange[],
  wanted: Parts,
  { seen, git }: Copy,
): UndoneChange[] {
  const lastNoted = changes.findLastIndex(({ number, definition }) =>
    definition !== "" &&
    (number <= (seen?.number ?? 0) || seen?.definitions.some((one) => one.startsWith(definition)))
  );
  const newer = changes.slice((git?.lastInBranch ?? -1) + 1);
  const goesBack = (part: string): boolean =>
    part in wanted && newer.some(({ before }) => before[part] === wanted[part]);
  // The notes in the assets stay when someone switches to another branch. So they count only for what is in no other commit.
  const isReceived = (change: PastChange): boolean =>
    seen?.own.includes(changeId(change))
      // An amended commit leaves the first one behind, but a switch or a stash also brings old values back.
      ? !(git?.isKept(change) && Object.keys(change.before).some(goesBack))
      : changes.indexOf(change) <= lastNoted && !git?.wasCommitted(change);
  const received = new Set(newer.filter(isReceived));
  return newer.flatMap((change, index) => {
    const later = newer.slice(index).filter((one) => received.has(one));
    const parts = Object.keys(change.before).filter((part) =>
      Object.hasOwn(wanted, part) && !later.some(({ before }) => part in before)
    );
    return parts.length === 0 ? [] : [{ by: change.by, at: change.at, parts }];
  });
}
