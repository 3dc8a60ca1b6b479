import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { linesIf } from "../../text.ts";

/** A number of workers, or a share of them. */
export type WorkerLimit = number | { readonly percent: number };

/** How fast the user wants to go through the nodes. */
export interface Pace {
  /** How many workers change at the same time. */
  readonly maxUnavailable: WorkerLimit;
  /** How long to wait for a node to drain. */
  readonly drainSeconds: number;
  /** Whether hakube asks before each node but the first. */
  readonly pauses?: boolean | undefined;
  /** Whether the definition's `applicationCheck` is left out. */
  readonly skipsCheck?: boolean | undefined;
}

/** A share is rounded down, so that it is never exceeded, but one worker may always be out. */
export function workersAtOnce(
  limit: WorkerLimit,
  chosen: readonly Pick<NodeDefinition, "role">[],
): number {
  if (typeof limit === "number") return limit;
  const { length } = chosen.filter(({ role }) => role === "worker");
  return Math.max(1, Math.floor(length * limit.percent / 100));
}

/** What a user should know before nodes are drained. @param width how many workers change at the same time */
export function paceNotes(
  { applicationCheck: check }: ClusterDefinition,
  { pauses = false, skipsCheck = false }: Pace,
  width: number,
): string[] {
  return linesIf(
    [true, "Each node is drained first. Its pods lose their emptyDir volumes."],
    [
      width > 1,
      `Up to ${width} workers are out at a time. The next one starts as soon as one has finished.`,
    ],
    [
      check !== undefined && !skipsCheck,
      `Before the first node and after each one, ${check?.script} must pass within ${check?.seconds} s.`,
    ],
    [check !== undefined && skipsCheck, `Because of --skip-check, ${check?.script} does not run.`],
    [pauses, "hakube asks before each further node."],
  );
}
