/**
 * This folder is the one planner for `install`, `upgrade` and `apply`. It finds what differs between a cluster and its
 * definition, orders the tasks that follow, and turns them into stages. Start with `order_tasks.ts`.
 */

import { replaceSettings } from "../../assets/cluster_record.ts";
import {
  type ComparedCluster,
  compareLiveCluster,
} from "../../cluster/compare/compare_live_cluster.ts";
import { greetingsOf, type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { withoutGone } from "../../cluster/lost_workers.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { readyMasters } from "../../cluster/facts/facts.ts";
import { allNodes, type NodeDefinition } from "../../definition/cluster_definition.ts";
import type { PackSupport } from "../../preflight/check_pack.ts";
import type { PreflightReport } from "../../preflight/preflight_report.ts";
import { newSnapshotPath } from "../../snapshots/take_snapshot.ts";
import { noAddons, planAddons } from "../addons/addons.ts";
import { quickPreflight } from "../install/check_machines.ts";
import { loadBalancerNote } from "../install/install_plan.ts";
import { planForNodes } from "../install/plan_bootstrap.ts";
import type { Plan, Stage } from "../plan.ts";
import { upgradeRehearsal } from "../rehearsal/rehearsal_stage.ts";
import { planPackService } from "../serve_pack.ts";
import { findCorrectedSettings } from "../settings/check_settings.ts";
import { divideSettings } from "../settings/settings_in_steps.ts";
import { removedFlagNotes, undoneEdits } from "../upgrade/check_edits.ts";
import { assertPackagesExist } from "../upgrade/check_packages.ts";
import { upgradeNotes } from "../upgrade/describe_upgrade.ts";
import { installedVersions } from "../upgrade/installed_versions.ts";
import { lookAhead } from "../upgrade/look_ahead.ts";
import { changedNodes, changesEtcdData, upgradedNodes } from "../upgrade/plan_upgrade.ts";
import { noRelease, planAddressRelease } from "../virtual_ip.ts";
import { assertTasksCanRun } from "../planner/check_tasks.ts";
import { findDifferences } from "../planner/differences.ts";
import { changesCluster, changesVersions, namesIn, orderTasks } from "../planner/order_tasks.ts";
import { stagesOf } from "../planner/task_stages.ts";
import type { Differences } from "./differences.ts";
import { hasTask, type Task } from "./order_tasks.ts";
import {
  type ChangeRequest,
  type ComparedSituation,
  type Comparison,
  isOff,
  type Situation,
} from "./situation.ts";
import { joiningMasters } from "./task_stages.ts";

/** The part of the whole plan that a command carries out. */
export interface Filter {
  readonly installsNodes: boolean;
  readonly nodes: (seen: ComparedCluster["observed"]) => readonly NodeDefinition[];
  readonly keeps: (
    task: Task,
    found: Differences,
    seen: Pick<Comparison, "settings" | "differences">,
  ) => boolean;
}

/** Reads the cluster, compares it with the definition, and orders the tasks that the filter keeps. */
export async function findTasks(
  cluster: LiveCluster,
  request: ChangeRequest,
  filter: Filter,
): Promise<ComparedSituation> {
  const { spec: { definition }, assets, runs } = cluster;
  // The greetings are those of the login, a moment ago.
  if (greetingsOf(runs).values().some(({ run }) => run !== null)) await refreshGreetings(cluster);
  const inEffect = await compareLiveCluster(cluster);
  const chosen = filter.nodes(inEffect.observed);
  const settings = findCorrectedSettings(cluster, inEffect.observed) ?? assets.clusterRecord ?? {};
  const found = await findDifferences(cluster, inEffect, settings, request, {
    ...filter,
    chosen,
  });
  const steps = await divideSettings(cluster, inEffect, settings, upgradedNodes(found.upgrade));
  const differences = steps === undefined ? found : {
    ...found,
    changesSettings: found.changesSettings && steps.before !== undefined,
    addsSettings: steps.after !== undefined,
  };
  const tasks = orderTasks(differences, request.removesNodes ?? false).filter((task) =>
    filter.keeps(task, differences, { ...inEffect, settings })
  );
  const early = namesIn(tasks.slice(0, Math.max(0, tasks.findIndex(changesCluster))), "install");
  // A worker that misses a new address of the API could not return.
  const canWait = (node: NodeDefinition): boolean =>
    !chosen.includes(node) || !changesVersions(differences) && !differences.changesAddress;
  const present = withoutGone(cluster, allNodes(definition)).filter((node) =>
    (!differences.missing.includes(node.nodeName) || early.includes(node.nodeName)) &&
    !(isOff(cluster, node) && canWait(node))
  );
  const snapshot = changesEtcdData(differences.upgrade) ? newSnapshotPath(cluster) : undefined;
  const compared = { ...inEffect, request, settings, steps, present, snapshot };
  return { cluster, request, chosen, differences, tasks, compared };
}

/** The stages of some tasks, and all that a plan says about them. */
export interface PlannedTasks extends Pick<Plan, "stages" | "observed" | "risks"> {
  /** For the command's JSON. */
  readonly fields: object;
  readonly notes: readonly string[];
  readonly checkMachines: () => Promise<PreflightReport | undefined>;
}

/** Turns tasks into stages. @throws if they would lose settings, or if one of them is not possible */
export async function planTasks(situation: Situation): Promise<PlannedTasks> {
  const { cluster, request, tasks, compared, installation } = situation;
  if (compared !== undefined) assertTasksCanRun({ ...situation, compared });
  const service = hasTask(tasks, "pack")
    ? await planPackService(cluster, { verifies: installation !== undefined, startsMirrors: true })
    : { stages: [] };
  const stages: Stage[] = [];
  for (const task of tasks) {
    if (task.kind === "release-address" || task.kind === "addons") continue;
    if (compared !== undefined && task === tasks.find(changesCluster)) {
      stages.push(...upgradeRehearsal({ ...situation, compared }));
    }
    stages.push(...task.kind === "pack" ? service.stages : await stagesOf(task, situation));
  }
  // These two depend on whether the plan has other stages.
  const release = hasTask(tasks, "release-address") && stages.length > 0
    ? await planAddressRelease(cluster)
    : noRelease;
  const ready = workingMasters(situation);
  const mustRead = stages.length === 0 && ready.length > 0;
  const addons = hasTask(tasks, "addons")
    ? await planAddons(cluster, ready, { ...request, mustRead })
    : noAddons;
  const outlook = compared && await describeVersions({ ...situation, compared });
  return {
    stages: [...release.stages, ...stages, ...addons.stages],
    observed: compared?.observed ?? installation?.observed,
    risks: outlook?.risks ?? [],
    fields: { ...outlook?.fields, ...addons.fields },
    notes: [
      ...outlook?.notes ?? [],
      ...loadBalancerNote(cluster.spec.definition, joiningMasters(situation)),
      ...release.notes,
      ...addons.notes,
    ],
    checkMachines: () => checkMachines(situation, service.pack),
  };
}

function workingMasters({ cluster, compared }: Situation): string[] {
  if (compared !== undefined) return readyMasters(cluster.spec.definition, compared.observed);
  return cluster.masters.filter(({ greeting }) => greeting.controlPlane).map(({ node }) =>
    node.nodeName
  );
}

/** Says what an upgrade interrupts, undoes and would break. */
async function describeVersions(
  { cluster, compared, tasks, differences: { upgrade } }: ComparedSituation,
): Promise<Pick<PlannedTasks, "fields" | "notes" | "risks">> {
  const { fields, notes, risks } = await lookAhead(
    cluster,
    installedVersions(cluster, compared.observed),
    upgrade,
  );
  const listsEdits = hasTask(tasks, "settings");
  return {
    fields,
    risks,
    notes: [
      ...listsEdits ? [] : undoneEdits(upgrade, compared.differences),
      ...removedFlagNotes(cluster.spec, upgrade, compared.observed.nodes),
      ...upgradeNotes(cluster.spec.definition, upgrade, compared.present, compared.request),
      ...notes,
    ],
  };
}

/** Checks the machines that get a boot script or new versions, with the versions that they will have by then. */
async function checkMachines(
  { cluster, request, differences, tasks, installation }: Situation,
  pack: PackSupport | undefined,
): Promise<PreflightReport | undefined> {
  const { upgrade, postponed = [] } = differences;
  const { spec, assets, runs } = cluster;
  await assertPackagesExist(cluster, upgradedNodes(upgrade), pack);
  const scripted = (["install", "fix", "update"] as const).flatMap((kind) => namesIn(tasks, kind));
  const names = [...new Set([...scripted, ...upgradedNodes(upgrade)])];
  if (names.length === 0) return undefined;
  const nodes = selectNodes(spec, names);
  const upgraded = [...changedNodes(upgrade), ...postponed];
  if (installation === undefined) {
    const { kubernetesVersion: version, etcdVersion, containerdVersion } = spec.definition;
    const target = {
      kubeadmVersion: version,
      kubeletVersion: version,
      etcdVersion,
      containerdVersion,
    };
    const expected = [...runs.nodes].map(([name, { greeting: now, hasSkippedWait }]) => {
      const greeting = upgraded.includes(name) ? { ...now, ...target } : now;
      return [name, { greeting, hasSkippedWait }] as const;
    });
    const connected = { nodes: new Map(expected), failures: runs.failures };
    await planForNodes({ spec, assets, nodes, allowPartial: false }, connected);
  }
  return await quickPreflight(cluster, nodes, { ...request, pack }, upgraded);
}

/** Records the settings that the cluster really has, if the assets have others. A change of settings starts from them. */
export async function correctSettings({ cluster, compared }: ComparedSituation): Promise<void> {
  const corrected = findCorrectedSettings(cluster, compared.observed);
  if (corrected !== undefined) {
    await replaceSettings(cluster.ports, cluster.assets.directory, corrected);
  }
}
