import { readAcceptedKeys } from "../../../assets/accepted_keys.ts";
import { compareCluster } from "../../../cluster/compare/compare_cluster.ts";
import { NoClusterError } from "../../../cluster/no_cluster.ts";
import { isRemoved, type MasterMemory, RemovedNodes } from "../../../cluster/removed_nodes.ts";
import { findOldFiles } from "../../../cluster/old_files/old_files_findings.ts";
import { newestHistory } from "../../../runs/history.ts";
import { knownOr, type Observation } from "../../../cluster/observation.ts";
import {
  checkCluster,
  checkDifferences,
  statusFacts,
  type StatusObservation,
  withNextStep,
} from "../../../cluster/status.ts";
import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
} from "../../../definition/cluster_definition.ts";
import {
  type ClusterStatus,
  clusterStatusSchema,
  problem,
  type StatusFinding,
} from "../../../cluster/cluster_status.ts";
import { exitCodes, unreachableMastersError } from "../../../errors.ts";
import { jsonDocument } from "../../../json_document.ts";
import { findNextStep } from "../../../operations/next_step/next_step.ts";
import { MirrorReader } from "../../../pack/mirror_status.ts";
import type { UserSecrets } from "../../../runs/bundle.ts";
import type { CommandContext } from "../../cli_context.ts";
import { clusterArguments, withDefinition } from "../../output/error_report.ts";
import { printDocument } from "../../output/terminal.ts";
import { openFiles } from "../../session/open_files.ts";
import {
  assertReachedCluster,
  observeReached,
  type ReachedNodes,
  reachNodes,
  type ReadOptions,
} from "../../session/reach_nodes.ts";
import { readUsableSecrets } from "../../../workspace/secrets/user_secrets.ts";
import { findingsText, statusText } from "./status_view.ts";
import { checkAddons } from "../../../cluster/addons/check_addons.ts";
import { readyMasters } from "../../../cluster/facts/facts.ts";
import { SigningKeyReader } from "../../../cluster/rules/signing_key_rules.ts";
import { readAddons } from "../../session/read_addons.ts";

export const clusterStatusDocument = jsonDocument("ClusterStatus", {
  commands: ["status"],
  meaning: "The state of the cluster, and how it differs from the definition.",
}, clusterStatusSchema.shape);

/** Seconds to wait for the login to a node. */
const timeoutSeconds = 8;

/**
 * Runs `hakube status`.
 * @returns the exit code
 * @throws ConnectionError when no master is reachable; NoClusterError
 */
export async function runStatus(
  path: string,
  options: ReadOptions,
  context: CommandContext,
): Promise<number> {
  const { spec } = await openFiles(path, options, context);
  const login = { ...options, timeoutSeconds, toleratesUnknownHosts: true };
  await using access = await reachNodes(spec, allNodes(spec.definition), login, context);
  const status = await readStatus(access, path, options, context);
  printStatus(status, options, context);
  return status.healthy ? 0 : exitCodes["check-failed"];
}

/** Reads the nodes, except those that were removed. If the masters know others than `cluster.json`, it reads again. */
async function observeMembers(
  access: ReachedNodes,
  ...readMore: Parameters<typeof observeReached>[3][]
): Promise<StatusObservation> {
  const { spec: { definition }, assets } = access;
  const nodes = allNodes(definition);
  const removed = new RemovedNodes(assets?.clusterRecord);
  const guarded = { ...access, connect: removed.guard(access.connect) };
  const seen = await observeReached(guarded, nodes, statusFacts, ...readMore);
  const members = knownOr(seen.etcd, undefined)?.map(({ name }) => name);
  const masters = [...seen.masters].map(([name, { history }]): [string, MasterMemory] => [
    name,
    {
      removedNodes: [],
      changes: history,
      initialised: members?.includes(name) ? "yes" : "unknown",
    },
  ]);
  removed.learn(new Map(masters), assets?.manifest.clusterId ?? "");
  const isRight = ({ nodeName }: NodeDefinition): boolean =>
    isRemoved(seen.failures, nodeName) === removed.names.includes(nodeName);
  return nodes.every(isRight)
    ? seen
    : await observeReached(guarded, nodes, statusFacts, ...readMore);
}

