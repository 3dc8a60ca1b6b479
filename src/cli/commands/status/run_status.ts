import { readAcceptedKeys } from "../../../assets/accepted_keys.ts";
import { isRenderedFrom } from "../../../assets/definition_digest.ts";
import { compareCluster } from "../../../cluster/compare/compare_cluster.ts";
import type { Observation } from "../../../cluster/observation.ts";
import { checkCluster, checkDifferences, statusFacts } from "../../../cluster/status.ts";
import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
} from "../../../definition/cluster_definition.ts";
import { type ClusterStatus, clusterStatusSchema, note } from "../../../cluster/cluster_status.ts";
import { exitCodes, unreachableMastersError } from "../../../errors.ts";
import { jsonDocument } from "../../../json_document.ts";
import { MirrorReader } from "../../../pack/mirror_status.ts";
import type { SshConnection } from "../../../ports.ts";
import type { CommandContext } from "../../cli_context.ts";
import { clusterArguments, withDefinition } from "../../output/error_report.ts";
import { printDocument } from "../../output/terminal.ts";
import { loadPlan } from "../../session/load_cluster.ts";
import { observeReached, reachNodes, type ReadOptions } from "../../session/reach_nodes.ts";
import { readUsableSecrets } from "../../session/user_secrets.ts";
import { SigningKeyReader } from "./signing_key_findings.ts";
import { findingsText, statusText } from "./status_view.ts";
import { checkAddons } from "../../../cluster/addons/check_addons.ts";
import { readyMasters } from "../../../cluster/facts/facts.ts";
import { readAddons } from "../../session/read_addons.ts";

export const clusterStatusDocument = jsonDocument("ClusterStatus", {
  commands: ["status"],
  meaning: "The state of the cluster, and how it differs from the definition.",
}, clusterStatusSchema.shape);

/** Seconds to wait for the login to a node. */
const timeoutSeconds = 8;

const notRendered = note(
  "not-rendered",
  "the definition has changed since the last render; to see how: hakube diff DEFINITION",
);

const unfinishedRecovery = note(
  "unfinished-recovery",
  "the masters still trust the CAs of the lost assets; to finish: hakube assets recover DEFINITION",
);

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
  const { ports } = context;
  const plan = await loadPlan(path, options, context, "rendered");
  const { definition } = plan;
  await using access = await reachNodes(
    plan,
    allNodes(definition),
    { ...options, timeoutSeconds, toleratesUnknownHosts: true },
    context,
  );
  const mirrors = new MirrorReader(definition, ports);
  const { credentials } = await readUsableSecrets(definition, path, context);
  const signingKeys = new SigningKeyReader({ definition, credentials }, ports);
  const readMore = together(mirrors.read, signingKeys.read);
  const observed = await observeReached(
    plan,
    allNodes(definition),
    statusFacts,
    access,
    ports,
    readMore,
  );
  assertMasterReached(definition, observed);
  const { assets } = access;
  const keys = await readAcceptedKeys({ plan, directory: options.assetsDir, ports });
  const record = assets?.clusterRecord;
  const background = { plan, now: ports.clock.now(), keys, record, mirrors: mirrors.status() };
  // Without a master whose API server is ready, `status` has found that problem already.
  const addons = await readAddons(definition, readyMasters(definition, observed), access, ports);
  const findings = [
    ...signingKeys.findings(),
    ...checkDifferences(await compareCluster(plan, observed, assets)),
    ...addons ? checkAddons(definition, addons.installed, addons.edits) : [],
    ...assets && !isRenderedFrom(assets.manifest, definition) ? [notRendered] : [],
    ...record?.recovery === undefined ? [] : [unfinishedRecovery],
  ];
  const status = withDefinitionPath(
    checkCluster(observed, background, findings),
    clusterArguments(path, options.assetsDir),
  );
  printStatus(status, options, context);
  return status.healthy ? 0 : exitCodes["check-failed"];
}

type NodeReader = (node: NodeDefinition, connection: SshConnection) => Promise<void>;

function together(...readers: readonly NodeReader[]): NodeReader {
  return async (node, connection) => {
    await Promise.all(readers.map((read) => read(node, connection)));
  };
}

function printStatus(
  status: ClusterStatus,
  { json, quiet }: ReadOptions,
  { terminal }: CommandContext,
): void {
  if (json) {
    printDocument<typeof clusterStatusDocument>(terminal, { kind: "ClusterStatus", ...status });
  } else if (!quiet) terminal.out(statusText(status));
  else if (!status.healthy) terminal.out(findingsText(status));
}

function assertMasterReached({ masters }: ClusterDefinition, seen: Observation): void {
  const failures = masters.flatMap(({ nodeName }) => {
    const failure = seen.failures.get(nodeName);
    return failure === undefined ? [] : [[nodeName, failure] as const];
  });
  const [[, first] = []] = failures;
  if (first === undefined || failures.length < masters.length) return;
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
