import { readPageTemplate } from "../../../assets/page_template.ts";
import { runPlan } from "../../../cli/session/run_plan.ts";
import { exitCodes } from "../../../errors.ts";
import { drillMasters, type drillReportDocument } from "../drill_operation.ts";
import { type DrillReport, slowestReconnects } from "../drill_report.ts";
import { safe, safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../../cli/cli_context.ts";
import type { OperationOptions } from "../../../cli/options.ts";
import { tableText } from "../../../cli/output/table.ts";
import { printDocument } from "../../../cli/output/terminal.ts";
import { assertPageWritable, writePageFile } from "../../../cli/output/write_output.ts";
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
  // Report an unusable path before a master is stopped, not afterwards.
  if (options.html !== undefined) await assertPageWritable(context.ports.files, options.html);
  const reports: DrillReport[] = [];
  const { maxSeconds } = options;
  const operation = drillMasters({ maxSeconds, onReport: (report) => reports.push(report) });
  try {
    const code = await runPlan(path, operation, options, context);
    return code === 0 && reports.some(({ passed }) => !passed) ? exitCodes["check-failed"] : code;
  } finally {
    for (const report of reports) await printReport(report, options, context);
  }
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

function secondsText(seconds: number): string {
  return seconds === 0 ? "-" : `${seconds.toFixed(1)} s`;
}
