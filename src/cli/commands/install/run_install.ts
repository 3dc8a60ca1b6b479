import { assetsOption } from "../../../assets/asset_inventory.ts";
import { assertSameAddress } from "../../../assets/cluster_settings.ts";
import type { ClusterDefinition, NodeDefinition } from "../../../definition/cluster_definition.ts";
import { InterruptedError, UsageError } from "../../../errors.ts";
import {
  assertNoUpdate,
  assertScriptsCanRun,
} from "../../../operations/install/earlier_clusters.ts";
import { Installation } from "../../../operations/install/installation.ts";
import { hasEtcdSettings } from "../../../cluster/state/upgrade_state.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import { safe, safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { ClusterSession } from "../../session/cluster_session.ts";
import { finishEarlierRestore, pendingRepairs } from "../../session/finish_restore.ts";
import { loadCluster, type LoadedCluster, selectNodes } from "../../session/load_cluster.ts";
import { findOutsideFiles } from "../../session/outside_files.ts";
import { findReadyMasters, queryCluster } from "../../session/query_cluster.ts";
import { updateLoadBalancers } from "../../session/update_load_balancers.ts";
import { openFirewalls, parseIgnoredChecks, quickPreflight } from "../preflight/run_preflight.ts";
import { describeInstallation, installPlanFields } from "./install_view.ts";
import { clusterArguments } from "../../output/error_report.ts";

/** The options of `hakube install`. */
export interface InstallOptions extends OperationOptions {
  readonly ignorePreflight?: string | undefined;
  readonly allowEdited?: true | undefined;
  readonly allowPartial?: true | undefined;
  readonly openFirewall?: true | undefined;
}

/**
 * `hakube install`: load, connect, plan, preflight, confirm, run, report.
 * @returns one outcome per node; none after a dry run
 */
export async function runInstall(
  path: string,
  names: readonly string[],
  options: InstallOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  // Report wrong names before logging in anywhere.
  const ignored = parseIgnoredChecks(options.ignorePreflight);
  assertFirewallOption(options, names);
  const cluster = await loadInstallable(path, options, context);
  const { plan, assets } = cluster;
  const nodes = selectNodes(plan, names);

  await using session = await ClusterSession.open(path, cluster, nodes, options, context, {
    showsAllMasters: false,
    installsKeys: true,
  });
  const installation = await planInstallation(session, nodes, options, context);
  const paths = { ...options, definition: path };
  await printInstallationPlan(session, installation, nodes, paths, context);

  // It is too late to measure a node that is already being installed.
  const idle = nodes.filter(({ nodeName }) => !installation.inProgress.includes(nodeName));
  const checks = { ...paths, ignored };
  await quickPreflight(session, idle, checks, context);

  if (!await session.confirm("Run these scripts as root on these machines?")) return [];
  if (options.openFirewall) await openFirewalls(session, idle, checks, context);
  const updated = await updateOtherNodes(path, session, installation, nodes, options, context);
  if (!mayJoin(plan.definition, updated)) return updated;
  const outcomes = [...await session.watch(() => installation.run()), ...updated];

  if (outcomes.some(({ state }) => state !== "ok")) return outcomes;
  if (installation.clusterPhaseSkipped) {
    throw new InterruptedError("stopped before the final steps, which configure the cluster", [
      "run the same command again to finish",
    ]);
  }
  if (pendingRepairs(cluster).length > 0 && await areAllMastersReady(session)) {
    const repaired = await finishEarlierRestore(path, cluster, options, context);
    return [...outcomes, ...repaired];
  }
  const isFirst = assets.clusterRecord === undefined;
  if (isFirst && !options.json && !options.quiet) {
    context.terminal.err(nextSteps(path, options.assetsDir));
  }
  return outcomes;
}

async function loadInstallable(
  path: string,
  options: InstallOptions,
  context: CommandContext,
): Promise<LoadedCluster> {
  const load = { ...options, allowEdited: options.allowEdited ?? false, changesSettings: true };
  const cluster = await loadCluster(path, load, context);
  await assertScriptsCanRun(cluster.plan, cluster.assets);
  assertSameAddress(cluster.assets.clusterRecord ?? {}, cluster.plan);
  return cluster;
}