/**
 * Reads the report that `hakube status` prints. A support archive has it too.
 * @param access to all nodes
 * @throws ConnectionError when no master is reachable; NoClusterError
 */
export async function readStatus(
  access: ReachedNodes,
  path: string,
  options: ReadOptions,
  context: CommandContext,
): Promise<ClusterStatus> {
  const { ports } = context;
  const { spec, spec: { definition } } = access;
  const mirrors = new MirrorReader(definition, ports);
  const secrets = await readUsableSecrets(definition, path, context);
  const signingKeys = new SigningKeyReader({ definition, credentials: secrets.credentials }, ports);
  const observed = await observeMembers(access, mirrors.read, signingKeys.read);
  assertMasterReached(definition, observed);
  const { assets } = access;
  const background = {
    ...{ spec, now: ports.clock.now(), record: assets?.clusterRecord, manifest: assets?.manifest },
    keys: await readAcceptedKeys({ spec, directory: options.assetsDir, ports }),
    mirrors: mirrors.status(),
    endingKeys: signingKeys.endingKeys,
  };
  const absence = await checkExistence(observed, access, options);
  const differences = await compareCluster(spec, observed, assets, secrets);
  const others = [
    ...checkDifferences(differences),
    ...await findInAddons(observed, secrets, access),
  ];
  const found = checkCluster(observed, background, others);
  const history = newestHistory(
    [...observed.masters.values()].map((master) => master.history),
    assets?.manifest.clusterId ?? "",
  );
  const copy = { path, directory: options.assetsDir, ports, history };
  const findings = [...found.findings, ...await findOldFiles(definition, copy, !found.healthy)];
  const isRendered = findings.every(({ rule }) => rule !== "not-rendered");
  // Without a cluster, there is nothing to repair.
  const nextStep = absence.length > 0
    ? undefined
    : findNextStep({ observed, differences, findings, background, isRendered });
  return withDefinitionPath(
    withNextStep({ ...found, findings: [...absence, ...findings] }, nextStep),
    clusterArguments(path, options.assetsDir),
  );
}

/**
 * Empty machines look like an outage. People get only the cause, and programs get it as the first finding of the report.
 * @throws NoClusterError
 */
async function checkExistence(
  { etcd, failures }: StatusObservation,
  access: ReachedNodes,
  { json }: ReadOptions,
): Promise<StatusFinding[]> {
  if (etcd.kind === "known") return [];
  const reached = allNodes(access.spec.definition).filter(({ nodeName }) =>
    !failures.has(nodeName)
  );
  try {
    const doubt = await assertReachedCluster(access, reached);
    return doubt === undefined ? [] : [problem("no-cluster", doubt)];
  } catch (error) {
    if (!(error instanceof NoClusterError && json)) throw error;
    return [problem("no-cluster", [error.message, ...error.hints].join("; "))];
  }
}

/** Compares the add-ons with the definition, as `hakube apply` does. */
async function findInAddons(
  observed: StatusObservation,
  secrets: UserSecrets,
  access: ReachedNodes,
): Promise<StatusFinding[]> {
  const { definition } = access.spec;
  // Without a master whose API server is ready, the rules have found that problem already.
  const addons = await readAddons(access, readyMasters(definition, observed));
  return addons ? checkAddons(definition, addons.installed, addons.edits, secrets.addonFiles) : [];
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
  const complete = (text: string): string => withDefinition([text], definition).join("");
  const findings = status.findings.map((one) => ({ ...one, message: complete(one.message) }));
  const { nextStep: step } = status;
  const nextStep = step &&
    { ...step, message: complete(step.message), command: step.command && complete(step.command) };
  return { ...status, findings, nextStep };
}
