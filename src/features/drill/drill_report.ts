import * as z from "zod";
import type { DeepReadonly } from "../../deep_readonly.ts";
import type { Write } from "./availability_probe.ts";

const timeline = z.object({
  stopping: z.number().describe("When the master was stopped, in seconds from the first write."),
  restored: z.number().describe("When it was started again, in seconds from the first write."),
  writes: z.array(z.object({
    at: z.number().describe("When the write started, in seconds from the first one."),
    seconds: z.number().describe("How long it took."),
    ok: z.boolean().describe("Whether it was confirmed."),
  })).describe("All writes."),
});

const reconnect = z.object({
  client: z.enum(["kubelet", "pod"]).describe(
    "`kubelet` connects through the node's load balancer, `pod` through the Service `kubernetes`. " +
      "Both run in the host network of the stopped master.",
  ),
  seconds: z.number().describe(
    "How long the client had no connection while the master was down.",
  ),
  recovered: z.boolean().describe("Whether it reached another master during this time."),
});

const master = z.object({
  master: z.string().describe("The master that was stopped."),
  observer: z.string().describe("The master that wrote to the API during that time."),
  outageSeconds: z.number()
    .describe("The longest time without a successful write. 0: no write failed."),
  unstableSeconds: z.number()
    .describe("Time from the first failed write until all writes succeeded again."),
  rejoinOutageSeconds: z.number().describe("The same when the master came back."),
  reconnects: z.array(reconnect).describe(
    "Test clients that had an open connection to this master. Empty unless each node has its own load balancer.",
  ),
  writes: z.int().describe("Number of writes."),
  failed: z.int().describe("Number of failed writes."),
  lost: z.array(z.int())
    .describe("IDs of writes that were confirmed, but could not be read at the end."),
  timeline: timeline.describe("The data for the drawing on the `--html` page."),
});

export const drillReportSchema = z.object({
  clusterName: z.string().describe("Name of the cluster."),
  startedAt: z.iso.datetime().describe("When the drill started."),
  maxSeconds: z.int().describe("How long writes may fail."),
  masters: z.array(master).describe("The masters that were stopped, in order."),
  skipped: z.array(z.string())
    .describe("Names of the masters that were not stopped, because of an earlier problem."),
  passed: z.boolean().describe("Whether there are no problems. Otherwise the exit code is 7."),
  problems: z.array(z.string()).describe("Why the drill failed."),
});

export type DrillReport = DeepReadonly<z.infer<typeof drillReportSchema>>;
export type MasterDrillReport = DrillReport["masters"][number];
export type Timeline = MasterDrillReport["timeline"];

/** When things happened to a master, by the observer's clock. */
export interface DrillMarks {
  /** Just before it was stopped. */
  readonly stopping: number;
  /** Just after it was started again. */
  readonly restored: number;
  /** `connected`: a test client has reached this master. `reconnected`: it has reached another one. */
  readonly [event: `${string}-${"connected" | "reconnected"}`]: number;
}

/** The observer's measurements while a master was stopped. */
export interface MasterMeasurement {
  readonly master: string;
  readonly observer: string;
  readonly marks: DrillMarks;
  readonly writes: readonly Write[];
  /** IDs of the writes that could be read at the end. */
  readonly readable: readonly number[];
}

/** Calculates the effects of one master's failure. */
export function createMasterReport(
  { master, observer, marks, writes, readable }: MasterMeasurement,
): MasterDrillReport {
  const sorted = writes.toSorted((one, other) => one.at - other.at);
  const start = sorted[0]?.at ?? marks.stopping;
  const found = new Set(readable);
  const during = sorted.filter(({ at }) => at < marks.restored);
  const after = sorted.filter(({ at }) => at >= marks.restored);
  return {
    master,
    observer,
    outageSeconds: roundSeconds(longestOutage(sorted)),
    unstableSeconds: roundSeconds(unstableTime(during, marks.restored)),
    rejoinOutageSeconds: roundSeconds(unstableTime(after, after.at(-1)?.at ?? marks.restored)),
    reconnects: reconnectTimes(marks),
    writes: sorted.length,
    failed: sorted.filter((write) => !isConfirmed(write)).length,
    lost: sorted.filter((write) => isConfirmed(write) && !found.has(write.id)).map(({ id }) => id),
    timeline: {
      stopping: roundSeconds(marks.stopping - start),
      restored: roundSeconds(marks.restored - start),
      writes: sorted.map((write) => ({
        at: roundSeconds(write.at - start),
        seconds: write.seconds,
        ok: isConfirmed(write),
      })),
    },
  };
}