function assertFirewallOption({ openFirewall }: InstallOptions, names: readonly string[]): void {
  if (!openFirewall || names.length === 0) return;
  throw new UsageError("--open-firewall does not work for single nodes", [
    "use it for all nodes, because each node has rules for the others: " +
    "hakube install --open-firewall DEFINITION",
  ]);
}

async function areAllMastersReady(session: ClusterSession): Promise<boolean> {
  return (await findReadyMasters(session)).length ===
    session.cluster.plan.definition.masters.length;
}

/**
 * keepalived on a joining master would claim the virtual IP if another master did not know it.
 * @param updated one outcome per node that got the new list of masters
 */
function mayJoin({ loadBalancer }: ClusterDefinition, updated: readonly NodeOutcome[]): boolean {
  const isOptional = loadBalancer.type === "local";
  return updated.every(({ state }) => state === "ok" || (isOptional && state === "unreachable"));
}

/** Tells the load balancers on existing nodes about joining masters, unless their own boot scripts will do it in time. */
async function updateOtherNodes(
  path: string,
  session: ClusterSession,
  { joiningMasters }: Installation,
  nodes: readonly NodeDefinition[],
  options: InstallOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { plan } = session.cluster;
  const isInTime = plan.definition.loadBalancer.type === "local" &&
    nodes.length === plan.nodes.length;
  if (joiningMasters.length === 0 || isInTime) return [];
  const change = { session, plan, except: joiningMasters };
  return await updateLoadBalancers(path, change, options, context);
}

/** After an unfinished `apply`, a cluster of hakube 0.1.0 has recorded settings, but may still have its old etcd. */
async function assertEtcdIsUpdated(
  session: ClusterSession,
  changed: readonly string[],
): Promise<void> {
  const { plan, assets: { clusterRecord } } = session.cluster;
  if (clusterRecord === undefined || clusterRecord.createdWith !== undefined) return;
  const masters = session.masters.filter(({ node, facts }) =>
    changed.includes(node.nodeName) && facts.etcdData
  );
  const { answers } = await queryCluster(session, "versions", masters);
  const outdated = [...answers].filter(([name, answer]) => !hasEtcdSettings(plan, name, answer));
  assertNoUpdate(plan.definition.clusterName, outdated.map(([name]) => name), []);
}

async function planInstallation(
  session: ClusterSession,
  nodes: readonly NodeDefinition[],
  { allowPartial, concurrency }: InstallOptions,
  { ports, startedBy }: CommandContext,
): Promise<Installation> {
  const { runs, stop, show, cluster: { plan, assets } } = session;
  const request = { plan, assets, nodes, concurrency, startedBy: startedBy() };
  const installation = await Installation.plan({
    ...request,
    allowPartial: allowPartial ?? false,
    runs,
    ports,
    stop,
    onEvent: show,
  });
  await assertEtcdIsUpdated(session, await installation.changedScripts());
  return installation;
}

async function printInstallationPlan(
  session: ClusterSession,
  installation: Installation,
  nodes: readonly NodeDefinition[],
  paths: { readonly assetsDir: string; readonly definition: string },
  context: CommandContext,
): Promise<void> {
  const { plan } = session.cluster;
  const outside = await findOutsideFiles(plan.definition, paths.definition, context);
  const { bootstrap, inProgress, joiningMasters } = installation;
  const changed = await installation.changedScripts();
  const summary = { bootstrap, inProgress, changed, joiningMasters };
  session.printPlan({
    text: safe`${describeInstallation(plan, nodes, summary, paths)}${
      safeLines(outside.map(({ line }) => `not in the definition's directory: ${line}`))
    }`,
    document: installPlanFields(plan, nodes, summary, paths.assetsDir),
  });
}

/** What a user does after a cluster was installed. */
export function nextSteps(path: string, assetsDir: string): SafeText {
  return safeLines([
    "",
    "Use the cluster:",
    `  hakube kubeconfig ${clusterArguments(path, assetsDir)} --merge`,
    `Back up the directory ${assetsDir}. Without it you cannot add nodes or renew certificates:`,
    `  hakube assets export cluster.age${assetsOption(assetsDir)}`,
  ]);
}
