/** This folder runs the boot scripts, and decides which master creates a new cluster. */

import { assertSameApiServerFiles } from "../../assets/api_server_files.ts";
import { recordOpenFirewall } from "../../assets/cluster_record.ts";
import { assertSameAddress } from "../../assets/cluster_settings.ts";
import { readKubernetesCA } from "../../assets/kubernetes_ca.ts";
import { recordTaints } from "../../assets/recorded_taints.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { observe } from "../../cluster/observe.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { answersTo, kubernetesNodes } from "../../cluster/facts/facts.ts";
import { parsePairs } from "../../cluster/facts/master_state.ts";
import { namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { InterruptedError, UsageError } from "../../errors.ts";
import { noAddons, planAddons } from "../addons/addons.ts";
import { ask, type Change, type Operation, type Stage, type StageWork } from "../change.ts";
import { nodesWithUncheckedRange, restorePodRanges } from "../etcd/pod_ranges.ts";
import { repairStages } from "../etcd/repair_restored.ts";
import { loadBalancerStages } from "../load_balancers.ts";
import { scriptsOf } from "../planned_scripts.ts";
import { OperationSequence } from "../sequence.ts";
import { planPackService } from "../serve_pack.ts";
import { describeChanges } from "../settings/settings.ts";
import { hasEtcdSettings } from "../upgrade/installed_versions.ts";
import { noRelease, planAddressRelease } from "../virtual_ip.ts";
import { firewallStage, type PreflightChoices, quickPreflight } from "./check_machines.ts";
import { assertNoUpdate, assertScriptsCanRun, mayHaveOldEtcd } from "../../earlier/clusters.ts";
import {
  comparisonHint,
  describeScripts,
  firstSteps,
  installHeading,
  installPlanFields,
  leftOutHint,
  loadBalancerNote,
} from "./install_plan.ts";
import { Installation } from "./installation.ts";
import type { BootstrapRequest } from "./plan_bootstrap.ts";
import { describeRestarts, orderRiskyRuns } from "./restarts.ts";

export interface InstallRequest extends PreflightChoices {
  /** None for all nodes. */
  readonly names: readonly string[];
  /** Whether a new cluster may start without some of its masters. */
  readonly allowPartial: boolean;
}

/** Runs the boot scripts: for a new cluster, for new nodes, or to repair nodes. */
export function install(request: InstallRequest): Operation {
  if (request.opensFirewall && request.names.length > 0) {
    throw new UsageError("--open-firewall does not work for single nodes", [
      "use it for all nodes, because each node has rules for the others: " +
      "hakube install --open-firewall DEFINITION",
    ]);
  }
  return {
    installsKeys: true,
    appliesAddons: request.names.length === 0,
    async prepare({ plan, assets }) {
      await assertScriptsCanRun(plan, assets);
      assertSameAddress(assets.clusterRecord ?? {}, plan);
      return selectNodes(plan, request.names);
    },
    plan: (cluster) => planInstall(cluster, request),
  };
}

async function planInstall(cluster: LiveCluster, request: InstallRequest): Promise<Change> {
  const { plan, assets, assets: { clusterRecord: before } } = cluster;
  const nodes = selectNodes(plan, request.names);
  const [planned] = await Promise.all([
    planInstallation(cluster, nodes, request.allowPartial),
    // Loading the CA takes a moment, which hakube has while it waits for the masters. The runs report a damaged one.
    readKubernetesCA(assets).catch(() => {}),
  ]);
  const { bootstrap, changed, joiningMasters } = planned;
  if (joiningMasters.length > 0) assertSameApiServerFiles(assets.clusterRecord ?? {}, plan);
  const leftOut = describeChanges(assets.clusterRecord ?? {}, plan);
  const hasMasters = nodes.some(({ role }) => role === "master");
  const release = hasMasters ? await planAddressRelease(cluster) : noRelease;
  const working = cluster.masters.filter((one) => one.greeting.controlPlane).map((one) => one.node);
  const addons = request.names.length > 0 ? noAddons : await planAddons(cluster, namesOf(working));
  const service = await planPackService(cluster, { verifies: true, startsMirrors: true });
  const repairs = repairStages(cluster, { onlyIfReady: true });
  const isLastForWorkers = repairs.length === 0;
  const updated = nodes.filter(({ nodeName }) => changed.includes(nodeName));
  return {
    document: {
      ...installPlanFields(plan, nodes, planned, assets.directory, leftOut),
      ...addons.fields,
    },
    observed: planned.observed,
    heading: installHeading(plan.definition, bootstrap),
    stages: [
      ...(request.opensFirewall ? [firewallStage(cluster, nodes)] : []),
      ...service.stages,
      ...release.stages,
      ...await joiningStages(cluster, nodes, joiningMasters),
      bootScriptStage(cluster, "run the boot scripts", nodes, { planned, isLastForWorkers }),
      ...repairs,
      ...addons.stages,
    ],
    hints: [...comparisonHint(changed.length, nodes.length), ...leftOutHint(leftOut)],
    notes: [
      ...await describeRestarts(cluster, updated),
      ...loadBalancerNote(plan.definition, joiningMasters),
      ...release.notes,
      ...addons.notes,
    ],
    checkMachines: () => quickPreflight(cluster, nodes, { ...request, pack: service.pack }),
    // A new cluster has no record before its boot scripts have run.
    ...request.opensFirewall &&
      { verify: () => recordOpenFirewall(cluster.ports, assets.directory) },
    confirmation: ask("Run these scripts as root on these machines?"),
    nextSteps: () => before ? leftOutHint(leftOut) : firstSteps(assets.directory, plan.definition),
  };
}

/** Tells the load balancers on existing nodes about joining masters, unless their own boot scripts will do it in time. */
export async function joiningStages(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
  joiningMasters: readonly string[],
): Promise<Stage[]> {
  const { plan } = cluster;
  const isInTime = plan.definition.loadBalancer.type === "local" &&
    nodes.length === plan.nodes.length;
  if (joiningMasters.length === 0 || isInTime) return [];
  return await loadBalancerStages(cluster, plan, joiningMasters);
}

/**
 * Runs the boot scripts of these nodes in parallel.
 * @param options.planned without it, the stage decides at its start how the nodes form the cluster
 */
export function bootScriptStage(
  cluster: LiveCluster,
  title: string,
  nodes: readonly NodeDefinition[],
  { planned, postponed, isLastForWorkers = false, work = bootScriptWork(cluster, nodes) }: {
    planned?: Installation;
    postponed?: BootstrapRequest["postponed"];
    isLastForWorkers?: boolean;
    work?: StageWork;
  } = {},
): Stage {
  const { plan, assets: { directory } } = cluster;
  const known = planned ?? { inProgress: [], changed: [] };
  const mayReturn = planned === undefined || planned.bootstrap.returning !== undefined;
  const restored = nodesWithUncheckedRange(cluster);
  const current = async () => planned ??= await planInstallation(cluster, nodes, false, postponed);
  const run = async (sequence: OperationSequence): Promise<void> => {
    const installation = await current();
    const turns = await orderRiskyRuns(cluster, nodes);
    const ranges = new OperationSequence(sequence.runs);
    const beforeFinalSteps = (): Promise<void> => restorePodRanges(ranges, restored, cluster.say);
    const outcomes = await installation.run({ turns, isLastForWorkers, beforeFinalSteps });
    sequence.add(...outcomes, ...ranges.outcomes);
    await recordTaints(cluster.ports, cluster.assets, plan.definition);
    if (sequence.failed !== undefined || !installation.clusterPhaseSkipped) return;
    throw new InterruptedError("stopped before the final steps, which configure the cluster", [
      "run the same command again to finish",
    ]);
  };
  return {
    title,
    work,
    repairs: namesOf(nodes),
    details: describeScripts(plan, nodes, known, directory),
    effects: namesOf(nodes).map((node) => ({ kind: "join", node })),
    // Without a check, the greetings are not read again, so hakube can still attach to runs in progress.
    ...(planned === undefined &&
      { check: async () => ({ work, observed: (await current()).observed }) }),
    document: async () => installPlanFields(plan, nodes, await current(), directory),
    runs: {
      nodes: [...new Set([...namesOf(nodes), ...restored])],
      scripts: scriptsOf([mayReturn && "allow_return", restored.length > 0 && "restore_pod_range"]),
      run,
    },
  };
}

/** A machine that has not joined has nothing to lose, and may be the cure for a weak cluster. */
function bootScriptWork(
  { assets, runs }: LiveCluster,
  nodes: readonly NodeDefinition[],
): StageWork {
  const joined = namesOf(nodes).filter((name) => runs.nodes.get(name)?.greeting.joined);
  if (assets.clusterRecord === undefined || joined.length === 0) {
    return { exemptBecause: "none of these machines is in a cluster" };
  }
  const masters = namesOf(nodes.filter(({ role }) => role === "master"));
  return {
    kind: "boot-script",
    nodes: joined,
    ...masters.length > 0 && masters.length < nodes.length &&
      { alternative: `to repair only the masters: hakube install DEFINITION ${masters.join(" ")}` },
  };
}

async function planInstallation(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
  allowPartial: boolean,
  postponed?: readonly string[],
): Promise<Installation> {
  const installation = await Installation.plan({
    ...cluster,
    nodes,
    allowPartial,
    postponed,
    onEvent: cluster.show,
  });
  const { plan, assets: { clusterRecord } } = cluster;
  if (clusterRecord === undefined) return installation;
  if (namesOf(nodes).some((name) => cluster.runs.nodes.get(name)?.greeting.joined)) {
    installation.observed = await observe(cluster, { kubernetesNodes });
  }
  if (!mayHaveOldEtcd(clusterRecord)) return installation;
  const masters = cluster.masters.filter(({ node, greeting }) =>
    installation.changed.includes(node.nodeName) && greeting.etcdData
  );
  const { answers } = await observe(
    cluster,
    { answers: answersTo("masters", "versions") },
    masters.map(({ node }) => node),
  );
  const outdated = [...answers].filter(([name, { etcdFiles }]) => {
    const files = parsePairs(etcdFiles, " ");
    return !hasEtcdSettings(plan, name, (path) => files.find(([, file]) => file === path)?.[0]);
  });
  assertNoUpdate(plan.definition.clusterName, outdated.map(([name]) => name), []);
  return installation;
}