function reconnectTimes(marks: DrillMarks): MasterDrillReport["reconnects"] {
  const clients = reconnect.shape.client.options.filter((client) => `${client}-connected` in marks);
  return clients.map((client) => {
    const end = Math.min(marks[`${client}-reconnected`] ?? Infinity, marks.restored);
    return { client, seconds: roundSeconds(end - marks.stopping), recovered: end < marks.restored };
  });
}

/** Combines the masters' reports, and decides whether the drill passed. */
export function createDrillReport(
  report: Omit<DrillReport, "passed" | "problems">,
): DrillReport {
  const problems = [
    ...report.masters.flatMap((master) => findProblems(master, report.maxSeconds)),
    ...report.skipped.map((name) => `${name} was not stopped`),
  ];
  return { ...report, passed: problems.length === 0, problems };
}

/** The longest time that each test client needed to reach another master. */
export function slowestReconnects(
  masters: DrillReport["masters"],
): MasterDrillReport["reconnects"] {
  const byClient = Map.groupBy(
    masters.flatMap(({ reconnects }) => reconnects),
    (one) => one.client,
  );
  return [...byClient].map(([client, times]) => ({
    client,
    seconds: Math.max(...times.map(({ seconds }) => seconds)),
    recovered: times.every(({ recovered }) => recovered),
  }));
}

/** Such writes make the failover look slow, although the stop has not caused them. */
function failedBeforeStop({ timeline: { writes, stopping } }: MasterDrillReport): boolean {
  return writes.some(({ at, seconds, ok }) => !ok && at + seconds < stopping);
}

function findProblems(report: MasterDrillReport, maxSeconds: number): string[] {
  const { master, unstableSeconds, rejoinOutageSeconds, reconnects, writes, failed, lost } = report;
  const problems: string[] = [];
  const limit = `the limit is ${maxSeconds} s`;
  if (writes === failed) return [`all writes failed while ${master} was stopped`];
  if (unstableSeconds > maxSeconds) {
    const seconds = unstableSeconds.toFixed(1);
    problems.push(`writes failed for ${seconds} s after ${master} stopped; ${limit}`);
    if (failedBeforeStop(report)) {
      problems.push(
        `this time includes writes that failed before ${master} stopped; the masters may be overloaded`,
      );
    }
  }
  if (rejoinOutageSeconds > maxSeconds) {
    const seconds = rejoinOutageSeconds.toFixed(1);
    problems.push(`writes failed for ${seconds} s after ${master} came back; ${limit}`);
  }
  for (const { client, seconds, recovered } of reconnects) {
    const time = `${seconds.toFixed(1)} s`;
    if (!recovered) {
      problems.push(`${client} connections did not recover while ${master} was stopped`);
    } else if (seconds > maxSeconds) {
      problems.push(`${client} connections hung for ${time} after ${master} stopped; ${limit}`);
    }
  }
  if (lost.length > 0) {
    const writes = lost.length === 1
      ? "1 confirmed write was"
      : `${lost.length} confirmed writes were`;
    problems.push(`${writes} lost while ${master} was stopped`);
  }
  return problems;
}

function isConfirmed({ status }: Write): boolean {
  return status >= 200 && status < 300;
}

/** Finds the longest time between two successful writes with a failed write between them. */
function longestOutage(sorted: readonly Write[]): number {
  let longest = 0;
  let lastSuccess = sorted[0]?.at ?? 0;
  let isFailing = false;
  for (const write of sorted) {
    if (isConfirmed(write)) {
      if (isFailing) longest = Math.max(longest, write.at + write.seconds - lastSuccess);
      lastSuccess = write.at;
      isFailing = false;
    } else isFailing = true;
  }
  // If writes still failed at the end, the outage lasted until then.
  return isFailing ? Math.max(longest, (sorted.at(-1)?.at ?? lastSuccess) - lastSuccess) : longest;
}

/**
 * Calculates the time from the first failed write to the first one after the last failed write.
 * @param end used if no write follows the last failed one
 */
function unstableTime(sorted: readonly Write[], end: number): number {
  const first = sorted.find((write) => !isConfirmed(write));
  if (first === undefined) return 0;
  const last = sorted.findLastIndex((write) => !isConfirmed(write));
  return Math.max(0, (sorted[last + 1]?.at ?? end) - first.at);
}

function roundSeconds(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}
