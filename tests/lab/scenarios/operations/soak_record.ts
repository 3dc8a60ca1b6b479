import { repositoryFiles } from "../../../../scripts/repository_files.ts";
import { codeChecksum } from "../../runner/code_checksum.ts";
import type { ClientReport } from "./steady_client.ts";

/** The results of all runs of the soak test on one version of the code. */
export interface SoakRecord {
  /** The result of {@link soakChecksum} when these runs started. */
  readonly code: string;
  readonly runs: number;
  /** ISO 8601 date of the last run. */
  readonly date: string;
  /** Duration of all runs, without the installation of the cluster. */
  readonly seconds: number;
  readonly steps: Readonly<Record<string, SoakTotals>>;
}

/** The results of all runs of one operation or fault. */
export interface SoakTotals {
  readonly count: number;
  /** How often the step failed, or the cluster was not healthy afterwards. */
  readonly failed: number;
  readonly requests: number;
  readonly failedRequests: number;
  readonly lostWrites: number;
  readonly missedEvents: number;
  /** The longest time without a response, in seconds. */
  readonly longestGap: number;
}

/** The result of one step. */
export interface SoakResult {
  readonly id: string;
  readonly ok: boolean;
  readonly seconds: number;
  readonly client: ClientReport;
}

const nothing: SoakTotals = {
  count: 0,
  failed: 0,
  requests: 0,
  failedRequests: 0,
  lostWrites: 0,
  missedEvents: 0,
  longestGap: 0,
};

/** The checksum of hakube and of the soak test's steps in the working tree. */
export async function soakChecksum(): Promise<string> {
  return codeChecksum(await repositoryFiles(), ["tests/lab/scenarios/operations/soak_steps.ts"]);
}

/** The record that a run on this code adds to. Hours on other code prove nothing about it, so they do not count. */
export function soakRecordFor(code: string, record: SoakRecord): SoakRecord {
  return record.code === code ? record : { code, runs: 0, date: "", seconds: 0, steps: {} };
}

/** Adds the result of a step. @param isFirst whether it is the first step of a run */
export function addSoakResult(
  record: SoakRecord,
  { id, ok, seconds, client }: SoakResult,
  date: string,
  isFirst: boolean,
): SoakRecord {
  const before = record.steps[id] ?? nothing;
  const totals = {
    count: before.count + 1,
    failed: before.failed + (ok ? 0 : 1),
    requests: before.requests + client.requests,
    failedRequests: before.failedRequests + client.failed.length,
    lostWrites: before.lostWrites + client.lost.length,
    missedEvents: before.missedEvents + client.missed.length,
    longestGap: Math.max(before.longestGap, client.longestGap),
  };
  return {
    code: record.code,
    runs: record.runs + (isFirst ? 1 : 0),
    date: date.slice(0, 10),
    seconds: record.seconds + Math.round(seconds),
    steps: { ...record.steps, [id]: totals },
  };
}
