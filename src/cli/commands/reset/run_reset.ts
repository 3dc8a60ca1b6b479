import { retireClusterRecord } from "../../../assets/cluster_record.ts";
import { removedNodes } from "../../../assets/orphans.ts";
import { allNodes } from "../../../definition/cluster_definition.ts";
import { quote } from "../../../definition/quote.ts";
import { didYouMean } from "../../../definition/suggest.ts";
import { UsageError } from "../../../errors.ts";
import { planReset, type ResetPlan } from "../../../operations/reset/plan_reset.ts";
import {
  cleanNodes,
  resetNodes,
  type ResetSettings,
} from "../../../operations/reset/reset_nodes.ts";
import { parseNodes } from "../../../cluster/state/cluster_state.ts";
import type { EtcdMember } from "../../../cluster/state/etcd_members.ts";
import { peerUrl } from "../../../plan/etcd_environment.ts";
import { planCluster } from "../../../plan/plan_cluster.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import { safeLines } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { assertClusterInstalled, ClusterSession } from "../../session/cluster_session.ts";
import { confirmQuorumLoss } from "../../session/confirm.ts";
import { findReadyMasters, queryCluster, queryEtcdMembers } from "../../session/query_cluster.ts";
import { loadCluster, type LoadedCluster } from "../../session/load_cluster.ts";
import { updateLoadBalancers } from "../../session/update_load_balancers.ts";
import {
  describeDestruction,
  describeReset,
  destructionFields,
  followUpSteps,
  resetFields,
} from "./reset_view.ts";
import { clusterArguments } from "../../output/error_report.ts";

/** The options of `hakube reset`. */
export type ResetOptions = OperationOptions & {
  readonly all?: true | undefined;
  /** Whether to log in to the nodes and clean them. */
  readonly clean: boolean;
  readonly confirm?: string | undefined;
  /** In seconds. */
  readonly drainTimeout: number;
  readonly force?: true | undefined;
  readonly forceQuorumLoss?: string | undefined;
  readonly otherCluster?: true | undefined;
  readonly purgePackages?: true | undefined;
};

/**
 * `hakube reset`: removes nodes from the cluster, or destroys the cluster.
 * @returns one outcome per node; none after a dry run
 */
export async function runReset(
  path: string,
  names: readonly string[],
  options: ResetOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  checkArguments(names, options);
  const cluster = await loadCluster(path, { ...options, allowEdited: true }, context);
  checkConfirmations(cluster, options);
  return options.all
    ? await destroyCluster(path, cluster, options, context)
    : await removeNodes(path, cluster, [...new Set(names)], options, context);
}

/** Connect, plan, confirm, reset, report. */
async function removeNodes(
  path: string,
  cluster: LoadedCluster,
  names: readonly string[],
  options: ResetOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { plan: { definition }, assets: { clusterRecord } } = cluster;
  if (clusterRecord === undefined) assertKnown(names, localNames(cluster));
  // Machines of another cluster can be cleaned before this cluster is installed.
  if (!options.otherCluster) assertClusterInstalled(cluster);

  const nodes = options.clean
    ? allNodes(definition).filter(({ nodeName }) => names.includes(nodeName))
    : [];
  await using session = await ClusterSession.open(path, cluster, nodes, options, context, {
    allowOtherCluster: options.otherCluster ? names : [],
  });
  const plan = clusterRecord === undefined ? planCleaning(names, session) : await session.check(
    definition.masters.filter(({ nodeName }) => !names.includes(nodeName)),
    () => planRemoval(names, options, session),
  );
  const summary = {
    text: describeReset(plan, definition.clusterName, options),
    document: resetFields(definition.clusterName, plan),
  };
  if (!await session.confirmPlan(summary, "Remove these nodes from the cluster?")) return [];

  const outcomes = await session.watch(() =>
    resetNodes(session.runs, plan, resetSettings(options), session.show)
  );

  if (!outcomes.every(({ state }) => state === "ok")) return outcomes;
  const updated = plan.coordinator === undefined
    ? []
    : await removeFromLoadBalancers(path, names, session, options, context);
  if (!options.json && !options.quiet) {
    context.terminal.err(
      followUpSteps(clusterArguments(path, options.assetsDir), definition, plan),
    );
  }
  return [...outcomes, ...updated];
}

/** Removes former masters from the load balancers on the other nodes. */
async function removeFromLoadBalancers(
  path: string,
  names: readonly string[],
  session: ClusterSession,
  options: ResetOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { definition } = session.cluster.plan;
  const masters = definition.masters.filter(({ nodeName }) => !names.includes(nodeName));
  if (masters.length === definition.masters.length) return [];
  const plan = planCluster({ ...definition, masters });
  return await updateLoadBalancers(path, { session, plan, except: names }, options, context);
}

