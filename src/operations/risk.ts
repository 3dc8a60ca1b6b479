/** Harm that a plan may do to applications or data. A yes to the plan does not cover it: the user has to agree to each risk. */
export interface Risk {
  /** Each kind has its own option. */
  readonly kind: "budgets" | "removed-apis" | "newer-data";
  /** A clause such as `the drain cannot keep these PodDisruptionBudgets`. */
  readonly problem: string;
  /** What it concerns, such as `shop/db`. */
  readonly names: readonly string[];
  /** What removes the risk. */
  readonly hints: readonly string[];
  /** Absent if hakube could not read what is at risk. Then it does not ask, because nobody would know what a yes means. */
  readonly question?: string;
}
