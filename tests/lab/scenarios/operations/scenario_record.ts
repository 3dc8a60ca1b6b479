import type { LabRun } from "../../runner/lab_results.ts";
import type { Metric } from "./scenario.ts";

/** The result of one run of a scenario. */
export interface RecordedRun {
  readonly scenario: string;
  /** ISO 8601 date without a time. */
  readonly date: string;
  readonly ok: boolean;
  /** The cause of a failure, which whoever finds it writes here. It may start with {@link limitMark}. */
  readonly failure?: string;
  /** Duration. */
  readonly seconds: number;
  readonly metrics: Readonly<Record<string, Metric>>;
}

/** A cause of a failure that starts like this can still affect users. */
const limitMark = "**Limit:** ";

/** Says why a run has failed, if that can still affect users. A failure without a cause can. */
export function limitOf({ ok, failure }: RecordedRun): string | undefined {
  if (ok) return undefined;
  if (failure === undefined) return "a run failed, and the cause is not known.";
  return failure.startsWith(limitMark) ? failure.slice(limitMark.length) : undefined;
}

/** Metrics by scenario ID. */
export type Metrics = ReadonlyMap<string, RecordedRun["metrics"]>;

/** The number of runs to keep per scenario: the minimum for a useful median. */
const maxRuns = 3;

/**
 * Adds a run to the record, and keeps the last three runs of each scenario. A failure that is a limit stays too, because
 * runs that pass do not explain it.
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
  return all.filter((run, index) =>
    limitOf(run) !== undefined ||
    all.slice(index + 1).filter((later) => later.scenario === run.scenario).length < maxRuns
  );
}
