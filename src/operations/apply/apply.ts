/**
 * This folder makes a cluster match its definition. It finds the differences, orders the tasks, and borrows the stages
 * of other operations.
 */

import { recordOpenFirewall, replaceSettings } from "../../assets/cluster_record.ts";
import type { RecordedSettings } from "../../assets/cluster_settings.ts";
import { recordTaints } from "../../assets/recorded_taints.ts";
import { compareLiveCluster } from "../../cluster/compare/compare_live_cluster.ts";
import { greetingsOf, type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { lostWorkerHints, withoutGone } from "../../cluster/lost_workers.ts";
import { blameUnreachable } from "../../cluster/preconditions.ts";
import { inSettings } from "../../cluster/compare/difference.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { readyMasters } from "../../cluster/facts/facts.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import type { PreflightReport } from "../../preflight/preflight_report.ts";
import { planAddons } from "../addons/addons.ts";
import { ask, type Change, type Operation } from "../change.ts";
import { withDrainForecast } from "../drain_forecast.ts";
import { quickPreflight } from "../install/check_machines.ts";
import { endInheritedSettings } from "../../earlier/inherited.ts";
import { assertScriptsCanRun } from "../../earlier/clusters.ts";
import { install } from "../install/install.ts";
import { planForNodes } from "../install/plan_bootstrap.ts";
import { planPackService } from "../serve_pack.ts";
import { findCorrectedSettings } from "../settings/check_settings.ts";
import { assertPackagesExist } from "../upgrade/check_packages.ts";
import { installedVersions } from "../upgrade/installed_versions.ts";
import { lookAhead } from "../upgrade/look_ahead.ts";
import { changedNodes, upgradedNodes } from "../upgrade/plan_upgrade.ts";
import { noRelease, planAddressRelease } from "../virtual_ip.ts";
import { assertTasksCanRun, remainingProblems } from "./check_tasks.ts";
import { describeApply } from "./describe_apply.ts";
import { findDifferences } from "./differences.ts";
import { assertAllInEffect } from "./assert_in_effect.ts";
import { changesCluster, changesVersions, namesIn, orderTasks } from "./order_tasks.ts";
import {
  type ApplyRequest,
  firewallStages,
  isOff,
  type Situation,
  stagesOf,
} from "./task_stages.ts";

/** Changes a running cluster to match its definition, with the stages of other operations. It also installs a new one. */
export function apply(request: ApplyRequest): Operation {
  const first = install({ ...request, names: [], allowPartial: false });
  return {
    ...first,
    async prepare({ plan, assets }) {
      await assertScriptsCanRun(plan, assets);
      return allNodes(plan.definition);
    },
    plan(cluster) {
      if (cluster.assets.clusterRecord === undefined) return first.plan(cluster);
      const nodes = allNodes(cluster.plan.definition);
      const opensFirewall = request.opensFirewall === true ||
        cluster.assets.clusterRecord.opensFirewall === true;
      return blameUnreachable(
        cluster,
        nodes,
        () => planApply(cluster, { ...request, opensFirewall }),
      )
        .then((change) => withDrainForecast(cluster, change));
    },
  };
}

async function planApply(cluster: LiveCluster, request: ApplyRequest): Promise<Change> {
  const { plan, assets } = cluster;
  // The greetings are those of the login, a moment ago.
  if (greetingsOf(cluster.runs).values().some(({ run }) => run !== null)) {
    await refreshGreetings(cluster);
  }
  const inEffect = await compareLiveCluster(cluster);
  const corrected = findCorrectedSettings(cluster, inEffect.observed);
  const settings = corrected ?? assets.clusterRecord ?? {};
  const differences = await findDifferences(cluster, inEffect, settings, request);
  const tasks = orderTasks(differences, request.removesNodes);
  const later = namesIn(tasks.slice(tasks.findIndex(changesCluster) + 1), "install");
  // A worker that misses a new address of the API could not return.
  const canWait = !changesVersions(differences) && !differences.changesAddress;
  const present = withoutGone(cluster, allNodes(plan.definition)).filter((node) =>
    !later.includes(node.nodeName) && !(canWait && isOff(cluster, node))
  );
  const service = await planPackService(cluster, { startsMirrors: true });
  const situation = { cluster, request, settings, inEffect, differences, service, present };

  const planned = { ...inEffect, cluster, tasks, wanted: differences, present };
  assertTasksCanRun(planned, request.removesSettings);
  const stages = [...firewallStages(situation), ...service.stages];
  for (const task of tasks) stages.push(...await stagesOf(task, situation));
  const release = stages.length === 0 ? noRelease : await planAddressRelease(cluster);
  const ready = readyMasters(plan.definition, inEffect.observed);
  const addons = await planAddons(cluster, ready, {
    ...request,
    mustRead: stages.length === 0 && ready.length > 0,
  });
  const described = await describeWithOutlook(situation, stages.length + addons.stages.length);
  return {
    ...described,
    document: { ...described.document, ...addons.fields },
    notes: [...described.notes ?? [], ...release.notes, ...addons.notes],
    hints: [...remainingProblems(planned), ...lostWorkerHints(cluster), ...described.hints ?? []],
    stages: [...release.stages, ...stages, ...addons.stages],
    observed: inEffect.observed,
    ifIdle: [{ kind: "compare", nodes: [] }, {
      kind: "boot-script",
      nodes: namesOf(allNodes(plan.definition)),
    }],
    checkMachines: () => checkMachines(situation),
    concerns: namesOf(allNodes(plan.definition)),
    confirmation: ask("Change the cluster?"),
    verify: () => assertAllInEffect(cluster, request.removesSettings, differences.postponed),
    correctRecord: () => correctRecord(situation, corrected),
  };
}

async function describeWithOutlook(
  situation: Situation,
  stageCount: number,
): Promise<ReturnType<typeof describeApply>> {
  const { cluster, inEffect: { observed }, differences: { upgrade } } = situation;
  const { document, notes = [], ...others } = describeApply(situation, stageCount === 0);
  const outlook = await lookAhead(cluster, installedVersions(cluster, observed), upgrade);
  return {
    ...others,
    document: { ...document, ...outlook.fields },
    notes: [...notes, ...outlook.notes],
  };
}

/** @param corrected the settings of the cluster, if they are not the recorded ones */
async function correctRecord(
  { cluster, request, inEffect }: Situation,
  corrected: RecordedSettings | undefined,
): Promise<void> {
  const { plan, assets, ports } = cluster;
  if (corrected !== undefined) await replaceSettings(ports, assets.directory, corrected);
  await recordTaints(ports, assets, plan.definition);
  if (request.opensFirewall) await recordOpenFirewall(ports, assets.directory);
  const hasEdits = inSettings(inEffect.differences).some(({ isManual }) => isManual);
  // A node that is off may have settings that nobody has seen yet.
  if (cluster.runs.failures.size === 0 && (request.removesSettings || !hasEdits)) {
    await endInheritedSettings(ports, assets.directory);
  }
}

/** Runs the checks of `hakube install` with the versions that the nodes will have by then. */
async function checkMachines(
  { cluster, request, differences, service: { pack } }: Situation,
): Promise<PreflightReport | undefined> {
  const { missing, damaged, changedScripts, upgrade, postponed = [] } = differences;
  const { plan, assets, runs } = cluster;
  await assertPackagesExist(cluster, upgradedNodes(upgrade), pack);
  const names = [...missing, ...damaged, ...changedScripts];
  if (names.length === 0) return undefined;
  const nodes = selectNodes(plan, names);
  const upgraded = [...changedNodes(upgrade), ...postponed];
  const { kubernetesVersion: version, etcdVersion, containerdVersion } = plan.definition;
  const target = {
    kubeadmVersion: version,
    kubeletVersion: version,
    etcdVersion,
    containerdVersion,
  };
  const expected = [...greetingsOf(runs)].map(([name, greeting]) =>
    [name, { greeting: upgraded.includes(name) ? { ...greeting, ...target } : greeting }] as const
  );
  const connected = { nodes: new Map(expected), failures: runs.failures };
  await planForNodes({ plan, assets, nodes, allowPartial: false }, connected);
  return await quickPreflight(cluster, nodes, { ...request, pack }, upgraded);
}
