/**
 * This folder makes a cluster match its definition. It finds the differences, orders the tasks, and borrows the stages
 * of other operations.
 */

import { z } from "zod";
import { endInheritedSettings, replaceSettings } from "../../assets/cluster_record.ts";
import type { RecordedSettings } from "../../assets/cluster_settings.ts";
import { recordTaints } from "../../assets/recorded_taints.ts";
import {
  type ComparedCluster,
  compareLiveCluster,
} from "../../cluster/compare/compare_live_cluster.ts";
import { factsOf, type LiveCluster, refreshFacts } from "../../cluster/live_cluster.ts";
import { blameUnreachable } from "../../cluster/preconditions.ts";
import {
  describeDifference,
  type Difference,
  differenceFields,
  differenceSchema,
  inSettings,
} from "../../cluster/compare/difference.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { readyMasters } from "../../cluster/facts/facts.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import type { PreflightReport } from "../../preflight/preflight_report.ts";
import { unreachableOutcome } from "../../runs/node_outcome.ts";
import { type AddonChoices, addonsField, planAddons } from "../addons/addons.ts";
import { ask, type Change, type Operation, type Stage } from "../change.ts";
import { drainForecastFields, withDrainForecast } from "../drain_forecast.ts";
import type { DrainLimits } from "../drain_limits.ts";
import { repairsMeaning, repairStages } from "../etcd/repair_restored.ts";
import { type PreflightChoices, quickPreflight } from "../install/check_machines.ts";
import { assertScriptsCanRun } from "../install/earlier_clusters.ts";
import { bootScriptStage, install, joiningStages } from "../install/install.ts";
import { comparisonHint, loadBalancerNote } from "../install/install_plan.ts";
import { planForNodes } from "../install/plan_bootstrap.ts";
import { describeRestarts } from "../install/restarts.ts";
import { scriptsField } from "../planned_scripts.ts";
import { renewalStage } from "../renew/renew.ts";
import { planRemoval, removalStage } from "../reset/reset.ts";
import { type PackService, planPackService } from "../serve_pack.ts";
import { findCorrectedSettings } from "../settings/check_settings.ts";
import { describeChanges, settingFields, settingsStage } from "../settings/settings.ts";
import { assertPackagesExist } from "../upgrade/check_packages.ts";
import { isEmpty } from "../upgrade/plan_upgrade.ts";
import {
  upgradedNodes,
  upgradeNotes,
  upgradeStage,
  upgradeStepFields,
} from "../upgrade/upgrade.ts";
import { noRelease, planAddressRelease } from "../virtual_ip.ts";
import { assertNothingToDo, assertTasksCanRun, remainingProblems } from "./check_tasks.ts";
import { type Differences, type ExtraNode, findDifferences } from "./differences.ts";
import { assertAllInEffect } from "./assert_in_effect.ts";
import { servicesStage } from "./start_services.ts";
import { networkStage } from "./network_stage.ts";
import { taintsStage } from "./taints_stage.ts";
import { changesCluster, changesVersions, namesIn, orderTasks, type Task } from "./order_tasks.ts";

export const applyPlanDocument = jsonDocument("ApplyPlan", {
  commands: ["apply"],
  meaning:
    "What differs between the cluster and the definition. A `PreflightReport` follows if boot scripts will run. " +
    "Without `--dry-run`, events follow, and the plans of other commands when their stages start.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  render: z.array(z.string()).describe("Files in the assets that hakube renders first."),
  install: z.array(z.string()).describe("Nodes that are not in the cluster yet."),
  repairs: z.array(z.string()).describe(repairsMeaning),
  settings: z.array(z.object(settingFields)).describe("Kubernetes settings that will change."),
  differences: z.array(differenceSchema)
    .describe("Settings, services and files that differ in the cluster, as in `status`."),
  upgrade: z.object(upgradeStepFields).describe("Versions that will change."),
  update: z.array(z.string()).describe("Nodes whose boot script will run again."),
  remove: z.array(z.string())
    .describe(
      "Nodes of the cluster that are not in the definition. They stay without `--remove-nodes`.",
    ),
  unreachable: z.array(z.string()).describe("Nodes that are left out. Then the exit code is 5."),
  renewsCertificates: z.boolean().describe(
    "Whether certificates will be renewed: after half of their life, and in every upgrade.",
  ),
  ...drainForecastFields,
  ...addonsField,
  ...scriptsField,
});

export interface ApplyRequest extends DrainLimits, PreflightChoices, AddonChoices {
  /** Whether nodes that are not in the definition leave the cluster. */
  readonly removesNodes: boolean;
  /** Whether settings that a person has added to the cluster are removed. */
  readonly removesSettings: boolean;
}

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
      return blameUnreachable(cluster, nodes, () => planApply(cluster, request))
        .then((change) => withDrainForecast(cluster, change));
    },
  };
}

