import { readAcceptedKeys } from "../../../assets/accepted_keys.ts";
import { readAssetsUnverified } from "../../../assets/check_assets.ts";
import { readStateScript } from "../../../assets/templates.ts";
import { exitCodes, unreachableMastersError } from "../../../errors.ts";
import { type MasterObservation, observeMasters } from "../../../cluster/state/observe_masters.ts";
import { checkCluster } from "../../../cluster/status/check_cluster.ts";
import type { ClusterStatus } from "../../../cluster/status/cluster_status.ts";
import { planCluster } from "../../../plan/plan_cluster.ts";
import type { CommandContext, GlobalOptions } from "../../cli_context.ts";
import type { LoginFlags } from "../../options.ts";
import { clusterArguments, reportProblems, withDefinition } from "../../output/error_report.ts";
import { printDocument } from "../../output/terminal.ts";
import { loadDefinition } from "../../session/load_cluster.ts";
import { prepareLogin } from "../../session/prepare_login.ts";
import type { clusterStatusDocument } from "./status_document.ts";
import { findingsText, statusText } from "./status_view.ts";

export interface StatusOptions extends GlobalOptions, LoginFlags {
  readonly assetsDir: string;
  readonly allowTwoMasters?: true | undefined;
}

/** Seconds to wait for the login to a master. */
const timeoutSeconds = 8;

/**
 * Runs `hakube status`.
 * @returns the exit code
 * @throws ConnectionError when no master is reachable
 */
export async function runStatus(
  path: string,
  options: StatusOptions,
  context: CommandContext,
): Promise<number> {
  const { ports, terminal } = context;
  const { definition, warnings } = await loadDefinition(path, ports, context.readInput, {
    allowTwoMasters: options.allowTwoMasters ?? false,
    assets: { directory: options.assetsDir, rendersAgain: false },
  });
  if (!options.json && !options.quiet) reportProblems(path, warnings, terminal);
  const plan = planCluster(definition);
  const assets = await readAssetsUnverified(plan, options.assetsDir, ports.files);
  const { masters } = definition;
  const loginOptions = { ...options, concurrency: masters.length, timeoutSeconds };
  await using login = await prepareLogin({ plan, assets }, masters, loginOptions, context);
  const observations = await observeMasters(definition, {
    connect: (node) => login.connect(node),
    program: await readStateScript(ports.files),
  });
  assertMasterReached(observations);
  const keys = await readAcceptedKeys({ plan, directory: options.assetsDir, ports });
  const status = withDefinitionPath(
    checkCluster(plan, observations, ports.clock.now(), { keys, record: assets?.clusterRecord }),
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
