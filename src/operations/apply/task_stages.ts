import type { RecordedSettings } from "../../assets/cluster_settings.ts";
import type { ComparedCluster } from "../../cluster/compare/compare_live_cluster.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import {
  affectedNodes,
  describeDifference,
  type Difference,
  inSettings,
} from "../../cluster/compare/difference.ts";
import type { Work } from "../../cluster/rules/rule.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import type { AddonChoices } from "../addons/addons.ts";
import type { Stage, StageWork } from "../change.ts";
import { repairStages } from "../etcd/repair_restored.ts";
import { firewallStage, type PreflightChoices } from "../install/check_machines.ts";
import { bootScriptStage, joiningStages } from "../install/install.ts";
import { describeRestarts } from "../install/restarts.ts";
import { renewalStage } from "../renew/renew.ts";
import { planRemoval, removalStage } from "../reset/reset.ts";
import { type Pace, workersAtOnce } from "../rollout/pace.ts";
import { anyMaster } from "../sequence.ts";
import type { PackService } from "../serve_pack.ts";
import { settingsStage } from "../settings/settings.ts";
import { procedureOf } from "../stage_runs.ts";
import { upgradedNodes } from "../upgrade/plan_upgrade.ts";
import { upgradeStage } from "../upgrade/upgrade_stage.ts";
import type { Differences } from "./differences.ts";
import { servicesStage } from "./start_services.ts";
import { networkStage } from "./network_stage.ts";
import { taintsStage } from "./taints_stage.ts";
import { changesVersions, type Task } from "./order_tasks.ts";

export interface ApplyRequest extends Pace, PreflightChoices, AddonChoices {
  /** Whether nodes that are not in the definition leave the cluster. */
  readonly removesNodes: boolean;
  /** Whether settings that a person has added to the cluster are removed. */
  readonly removesSettings: boolean;
  /** Whether the nodes of the cluster keep their versions. */
  readonly skipsUpgrade?: boolean | undefined;
}

/** Everything that the stages are made from. */
export interface Situation {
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

/** Whether this is a worker that does not answer. */
export function isOff({ runs }: LiveCluster, { role, nodeName }: NodeDefinition): boolean {
  return role === "worker" && runs.failures.has(nodeName);
}

/** Borrows the stages for a task from the operation that knows it. */
export async function stagesOf(task: Task, situation: Situation): Promise<Stage[]> {
  const { cluster, request, inEffect } = situation;
  const { plan } = cluster;
  switch (task.kind) {
    case "start":
      return [servicesStage(onPresentNodes(situation))];
    case "network":
      return [await networkStage(cluster, inEffect)];
    case "taints":
      return [await taintsStage(cluster, onPresentNodes(situation))];
    case "dns":
      return [await dnsStage(situation)];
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
      return [await updateStage(situation, task.names)];
    case "repair":
      return repairStages(cluster, { onlyIfReady: false });
    case "settings":
      return [changeSettings(situation)];
    case "upgrade":
      return [upgradeOrTuning(situation)];
    case "renew":
      return [renewAll(situation)];
    case "renew-workers":
      return [renewalStage(cluster, selectNodes(plan, task.names))];
  }
}

function changeSettings({ cluster, request, settings, inEffect, present }: Situation): Stage {
  return settingsStage(cluster, {
    ...request,
    maxUnavailable: workersAtOnce(request.maxUnavailable, present),
    record: settings,
    inEffect,
    differences: inSettings(inEffect.differences),
    nodes: present,
  });
}

function renewAll({ cluster, differences }: Situation): Stage {
  const nodes = allNodes(cluster.plan.definition).filter((node) => !isOff(cluster, node));
  return renewalStage(cluster, nodes, upgradedNodes(differences.upgrade));
}

function upgradeOrTuning(
  { cluster, request, differences, present, inEffect: { observed } }: Situation,
): Stage {
  const stage = upgradeStage(cluster, differences.upgrade, {
    pace: request,
    nodes: present,
    observed,
  });
  if (changesVersions(differences)) return stage;
  const title = "change the settings of etcd, one member after another";
  // Nodes that keep their versions must not count as upgraded.
  return { ...stage, title, ...request.skipsUpgrade && { after: () => {} } };
}

function onPresentNodes({ inEffect, differences: { missing } }: Situation): Difference[] {
  return inEffect.differences.filter(({ node }) => !missing.includes(node ?? ""));
}

/** Without nodes, a stage of boot scripts runs only the steps for the whole cluster, on one master. */
async function dnsStage(situation: Situation): Promise<Stage> {
  const stage = await explainedScripts(situation, "spread CoreDNS over several nodes", [], {
    work: { kind: "compare", nodes: [] },
  });
  return {
    ...stage,
    document: undefined,
    runs: { ...procedureOf(stage.runs), nodes: [anyMaster] },
  };
}

/** New nodes need their own rules, and the others need rules for them. */
export function firewallStages(
  { cluster, request, inEffect, differences: { missing } }: Situation,
): Stage[] {
  const lacking = affectedNodes(inEffect.differences.filter(({ rule }) => rule === "firewall"));
  const names = [...new Set([...lacking, ...missing])];
  if (!request.opensFirewall || names.length === 0) return [];
  return [{ ...firewallStage(cluster, selectNodes(cluster.plan, names)), details: names }];
}

/** Changed boot scripts can restart services. But while nodes are added, they may be part of the cure for a weak cluster. */
function updateStage(situation: Situation, nodes: readonly string[]): Promise<Stage> {
  const script: Work = { kind: "boot-script", nodes };
  const work: StageWork = situation.differences.missing.length > 0
    ? script
    : [script, { kind: "restart", nodes }];
  return explainedScripts(situation, "run the changed boot script", nodes, { work });
}

/** Runs boot scripts, and says what they will repair and restart. */
async function explainedScripts(
  { cluster, inEffect, differences: { postponed } }: Situation,
  title: string,
  names: readonly string[],
  options: { readonly work?: StageWork } = {},
): Promise<Stage> {
  const nodes = selectNodes(cluster.plan, names);
  const stage = bootScriptStage(cluster, title, nodes, { ...options, postponed });
  const isRepaired = ({ repair, node = "" }: Difference): boolean =>
    repair === "dns" || repair === "boot-script" && names.includes(node);
  const reasons = inEffect.differences.filter(isRepaired).map(describeDifference);
  return {
    ...stage,
    details: [...reasons, ...await describeRestarts(cluster, nodes), ...stage.details],
  };
}

/** Names of the masters that are not in the cluster yet. */
export function joiningMasters({ cluster, differences }: Situation): string[] {
  return namesOf(cluster.plan.definition.masters).filter((name) =>
    differences.missing.includes(name)
  );
}
