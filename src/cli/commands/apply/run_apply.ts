import {
  formatSetting,
  hasOtherSettings,
  oldAddresses,
  type RecordedSettings,
  settingChanges,
} from "../../../assets/cluster_settings.ts";
import { replaceSettings } from "../../../assets/cluster_record.ts";
import { sha256 } from "../../../assets/digest.ts";
import { isNewDefault } from "../../../assets/earlier_releases/defaults.ts";
import { assertScriptsCanRun } from "../../../operations/install/earlier_clusters.ts";
import type { NodeDefinition } from "../../../definition/cluster_definition.ts";
import { hasJoinedItself } from "../../../plan/autoscaling.ts";
import { isRenewalDue } from "../../../cluster/certificates/renewal_due.ts";
import { parseNodes } from "../../../cluster/state/cluster_state.ts";
import { isEmpty, planUpgrade } from "../../../operations/upgrade/plan_upgrade.ts";
import type { ClusterPlan } from "../../../plan/plan.ts";
import type { NodeFacts } from "../../../runs/launcher.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { assertPackagesExist } from "../../session/check_packages.ts";
import { ClusterSession } from "../../session/cluster_session.ts";
import { finishEarlierRestore, pendingRepairs } from "../../session/finish_restore.ts";
import { loadCluster, type LoadedCluster } from "../../session/load_cluster.ts";
import { queryCluster, queryUpgradeState } from "../../session/query_cluster.ts";
import { runCertsRenew } from "../certs/run_certs_renew.ts";
import { runInstall } from "../install/run_install.ts";
import { runReset } from "../reset/run_reset.ts";
import { queryCertificates, runUpgradeCommand, targetVersions } from "../upgrade/run_upgrade.ts";
import { type ApplyPlan, describeApply } from "./apply_view.ts";
import { assertSettingsCanChange, changeSettings, findCorrectedSettings } from "./run_settings.ts";

/** The options of `hakube apply`. */
export type ApplyOptions = OperationOptions & {
  readonly allowEdited?: true | undefined;
  /** In seconds. */
  readonly drainTimeout: number;
  readonly maxUnavailable: number;
  readonly removeNodes?: true | undefined;
};

/**
 * `hakube apply`: compares the cluster with the definition, asks once, and runs the commands that remove the differences.
 * @returns one outcome per node of the last command; none after a dry run or when nothing differs
 */
export async function runApply(
  path: string,
  options: ApplyOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const allowEdited = options.allowEdited ?? false;
  const load = () => loadCluster(path, { ...options, allowEdited, changesSettings: true }, context);
  const cluster = await load();
  if (cluster.assets.clusterRecord === undefined) {
    return await runInstall(path, [], options, context);
  }
  await assertScriptsCanRun(cluster.plan, cluster.assets);
  const confirmed = await confirmApply(path, cluster, options, context);
  if (confirmed === undefined) return [];
  const { plan, settings } = confirmed;

  const agreed = { ...options, yes: true } as const;
  const install = (names: readonly string[]) => () => runInstall(path, names, agreed, context);
  const upgrades = !isEmpty(plan.upgrade);
  const [installFirst, installLast] = installsLast(plan, settings, cluster.plan)
    ? [[], [...plan.install, ...plan.update]]
    : [plan.install, plan.update];
  return await runPhases([
    [installFirst.length > 0, install(installFirst)],
    [
      plan.repairs.length > 0 && installFirst.length === 0, // otherwise, install has done them
      () => finishEarlierRestore(path, cluster, agreed, context),
    ],
    [
      hasOtherSettings(settings, cluster.plan),
      async () => await changeSettings(path, await load(), agreed, context),
    ],
    [upgrades, () => runUpgradeCommand(path, agreed, context)],
    [installLast.length > 0, install(installLast)],
    [
      options.removeNodes !== undefined && plan.remove.length > 0,
      () => runReset(path, plan.remove, { ...agreed, clean: true }, context),
    ],
    [
      plan.renewsCertificates && !upgrades,
      () => runCertsRenew(path, [], { ...agreed, force: true }, context),
    ],
  ]);
}

type Phase = readonly [isNeeded: boolean, run: () => Promise<NodeOutcome[]>];

/** Stops after a phase in which a node has failed. @returns the outcomes of the last phase that ran */
async function runPhases(phases: readonly Phase[]): Promise<NodeOutcome[]> {
  let outcomes: NodeOutcome[] = [];
  for (const [isNeeded, run] of phases) {
    if (!isNeeded) continue;
    outcomes = await run();
    if (outcomes.some(({ state }) => state !== "ok")) break;
  }
  return outcomes;
}

/**
 * New nodes must not be newer than the masters, and use the new address of the API. Otherwise they come first, because a
 * lost master weakens etcd.
 */
