import {
  affectedNodes,
  describeDifference,
  type Difference,
  inSettings,
} from "../../cluster/compare/difference.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { namesOf } from "../../definition/cluster_definition.ts";
import { afterRestoreStages } from "../etcd/after_restore.ts";
import { bootScriptStage } from "../install/boot_script_stage.ts";
import { firewallStage } from "../install/check_machines.ts";
import { loadBalancerStages } from "../load_balancers.ts";
import type { Stage } from "../plan.ts";
import { renewalStage } from "../renew/renew.ts";
import { planRemoval, removalStage } from "../reset/reset.ts";
import { workersAtOnce } from "../rollout/pace.ts";
import { assertFilesAreReadable } from "../settings/settings_in_steps.ts";
import { settingsStage } from "../settings/settings.ts";
import { lostWayBack, recordProgress } from "../upgrade/last_upgrade.ts";
import { changedNodes, isEmpty } from "../upgrade/plan_upgrade.ts";
import { etcdSettingsStage, upgradeStage } from "../upgrade/upgrade_stage.ts";
import { scriptedNodes } from "./differences.ts";
import { type ComparedSituation, isOff, type Situation } from "./situation.ts";
import { servicesStage } from "./start_services.ts";
import { networkStage } from "./network_stage.ts";
import { taintsStage } from "./taints_stage.ts";
import { changesVersions, hasTask, namesIn, type Task } from "./order_tasks.ts";

/** Makes the stages of a task. Those for the virtual IP, the pack and the add-ons come from `plan_tasks.ts`. */
export async function stagesOf(task: Task, situation: Situation): Promise<Stage[]> {
  const { cluster, compared } = situation;
  const concerns = namesOf(situation.chosen);
  switch (task.kind) {
    case "firewall":
      return firewallStages(situation);
    case "install":
      return [
        ...await joiningStages(situation, task.names),
        await scriptStage(
          situation,
          compared ? "install" : "run the boot scripts",
          task.names,
          describeJoining(situation),
        ),
      ];
    case "fix":
      return [await scriptStage(situation, "repair with the boot script", task.names)];
    case "update":
      return [{
        ...await scriptStage(situation, "run the changed boot script", task.names),
        concerns,
      }];
    case "dns":
      return [await scriptStage(situation, "spread CoreDNS over several nodes", [])];
    case "after-restore":
      return afterRestoreStages(cluster, { onlyIfReady: compared === undefined });
  }
  if (compared === undefined) throw new Error(`the task ${task.kind} needs a comparison`);
  const stage = await comparedStage(task, { ...situation, compared });
  return [task.kind === "upgrade" || task.kind === "renew" ? { ...stage, concerns } : stage];
}

async function comparedStage(task: Task, situation: ComparedSituation): Promise<Stage> {
  const { cluster, compared, chosen, differences: { upgrade, missing } } = situation;
  const { request, present } = compared;
  const onPresentNodes = compared.differences.filter(({ node }) => !missing.includes(node ?? ""));
  const scope = {
    ...compared,
    pace: request,
    nodes: present.filter((node) => chosen.includes(node)),
    chosen,
  };
  switch (task.kind) {
    case "start":
      return servicesStage(onPresentNodes);
    case "network":
      return await networkStage(cluster, compared);
    case "taints":
      return await taintsStage(cluster, onPresentNodes);
    case "remove":
      return await removeNodes(situation, task.names);
    case "settings":
      return changeSettings(
        situation,
        task.isLate ?? false,
      );
    case "etcd-settings":
      return etcdSettingsStage(cluster, upgrade, scope);
    case "upgrade":
      return upgradeStage(cluster, upgrade, scope);
    case "renew":
      return renewChosen(situation);
    case "renew-workers":
      return renewalStage(cluster, selectNodes(cluster.spec, task.names));
    default:
      throw new Error(`the task ${task.kind} has no stage`);
  }
}

async function removeNodes(
  { cluster, compared, differences }: ComparedSituation,
  names: readonly string[],
): Promise<Stage> {
  const { drainSeconds } = compared.request;
  const removal = {
    names,
    settings: { drainSeconds, force: false, forceQuorumLoss: false, purgePackages: false },
    uncleaned: "it is a new one, and still empty",
    returning: differences.replaced,
  };
  return removalStage(cluster, await planRemoval(cluster, removal), removal);
}

