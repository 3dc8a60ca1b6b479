import { readPageTemplate } from "../../../assets/page_template.ts";
import { readAvailabilityProbe, readStateScript } from "../../../assets/templates.ts";
import type { ClusterDefinition } from "../../../definition/cluster_definition.ts";
import { exitCodes, PreconditionError } from "../../../errors.ts";
import { assertDrillPossible, downSeconds, Drill } from "../../../operations/drill/drill.ts";
import {
  createDrillReport,
  type DrillReport,
  slowestReconnects,
} from "../../../operations/drill/drill_report.ts";
import { safe, safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { exitCodeOfOutcomes } from "../../output/error_report.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { tableText } from "../../output/table.ts";
import { printDocument } from "../../output/terminal.ts";
import { assertPageWritable, writePageFile } from "../../output/write_output.ts";
import { ClusterSession } from "../../session/cluster_session.ts";
import { loadCluster } from "../../session/load_cluster.ts";
import type { drillPlanDocument, drillReportDocument } from "./drill_documents.ts";
import { drillPage } from "./drill_page.ts";

export type DrillOptions = OperationOptions & {
  /** How long writes to the API may fail. */
  readonly maxSeconds: number;
  /** Path of the HTML page. */
  readonly html?: string | undefined;
};

/**
 * Runs `hakube drill`.
 * @returns the exit code
 */
export async function runDrill(
  path: string,
  options: DrillOptions,
  context: CommandContext,
): Promise<number> {
  const { ports } = context;
  const { maxSeconds } = options;
  const cluster = await loadCluster(path, { ...options, allowEdited: true }, context);
  const { definition } = cluster.plan;
  assertThreeMasters(definition);
  // Report an unusable path before a master is stopped, not afterwards.
  if (options.html !== undefined) await assertPageWritable(ports.files, options.html);
  await using session = await ClusterSession.open(path, cluster, [], options, context);
  const drill = new Drill({
    definition,
    runs: session.runs,
    clock: ports.clock,
    stateProgram: await readStateScript(ports.files),
    probeProgram: await readAvailabilityProbe(ports.files),
    maxSeconds,
  });
  const assertPossible = async () => assertDrillPossible(await drill.waitUntilPossible(20));
  await session.check(definition.masters, assertPossible);
  const document = drillPlan(definition, maxSeconds);
  const summary = { text: drillPlanText(document), document };
  if (!await session.confirmPlan(summary, "Stop these masters, one after another?")) return 0;
  const startedAt = ports.clock.now().toISOString();
  let failure: unknown;
  const outcomes = await session.watch(async () => {
    try {
      await drill.run();
    } catch (error) {
      // Report the measurements so far first.
      failure = error;
    }
    return drill.outcomes;
  });
  const drilled = new Set(drill.reports.map(({ master }) => master));
  const report = createDrillReport({
    clusterName: definition.clusterName,
    startedAt,
    maxSeconds,
    masters: drill.reports,
    skipped: document.masters.filter((name) => !drilled.has(name)),
  });
  await printReport(report, options, context);
  if (failure !== undefined) throw failure;
  const code = exitCodeOfOutcomes(outcomes);
  return code !== 0 ? code : report.passed ? 0 : exitCodes["check-failed"];
}

function assertThreeMasters({ masters, clusterName }: ClusterDefinition): void {
  if (masters.length >= 3) return;
  const count = masters.length === 1 ? "one master" : "two masters";
  throw new PreconditionError(
    `a drill needs at least three masters, but "${clusterName}" has ${count}`,
    [
      "a cluster with fewer masters does not survive the loss of one",
    ],
  );
}

async function printReport(
  report: DrillReport,
  { json, quiet, html }: DrillOptions,
  { ports, terminal }: CommandContext,
): Promise<void> {
  if (json) {
    printDocument<typeof drillReportDocument>(terminal, { kind: "DrillReport", ...report });
  } else if (!quiet || !report.passed) terminal.out(drillText(report));
  if (html === undefined) return;
  await writePageFile(
    ports.files,
    html,
    drillPage(report, await readPageTemplate(ports.files, "drill")),
  );
  if (!json && !quiet) terminal.err(safe`Report written to ${html}\n`);
}

/** Describes the result: a table with one line per master, problems, and whether it passed. */
export function drillText(
  { masters, problems, passed, clusterName, maxSeconds }: DrillReport,
): SafeText {
  const rows = masters.map((report) => [
    report.master,
    report.observer,
    secondsText(report.outageSeconds),
    secondsText(report.unstableSeconds),
    secondsText(report.rejoinOutageSeconds),
    `${report.failed} of ${report.writes}`,
    `${report.lost.length}`,
  ]);
  const header = [
    "STOPPED",
    "OBSERVER",
    "OUTAGE",
    "UNSTABLE",
    "REJOIN OUTAGE",
    "FAILED WRITES",
    "LOST",
  ];
  const lines = [
    ...slowestReconnects(masters).map(({ client, seconds }) =>
      `${client} connections hung for up to ${
        seconds.toFixed(1)
      } s (test client on the stopped master)`
    ),
    ...problems.map((text) => `problem: ${text}`),
  ];
  const verdict = passed
    ? `passed; after the loss of any master the API recovers within ${maxSeconds} s`
    : "failed";
  return safe`${tableText([header, ...rows])}${
    safeLines([...lines, `${clusterName}: ${verdict}`])
  }`;
}

type DrillPlan = DocumentFields<typeof drillPlanDocument>;

/** Describes what a drill will do. */
export function drillPlan(
  { clusterName, masters }: ClusterDefinition,
  maxSeconds: number,
): DrillPlan {
  return {
    kind: "DrillPlan",
    clusterName,
    masters: masters.map(({ nodeName }) => nodeName),
    maxSeconds,
    downSeconds: downSeconds(maxSeconds),
  };
}

function drillPlanText({ masters, maxSeconds, downSeconds }: DrillPlan): SafeText {
  const minutes = Math.ceil(masters.length * (maxSeconds + 60) / 60);
  return safeLines([
    `hakube will stop etcd and the API server on ${masters.join(", ")}, one master after another.`,
    `Each stays down for ${downSeconds} s, while a test client writes to the API through the load balancer.`,
    "A stopped master starts again by itself within three minutes, even if hakube is interrupted.",
    `This takes about ${minutes} minutes.`,
  ]);
}

function secondsText(seconds: number): string {
  return seconds === 0 ? "-" : `${seconds.toFixed(1)} s`;
}