/** Everything that the stages are made from. */
interface Situation {
  readonly cluster: LiveCluster;
  readonly request: ApplyRequest;
  /** The settings that the cluster has. */
  readonly settings: RecordedSettings;
  readonly inEffect: ComparedCluster;
  readonly differences: Differences;
  readonly service: PackService;
  /** The nodes that are in the cluster while its settings and versions change, except workers that can catch up later. */
  readonly present: readonly NodeDefinition[];
}

async function planApply(cluster: LiveCluster, request: ApplyRequest): Promise<Change> {
  const { plan, assets } = cluster;
  // The facts are those of the login, a moment ago.
  if (factsOf(cluster.runs).values().some(({ run }) => run !== null)) await refreshFacts(cluster);
  const inEffect = await compareLiveCluster(cluster);
  const corrected = findCorrectedSettings(cluster, inEffect.observed);
  const settings = corrected ?? assets.clusterRecord ?? {};
  const differences = await findDifferences(cluster, inEffect, settings, request);
  const tasks = orderTasks(differences, request.removesNodes);
  const later = namesIn(tasks.slice(tasks.findIndex(changesCluster) + 1), "install");
  // A worker that misses a new address of the API could not return.
  const canWait = !changesVersions(differences) && !differences.changesAddress;
  const present = allNodes(plan.definition).filter((node) =>
    !later.includes(node.nodeName) && !(canWait && isOff(cluster, node))
  );
  const service = await planPackService(cluster, { startsMirrors: true });
  const situation = { cluster, request, settings, inEffect, differences, service, present };

  const planned = { ...inEffect, cluster, tasks, wanted: differences, present };
  assertTasksCanRun(planned, request.removesSettings);
  await assertPackagesExist(cluster, differences.upgrade, service.pack);
  const stages = [...service.stages];
  for (const task of tasks) stages.push(...await stagesOf(task, situation));
  const release = stages.length === 0 ? noRelease : await planAddressRelease(cluster);
  const ready = readyMasters(plan.definition, inEffect.observed);
  const addons = await planAddons(cluster, ready, request);
  const isDone = stages.length + addons.stages.length === 0;
  if (isDone) assertNothingToDo(planned);
  const preflight = await checkBootScripts(situation);
  const described = describeApply(situation, isDone);
  return {
    ...described,
    document: { ...described.document, ...addons.fields },
    notes: [
      ...described.notes ?? [],

      ...release.notes,
      ...addons.notes,
    ],
    hints: [...remainingProblems(planned), ...described.hints ?? []],
    stages: [...release.stages, ...stages, ...addons.stages],
    preflight,
    leftOut: [...cluster.runs.failures].map(([name, error]) => unreachableOutcome(name, error)),
    confirmation: ask("Change the cluster?"),
    verify: () => assertAllInEffect(cluster, request.removesSettings),
    correctRecord: () => correctRecord(situation, corrected),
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
  const hasEdits = inSettings(inEffect.differences).some(({ isManual }) => isManual);
  // A node that is off may have settings that nobody has seen yet.
  if (cluster.runs.failures.size === 0 && (request.removesSettings || !hasEdits)) {
    await endInheritedSettings(ports, assets.directory);
  }
}

function isOff({ runs }: LiveCluster, { role, nodeName }: NodeDefinition): boolean {
  return role === "worker" && runs.failures.has(nodeName);
}

async function stagesOf(task: Task, situation: Situation): Promise<Stage[]> {
  const { cluster, request, settings, inEffect, present } = situation;
  const { plan } = cluster;
  switch (task.kind) {
    case "start":
      return [servicesStage(onPresentNodes(situation))];
    case "network":
      return [await networkStage(cluster, inEffect)];
    case "taints":
      return [await taintsStage(cluster, onPresentNodes(situation))];
    case "fix":
      return [await explainedScripts(situation, "repair with the boot script", task.names)];
    case "remove": {
      const { drainSeconds } = request;
      const removal = {
        names: task.names,
        settings: { drainSeconds, force: false, forceQuorumLoss: false, purgePackages: false },
        uncleaned: "it is a new one, and still empty",
      };
      return [removalStage(cluster, await planRemoval(cluster, removal), removal)];
    }
    case "install": {
      const nodes = selectNodes(plan, task.names);
      return [
        ...await joiningStages(cluster, nodes, joiningMasters(situation)),
        bootScriptStage(cluster, "install", nodes),
      ];
    }
    case "update":
      return [await explainedScripts(situation, "run the changed boot script", task.names)];
    case "repair":
      return repairStages(cluster, { onlyIfReady: false });
    case "settings":
      return [settingsStage(cluster, {
        ...request,
        record: settings,
        differences: inSettings(inEffect.differences),
        nodes: present,
      })];
    case "upgrade":
      return [upgradeOrTuning(situation)];
    case "renew":
      return [renewAll(situation)];
    case "renew-workers":
      return [renewalStage(cluster, selectNodes(plan, task.names))];
  }
}

function renewAll({ cluster, differences }: Situation): Stage {
  const nodes = allNodes(cluster.plan.definition).filter((node) => !isOff(cluster, node));
  return renewalStage(cluster, nodes, upgradedNodes(differences.upgrade));
}

function upgradeOrTuning({ cluster, request, differences, present }: Situation): Stage {
  const stage = upgradeStage(cluster, differences.upgrade, present, request);
  if (changesVersions(differences)) return stage;
  return { ...stage, title: "change the settings of etcd, one member after another" };
}

function onPresentNodes({ inEffect, differences: { missing } }: Situation): Difference[] {
  return inEffect.differences.filter(({ node }) => !missing.includes(node ?? ""));
}

/** Runs boot scripts, and says what they will repair and restart. */
async function explainedScripts(
  { cluster, inEffect }: Situation,
  title: string,
  names: readonly string[],
): Promise<Stage> {
  const nodes = selectNodes(cluster.plan, names);
  const stage = bootScriptStage(cluster, title, nodes);
  const isRepaired = ({ repair, node = "" }: Difference): boolean =>
    repair === "dns" || repair === "boot-script" && names.includes(node);
  const reasons = inEffect.differences.filter(isRepaired).map(describeDifference);
  return {
    ...stage,
    details: [...reasons, ...await describeRestarts(cluster, nodes), ...stage.details],
  };
}

function joiningMasters({ cluster, differences }: Situation): string[] {
  return namesOf(cluster.plan.definition.masters).filter((name) =>
    differences.missing.includes(name)
  );
}

/** Runs the checks of `hakube install` with the versions that the nodes will have by then. */
async function checkBootScripts(
  { cluster, request, differences, service: { pack } }: Situation,
): Promise<PreflightReport | undefined> {
  const { missing, damaged, changedScripts, upgrade } = differences;
  const { plan, assets, runs } = cluster;
  const names = [...missing, ...damaged, ...changedScripts];
  if (names.length === 0) return undefined;
  const nodes = selectNodes(plan, names);
  const upgraded = [...upgrade.etcd, ...upgrade.masters, ...upgrade.workers.flat()]
    .map(({ node }) => node);
  const { kubernetesVersion: version, etcdVersion, containerdVersion } = plan.definition;
  const target = {
    kubeadmVersion: version,
    kubeletVersion: version,
    etcdVersion,
    containerdVersion,
  };
  const expected = [...factsOf(runs)].map(([name, facts]) =>
    [name, { facts: upgraded.includes(name) ? { ...facts, ...target } : facts }] as const
  );
  const connected = { nodes: new Map(expected), failures: runs.failures };
  await planForNodes({ plan, assets, nodes, allowPartial: false }, connected);
  return await quickPreflight(cluster, nodes, { ...request, pack }, upgraded);
}

function describeApply(
  situation: Situation,
  isDone: boolean,
): Pick<Change, "document" | "heading" | "notes" | "hints"> {
  const { cluster: { plan, assets, runs, pendingFiles }, settings, differences, present } =
    situation;
  const { missing, changedScripts, otherScripts, upgrade } = differences;
  const extra = differences.extra.map(({ name }) => name);
  const document: DocumentFields<typeof applyPlanDocument> = {
    kind: "ApplyPlan",
    clusterName: plan.definition.clusterName,
    render: pendingFiles,
    install: missing,
    repairs: assets.clusterRecord?.repairs ?? [],
    settings: describeChanges(settings, plan),
    differences: situation.inEffect.differences.map(differenceFields),
    upgrade,
    update: [...differences.damaged, ...changedScripts],
    remove: extra,
    unreachable: [...runs.failures.keys()],
    renewsCertificates: changesVersions(differences) || differences.isRenewalDue ||
      differences.dueWorkers.length > 0,
  };
  return {
    document,
    heading: !isDone
      ? undefined
      : runs.failures.size === 0
      ? "the cluster already matches the definition"
      : "the nodes that answered match the definition",
    notes: [
      ...(isEmpty(upgrade) ? [] : upgradeNotes(upgrade, present)),
      ...runs.failures.entries().map(([name, { message }]) =>
        `${name} is left out: ${message}; run hakube apply again when it is back`
      ),
      ...loadBalancerNote(plan.definition, joiningMasters(situation)),
      ...(situation.request.removesNodes ? [] : differences.extra).map(describeExtra),
      ...(plan.definition.recipients.length > 0 && differences.extra.some(({ isReady }) => isReady)
        ? ["if a colleague has added nodes, get their definition first: git pull"]
        : []),
    ],
    hints: pendingFiles.length > 0 ? [] : comparisonHint(otherScripts.length, plan.nodes.length),
  };
}

/** A colleague may have added a master that works, so no hint removes it. */
function describeExtra({ name, isMaster, isReady }: ExtraNode): string {
  return isMaster && isReady
    ? `"${name}" is a healthy master, but not in the definition, so it stays; your files may be old`
    : `"${name}" is in the cluster, but not in the definition; to remove it, add --remove-nodes`;
}
