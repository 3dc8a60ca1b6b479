import type { SeenChanges } from "../../assets/seen_changes.ts";
import { listNames } from "../../text.ts";
import { type ChangeHistory, differingKeys, type PastChange } from "./change_history.ts";

/** What hakube knows about one copy of the files. */
export interface Copy {
  readonly digests: ChangeHistory["parts"];
  readonly seen: SeenChanges | undefined;
  /** When Git has last brought it something from others; undefined if that is unknown. */
  readonly updatedAt: Date | undefined;
}

/** A change of the cluster that a copy lacks, or takes back on purpose. */
export interface UndoneChange {
  /** Says who has changed what. */
  readonly text: string;
  /** Whether the copy cannot have had it. Otherwise, someone may have reverted it. */
  readonly isCertain: boolean;
}

/** Finds the changes that a copy would reverse, although nothing shows that it has seen them. */
export function findUndoneChanges(history: ChangeHistory, copy: Copy): UndoneChange[] {
  const { seen, updatedAt } = copy;
  const isSeen = ({ number, definition }: PastChange): boolean =>
    number <= (seen?.number ?? 0) ||
    (seen?.definitions ?? []).some((digest) => digest.startsWith(definition));
  // Each change builds on those before it.
  const unseen = history.changes.slice(history.changes.findLastIndex(isSeen) + 1);
  const differing = differingKeys(history, copy.digests);
  return unseen.flatMap(({ by, at, before }) => {
    const keys = differing.filter((key) => Object.hasOwn(before, key));
    if (keys.length === 0) return [];
    const text = `${by} has changed ${listNames(keys, 6)}, on ${at.slice(0, 10)} at ${
      at.slice(11, 16)
    } UTC`;
    const goesBack = keys.some((key) => before[key] === (copy.digests[key] ?? ""));
    // Without Git, only a copy that has changed the cluster before is known to be no fresh one.
    if (updatedAt === undefined) {
      return [{ text, isCertain: goesBack && seen?.number !== undefined }];
    }
    // Git counts whole seconds.
    const isCertain = updatedAt.getTime() + 1000 <= Date.parse(at);
    return isCertain || goesBack ? [{ text, isCertain }] : [];
  });
}