function changeSettings(
  { cluster, compared }: ComparedSituation,
  isLate: boolean,
): Stage {
  const step = isLate ? compared.steps?.after : compared.steps?.before;
  if (step !== undefined) assertFilesAreReadable(step);
  const { request: { maxUnavailable, removesSettings = false }, settings, present } = compared;
  return settingsStage(cluster, {
    removesSettings,
    maxUnavailable: workersAtOnce(maxUnavailable, present),
    spec: cluster.spec,
    record: settings,
    inEffect: compared,
    differences: inSettings(compared.differences),
    nodes: present,
    isLate,
    ...step,
  });
}

/** An upgrade renews certificates while it restarts their programs. This stage checks that, and renews the rest. */
function renewChosen({ cluster, chosen, differences, tasks }: Situation): Stage {
  const { spec: { definition: { masters } }, assets: { clusterRecord } } = cluster;
  const { upgrade, missing, isRenewalDue } = differences;
  const upgraded = changedNodes(upgrade);
  const isRest = !isRenewalDue && isEmpty({ ...upgrade, workers: [] }) &&
    clusterRecord?.lastUpgrade?.hasRenewedMasters;
  const nodes = chosen.filter((node) =>
    !isOff(cluster, node) &&
    (isRest
      ? upgraded.includes(node.nodeName)
      : !missing.includes(node.nodeName) || namesIn(tasks, "install").includes(node.nodeName))
  );
  const endsMasters = changesVersions(differences) && masters.every((node) => nodes.includes(node));
  return renewalStage(
    cluster,
    nodes,
    upgraded,
    endsMasters ? () => recordProgress(cluster, { hasRenewedMasters: true }) : undefined,
  );
}

/** New nodes need their own rules, and the others need rules for them. */
function firewallStages({ cluster, request, compared, differences }: Situation): Stage[] {
  const lacking = affectedNodes(
    compared?.differences.filter(({ rule }) => rule === "firewall") ?? [],
  );
  const names = [
    ...new Set([...lacking, ...compared ? differences.missing : scriptedNodes(differences)]),
  ];
  if (!request.opensFirewall || names.length === 0) return [];
  return [firewallStage(cluster, selectNodes(cluster.spec, names))];
}

/** Tells the load balancers on existing nodes about joining masters, unless their own boot scripts will do it in time. */
async function joiningStages(situation: Situation, names: readonly string[]): Promise<Stage[]> {
  const { cluster, cluster: { spec } } = situation;
  const joining = joiningMasters(situation);
  const isInTime = spec.definition.loadBalancer.type === "local" &&
    names.length === spec.nodes.length;
  return joining.length === 0 || isInTime ? [] : await loadBalancerStages(cluster, spec, joining);
}

/** Says what the boot scripts do to the cluster, if that is more than adding a node. */
function describeJoining(situation: Situation): string[] {
  const { cluster, differences: { replaced }, tasks } = situation;
  const masters = joiningMasters(situation);
  return [
    ...replaced.filter((name) => !namesIn(tasks, "remove").includes(name)).map((name) =>
      `${name} takes the place of the lost machine with that name${
        masters.includes(name) ? ", also as a member of etcd" : ""
      }`
    ),
    ...masters.length > 0 ? lostWayBack(cluster) : [],
  ];
}

function scriptStage(
  { cluster, request, compared, installation, tasks, differences: { postponed } }: Situation,
  title: string,
  names: readonly string[],
  notes: readonly string[] = [],
): Promise<Stage> {
  const isFixed = ({ fixedBy, node = "" }: Difference): boolean =>
    fixedBy === "dns" || fixedBy === "boot-script" && names.includes(node);
  const isOnlyOne = installation !== undefined && !hasTask(tasks, "update");
  return bootScriptStage(cluster, names.length === 0 ? [] : selectNodes(cluster.spec, names), {
    title,
    reasons: [...compared?.differences.filter(isFixed).map(describeDifference) ?? [], ...notes],
    postponed,
    skipsRehearsal: request.rehearsal === "skip",
    planned: isOnlyOne ? installation : undefined,
    isLastForWorkers: isOnlyOne && !hasTask(tasks, "after-restore"),
  });
}

/** Names of the masters that join a running cluster. */
export function joiningMasters({ cluster, installation, tasks }: Situation): string[] {
  const installed = namesIn(tasks, "install");
  return installation?.joiningMasters ??
    namesOf(cluster.spec.definition.masters).filter((name) => installed.includes(name));
}