function installsLast(
  { upgrade }: ApplyPlan,
  settings: RecordedSettings,
  plan: ClusterPlan,
): boolean {
  return !isEmpty(upgrade) || oldAddresses(settings, plan).length > 0;
}

/** Shows what differs, and asks. @returns undefined if there is nothing to do */
async function confirmApply(
  path: string,
  cluster: LoadedCluster,
  options: ApplyOptions,
  context: CommandContext,
): Promise<{ readonly plan: ApplyPlan; readonly settings: RecordedSettings } | undefined> {
  const nodes = cluster.plan.nodes.map(({ node }) => node);
  await using session = await ClusterSession.open(path, cluster, nodes, options, context, {
    installsKeys: true,
  });
  const facts = await session.waitUntilIdle();
  const corrected = await findCorrectedSettings(session);
  const settings = corrected ?? cluster.assets.clusterRecord ?? {};
  const found = { nodes, facts, settings };
  const plan = await session.check(nodes, () => planApply(session, found, options, context));
  const removes = options.removeNodes ?? false;
  const changesSettings = hasOtherSettings(settings, cluster.plan);
  const choices = {
    removes,
    changesSettings,
    installsLast: installsLast(plan, settings, cluster.plan),
  };
  const summary = { text: describeApply(plan, choices), document: plan };
  const isDone = !changesSettings && plan.repairs.length === 0 && isEmpty(plan.upgrade) &&
    !plan.renewsCertificates &&
    plan.install.length + plan.update.length + (removes ? plan.remove.length : 0) === 0;
  if (isDone) {
    session.printPlan(summary);
    return undefined;
  }
  if (!await session.confirmPlan(summary, "Change the cluster?")) return undefined;
  if (corrected !== undefined) {
    await replaceSettings(context.ports, cluster.assets.directory, corrected);
  }
  return { plan, settings };
}

/** What the cluster has. */
interface FoundCluster {
  readonly nodes: readonly NodeDefinition[];
  readonly facts: ReadonlyMap<string, NodeFacts>;
  readonly settings: RecordedSettings;
}

async function planApply(
  session: ClusterSession,
  { nodes, facts, settings }: FoundCluster,
  { maxUnavailable }: ApplyOptions,
  { ports }: CommandContext,
): Promise<ApplyPlan> {
  const { plan, assets } = session.cluster;
  const { definition } = plan;
  const install = nodes.filter((node) => isMissing(node, facts.get(node.nodeName)))
    .map(({ nodeName }) => nodeName);
  // A lost master is replaced first, if possible. Then the others are checked again.
  const changesAddress = oldAddresses(settings, plan).length > 0;
  // The same goes for an unfinished restore.
  const isWhole = install.length === 0 && pendingRepairs(session.cluster).length === 0;
  if (isWhole || changesAddress) await assertSettingsCanChange(session);
  const update: string[] = [];
  for (const { nodeName } of nodes) {
    const known = facts.get(nodeName);
    if (known === undefined || install.includes(nodeName)) continue;
    const isCurrent = known.scriptSha256 === sha256(await assets.script(nodeName));
    if (!isCurrent || known.unfinished) update.push(nodeName);
  }
  const state = await queryUpgradeState(session, facts);
  const reached = { ...state, nodes: state.nodes.filter(({ failure }) => failure === undefined) };
  const upgrade = planUpgrade(reached, targetVersions(definition), maxUnavailable);
  await assertPackagesExist(session, upgrade, ports);
  // A compromised worker must not decide which nodes are removed.
  const { answers } = await queryCluster(session, "versions", session.masters);
  const inCluster = new Set(
    [...answers.values()].flatMap((answer) => parseNodes(answer.nodes)).map(({ name }) => name),
  );
  return {
    kind: "ApplyPlan",
    clusterName: definition.clusterName,
    install,
    repairs: pendingRepairs(session.cluster),
    settings: describeChanges(settings, plan),
    upgrade,
    update,
    remove: [...inCluster].filter((name) =>
      !nodes.some(({ nodeName }) => nodeName === name) && !hasJoinedItself(definition, name)
    ),
    renewsCertificates: !isEmpty(upgrade) ||
      isRenewalDue(await queryCertificates(session, ports.clock.now()), definition),
  };
}

/** Describes the settings that will change. */
export function describeChanges(
  record: RecordedSettings,
  plan: ClusterPlan,
): ApplyPlan["settings"] {
  return settingChanges(record, plan).map(({ name, from, to }) => ({
    name,
    from: from === undefined ? undefined : formatSetting(from),
    to: to === undefined ? undefined : formatSetting(to),
    isNewDefault: isNewDefault({ name, from }, plan),
  }));
}

/** Whether the machine answered, but is not a node of the cluster. */
function isMissing({ role }: NodeDefinition, known: NodeFacts | undefined): boolean {
  return known !== undefined && (!known.joined || role === "master" && !known.controlPlane);
}
