import { readAcceptedKeys } from "../../../assets/accepted_keys.ts";
import { readStateScript } from "../../../assets/templates.ts";
import { type MasterObservation, observeMasters } from "../../../cluster/state/observe_masters.ts";
import { checkCluster } from "../../../cluster/status/check_cluster.ts";
import { type ClusterStatus, clusterStatusSchema } from "../../../cluster/status/cluster_status.ts";
import { exitCodes, unreachableMastersError } from "../../../errors.ts";
import { jsonDocument } from "../../../json_document.ts";
import type { CommandContext } from "../../cli_context.ts";
import { clusterArguments, withDefinition } from "../../output/error_report.ts";
import { printDocument } from "../../output/terminal.ts";
import { loadPlan } from "../../session/load_cluster.ts";
import { reachNodes, type ReadOptions } from "../../session/reach_nodes.ts";
import { findingsText, statusText } from "./status_view.ts";

export const clusterStatusDocument = jsonDocument("ClusterStatus", {
  commands: ["status"],
  meaning: "The state of the cluster, as its masters see it.",
}, clusterStatusSchema.shape);

/** Seconds to wait for the login to a master. */
const timeoutSeconds = 8;

/**
 * Runs `hakube status`.
 * @returns the exit code
 * @throws ConnectionError when no master is reachable
 */
export async function runStatus(
  path: string,
  options: ReadOptions,
  context: CommandContext,
): Promise<number> {
  const { ports, terminal } = context;
  const plan = await loadPlan(path, options, context, "rendered");
  const { definition } = plan;
  await using access = await reachNodes(
    plan,
    definition.masters,
    { ...options, timeoutSeconds },
    context,
  );
  const program = await readStateScript(ports.files);
  const observations = await observeMasters(definition, { ...access, program });
  assertMasterReached(observations);
  const keys = await readAcceptedKeys({ plan, directory: options.assetsDir, ports });
  const status = withDefinitionPath(
    checkCluster(plan, observations, ports.clock.now(), {
      keys,
      record: access.assets?.clusterRecord,
    }),
    clusterArguments(path, options.assetsDir),
  );
  if (options.json) {
    printDocument<typeof clusterStatusDocument>(terminal, { kind: "ClusterStatus", ...status });
  } else if (!options.quiet) terminal.out(statusText(status));
  else if (!status.healthy) terminal.out(findingsText(status));
  return status.healthy ? 0 : exitCodes["check-failed"];
}

function assertMasterReached(observations: readonly MasterObservation[]): void {
  const failures = observations.flatMap(({ node, failure }) =>
    failure === undefined ? [] : [[node.nodeName, failure] as const]
  );
  const [[, first] = []] = failures;
  if (first === undefined || failures.length < observations.length) return;
  throw unreachableMastersError(first, failures);
}

/** Findings contain commands with `DEFINITION`. Replaces it, so that the commands can be pasted. */
function withDefinitionPath(status: ClusterStatus, definition: string): ClusterStatus {
  const findings = status.findings.map((finding) => {
    const [message = ""] = withDefinition([finding.message], definition);
    return { ...finding, message };
  });
  return { ...status, findings };
}
