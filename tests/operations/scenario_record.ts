import type { LabRun } from "../lab_runs/lab_results.ts";
import type { Metric } from "./scenario.ts";

/** The result of one run of a scenario. */
export interface RecordedRun {
  readonly scenario: string;
  /** ISO 8601 date without a time. */
  readonly date: string;
  readonly ok: boolean;
  /** The cause of a failure, added by hand. If it starts with `**Limit:** `, the page of results shows it. */
  readonly failure?: string;
  /** Duration. */
  readonly seconds: number;
  readonly metrics: Readonly<Record<string, Metric>>;
}

/** Metrics by scenario ID. */
export type Metrics = ReadonlyMap<string, RecordedRun["metrics"]>;

/** The number of runs to keep per scenario: the minimum for a useful median. */
const maxRuns = 3;

/**
 * Adds a run to the record, and keeps the last three runs of each scenario.
 * @param record previous runs, oldest first
 */
export function addRun(
  record: readonly RecordedRun[],
  { date, results }: LabRun,
  metrics: Metrics,
): RecordedRun[] {
  const added = results.map(({ id, ok, seconds }) => ({
    scenario: id,
    date: date.slice(0, 10),
    ok,
    seconds: Math.round(seconds),
    metrics: metrics.get(id) ?? {},
  }));
  const all = [...record, ...added];
  return all.filter(({ scenario }, index) =>
    all.slice(index + 1).filter((later) => later.scenario === scenario).length < maxRuns
  );
}
