import { exitCodes } from "../../../errors.ts";
import {
  type VerifyCheckName,
  verifyChecks,
  VerifyFindings,
  type VerifyReport,
} from "../../../operations/verify/verify_report.ts";
import { safe, safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { exitCodeOfOutcomes } from "../../output/error_report.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { tableText } from "../../output/table.ts";
import { printDocument } from "../../output/terminal.ts";
import { ClusterSession, noApiServerError } from "../../session/cluster_session.ts";
import { findReadyMasters } from "../../session/query_cluster.ts";
import { loadCluster } from "../../session/load_cluster.ts";
import type { verifyPlanDocument, verifyReportDocument } from "./verify_documents.ts";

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
  const cluster = await loadCluster(path, { ...options, allowEdited: true }, context);
  const { clusterName, masters } = cluster.plan.definition;
  await using session = await ClusterSession.open(path, cluster, [], options, context);
  const node = await session.check(masters, () => pickReadyMaster(session));
  if (options.dryRun) {
    session.printPlan({
      text:
        safe`hakube would write test data to etcd and start pods from ${node}, and remove them again\n`,
      document: verifyPlan(clusterName, node),
    });
    return 0;
  }
  const findings = new VerifyFindings();
  const outcomes = await session.watch(async () => [
    await session.runs.run(node, "verify", {}, (name, value) => {
      // Another verify is in progress, possibly on another master.
      if (name === "waiting") session.show({ kind: "waiting", node, startedBy: value });
      else findings.add(name, value);
    }),
  ]);
  const code = exitCodeOfOutcomes(outcomes);
  if (code !== 0) return code;
  const report = findings.report({ clusterName, masters: masters.length, node });
  if (options.json) {
    printDocument<typeof verifyReportDocument>(terminal, { kind: "VerifyReport", ...report });
  } else if (!options.quiet || !report.highlyAvailable) terminal.out(verifyText(report));
  return report.highlyAvailable ? 0 : exitCodes["check-failed"];
}

/**
 * Picks the master that runs the checks: the first one whose API server is ready.
 * @throws PreconditionError when there is none
 */
async function pickReadyMaster(session: ClusterSession): Promise<string> {
  const [ready] = await findReadyMasters(session);
  if (ready !== undefined) return ready.node.nodeName;
  throw noApiServerError(session.cluster);
}

/** Describes what `hakube verify` would check. */
export function verifyPlan(
  clusterName: string,
  node: string,
): DocumentFields<typeof verifyPlanDocument> {
  const checks = Object.keys(verifyChecks) as VerifyCheckName[];
  return { kind: "VerifyPlan", clusterName, node, checks };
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
