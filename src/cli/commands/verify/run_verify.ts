import { exitCodes } from "../../../errors.ts";
import { verify, type verifyReportDocument } from "../../../operations/verify/verify.ts";
import { verifyChecks, type VerifyReport } from "../../../operations/verify/verify_report.ts";
import { safe, safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { tableText } from "../../output/table.ts";
import { printDocument } from "../../output/terminal.ts";
import { runPlan } from "../../session/run_plan.ts";

/**
 * Runs `hakube verify`.
 * @returns the exit code
 */
export async function runVerify(
  path: string,
  options: OperationOptions,
  context: CommandContext,
): Promise<number> {
  const { terminal } = context;
  const reports: VerifyReport[] = [];
  const code = await runPlan(path, verify((report) => reports.push(report)), options, context);
  const [report] = reports;
  if (report === undefined) return code;
  if (options.json) {
    printDocument<typeof verifyReportDocument>(terminal, { kind: "VerifyReport", ...report });
  } else if (!options.quiet || !report.highlyAvailable) terminal.out(verifyText(report));
  return report.highlyAvailable ? 0 : exitCodes["check-failed"];
}

/** Lists the checks with their results, then the problems. */
export function verifyText(report: VerifyReport): SafeText {
  const rows = report.checks.map(({ check, result, details }) => [
    result,
    verifyChecks[check],
    details.join("; "),
  ]);
  const problems = report.checks.flatMap(({ check, problems }) =>
    problems.map((text) => `problem: ${text} [${check}]`)
  );
  const verdict = `${report.clusterName}: ${verdictText(report)}`;
  return safe`${tableText(rows)}${safeLines([...problems, verdict])}`;
}

function verdictText({ passed, highlyAvailable }: VerifyReport): string {
  if (!passed) return "failed";
  return highlyAvailable ? "passed, highly available" : "passed, but not highly available";
}
