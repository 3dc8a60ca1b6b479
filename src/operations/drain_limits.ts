/** How much of the cluster's work may be interrupted. */
export interface DrainLimits {
  /** How many workers change at the same time. */
  readonly maxUnavailable: number;
  /** How long to wait for a node to drain. */
  readonly drainSeconds: number;
}

/** What a user should know before nodes are drained. */
export const drainNote = "Each node is drained first. Its pods lose their emptyDir volumes.";