/** Connect, confirm, clean all machines, rename the cluster's record, report. */
async function destroyCluster(
  path: string,
  cluster: LoadedCluster,
  options: ResetOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { plan: { definition }, assets } = cluster;
  const nodes = allNodes(definition);
  const names = nodes.map(({ nodeName }) => nodeName);
  await using session = await ClusterSession.open(path, cluster, nodes, options, context, {
    allowOtherCluster: options.otherCluster ? names : [],
  });
  const { failures } = session.runs;
  const summary = {
    text: describeDestruction(definition, failures, session.nodesOfOtherClusters),
    document: destructionFields(definition, failures, session.nodesOfOtherClusters),
  };
  const question = `Destroy the cluster ${quote(definition.clusterName)}?`;
  if (!await session.confirmPlan(summary, question)) return [];

  const outcomes = await session.watch(() =>
    cleanNodes(session.runs, names, resetSettings(options), session.show)
  );
  if (!outcomes.every(({ state }) => state === "ok")) return outcomes;

  const retired = await retireClusterRecord(context.ports, assets.directory);
  if (retired !== undefined && !options.json && !options.quiet) {
    context.terminal.err(safeLines([
      "",
      `Renamed ${assets.directory}/cluster.json to ${retired}`,
      "The secrets in the assets are kept for the next cluster.",
      `To install the cluster again: hakube install ${clusterArguments(path, options.assetsDir)}`,
    ]));
  }
  return outcomes;
}

/** @throws UsageError, PreconditionError */
async function planRemoval(
  names: readonly string[],
  { forceQuorumLoss, clean }: ResetOptions,
  session: ClusterSession,
): Promise<ResetPlan> {
  const members = await queryEtcdMembers(session);
  await assertKnownToCluster(names, session, members);
  return planReset({
    definition: session.cluster.plan.definition,
    names,
    facts: new Map([...session.runs.nodes].map(([name, { facts }]) => [name, facts])),
    ready: new Set((await findReadyMasters(session)).map(({ node }) => node.nodeName)),
    failures: clean
      ? session.runs.failures
      : new Map(names.map((name) => [name, { message: "you used --no-clean" }])),
    foreign: session.nodesOfOtherClusters,
    members,
    forceQuorumLoss: forceQuorumLoss !== undefined,
  });
}

/**
 * Before this cluster is installed, only machines of another cluster can be reset. There is no cluster to remove them
 * from, so they are only cleaned.
 * @throws PreconditionError for any other machine; ConnectionError
 */
function planCleaning(
  names: readonly string[],
  { cluster, nodesOfOtherClusters, runs }: ClusterSession,
): ResetPlan {
  const nodes = names.map((name) => {
    const failure = runs.failures.get(name);
    if (failure !== undefined) throw failure;
    if (!nodesOfOtherClusters.has(name)) assertClusterInstalled(cluster);
    return { name, peerUrl: "", unreachable: undefined, isOfOtherCluster: true };
  });
  return { coordinator: undefined, nodes };
}

function resetSettings(options: ResetOptions): ResetSettings {
  return {
    drainSeconds: options.drainTimeout,
    force: options.force ?? false,
    forceQuorumLoss: options.forceQuorumLoss !== undefined,
    purgePackages: options.purgePackages ?? false,
  };
}

/** @throws UsageError unless there are either names or `--all` */
function checkArguments(names: readonly string[], { all, confirm, clean }: ResetOptions): void {
  if (all && names.length > 0) {
    throw new UsageError("--all cannot be combined with names of nodes", [
      "remove --all, or remove the names to reset every node",
    ]);
  }
  if (!all && names.length === 0) {
    throw new UsageError("no node was named", ["name nodes, or reset the whole cluster: --all"]);
  }
  if (all && !clean) {
    throw new UsageError("--all cannot be combined with --no-clean", [
      "to destroy the cluster, hakube has to clean its machines: remove --no-clean",
    ]);
  }
  if (!all && confirm !== undefined) {
    throw new UsageError("--confirm requires --all", [
      "remove --confirm, or use --all without names to reset every node",
    ]);
  }
}

/** @throws UsageError unless options that can destroy the cluster contain its name */
function checkConfirmations(
  { plan: { definition: { clusterName } } }: LoadedCluster,
  { all, confirm, forceQuorumLoss }: ResetOptions,
): void {
  if (all && confirm !== clusterName) {
    throw new UsageError(`--all destroys the cluster ${quote(clusterName)} and all its data`, [
      `to confirm, add: --confirm ${clusterName}`,
    ]);
  }
  confirmQuorumLoss(forceQuorumLoss, clusterName);
}

/** Names of the nodes in the definition and in the assets. */
function localNames({ plan, assets }: LoadedCluster): string[] {
  const defined = allNodes(plan.definition).map(({ nodeName }) => nodeName);
  return [...defined, ...removedNodes(assets.manifest, plan)];
}

/**
 * A name that is not in the definition or the assets may still be a node of the cluster, or the name or id of an etcd
 * member.
 * @throws UsageError
 */
async function assertKnownToCluster(
  names: readonly string[],
  session: ClusterSession,
  members: readonly EtcdMember[] | undefined,
): Promise<void> {
  const local = localNames(session.cluster);
  if (names.every((name) => local.includes(name))) return;
  const { answers } = await queryCluster(session, "versions", session.masters);
  const nodes = [...answers.values()].flatMap(({ nodes }) => parseNodes(nodes))
    .map(({ name }) => name);
  // The member of a defined master must be removed by the master's name, so that its machine is cleaned too.
  const urls = session.cluster.plan.definition.masters.map(peerUrl);
  const orphans = (members ?? []).filter((member) => !urls.includes(member.peerUrl));
  const orphanNames = orphans.flatMap(({ name, id }) => [name, id]);
  assertKnown(names, [...local, ...new Set([...nodes, ...orphanNames])]);
}

function assertKnown(names: readonly string[], known: readonly string[]): void {
  for (const name of names) {
    if (name !== "" && known.includes(name)) continue;
    throw new UsageError(
      `there is no node ${quote(name)} in the definition, the assets or the cluster`,
      [didYouMean(name, known)],
    );
  }
}
