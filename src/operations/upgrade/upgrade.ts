/**
 * This folder gives etcd, the masters and the workers the versions of the definition, while the cluster stays in use.
 */

import { recordVersions } from "../../assets/cluster_record.ts";
import {
  assertSameAddress,
  changesLifetime,
  isComplete,
  settingChanges,
} from "../../assets/cluster_settings.ts";
import { expiringSoon } from "../../cluster/certificates/list_certificates.ts";
import { observeCertificates } from "../../cluster/certificates/observe_certificates.ts";
import { inSettings } from "../../cluster/compare/difference.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { withoutGone } from "../../cluster/lost_workers.ts";
import { blameUnreachable } from "../../cluster/preconditions.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { clusterRenewalDays } from "../../spec/certificate_specs.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { linesIf } from "../../text.ts";
import type { PreflightChoices } from "../install/check_machines.ts";
import { leftOutHint } from "../install/install_plan.ts";
import { ask, type Operation, type Plan } from "../plan.ts";
import type { Differences } from "../planner/differences.ts";
import { changesVersions, hasTask, type Task } from "../planner/order_tasks.ts";
import { correctSettings, findTasks, planTasks } from "../planner/plan_tasks.ts";
import { type ComparedSituation, type Comparison, settingsLeft } from "../planner/situation.ts";
import { rehearsalPlan } from "../rehearsal/rehearsal_plan.ts";
import type { RehearsalChoice } from "../rehearsal/rehearsal_choice.ts";
import { candidates, chosenNodes, type NodeChoice } from "../rollout/choose_nodes.ts";
import type { Pace } from "../rollout/pace.ts";
import { describeChanges } from "../settings/settings.ts";
import { remainingHint, upgradeFields } from "./describe_upgrade.ts";
import { installedVersions, targetVersions } from "./installed_versions.ts";
import {
  changedNodes,
  isEmpty,
  planUpgrade,
  upgradedNodes,
  type UpgradePlan,
} from "./plan_upgrade.ts";
import { openCheck } from "./upgrade_stage.ts";
import { assertNoneRemoved } from "../../cluster/removed_nodes.ts";

export type UpgradeRequest = Pace & NodeChoice & PreflightChoices & RehearsalChoice;

/** Gives the chosen nodes the versions of the definition, while the cluster stays in use. */
export function upgrade(request: UpgradeRequest): Operation {
  return {
    installsKeys: true,
    prepare({ spec }) {
      candidates(spec, request);
      // The versions of the other nodes decide what is allowed, and what remains.
      return allNodes(spec.definition);
    },
    plan(cluster) {
      assertNoneRemoved(cluster.runs.failures, request.names);
      const needed = new Set([
        ...cluster.spec.definition.masters,
        ...candidates(cluster.spec, request),
      ]);
      return blameUnreachable(cluster, [...needed], () => makePlan(cluster, request));
    },
  };
}

async function makePlan(cluster: LiveCluster, request: UpgradeRequest): Promise<Plan> {
  const { spec, spec: { definition } } = cluster;
  const situation = await findTasks(cluster, request, {
    installsNodes: false,
    nodes: ({ kubernetesNodes }) => chosenNodes(spec, request, kubernetesNodes),
    keeps: (task, found, seen) => !isEmpty(found.upgrade) && isNeeded(task, found, seen, spec),
  });
  const { chosen, tasks, differences, compared: { observed, settings, snapshot } } = situation;
  const changesSettings = hasTask(tasks, "settings");
  const leftOut = leftOutHint(
    changesSettings ? settingsLeft(situation) : describeChanges(settings, spec),
    "upgrade",
  );
  if (request.rehearsal === "only") return await rehearsalPlan(situation, leftOut);
  const others = allNodes(definition).filter((node) => !chosen.includes(node));
  const remaining = changedNodes(
    planUpgrade(installedVersions(cluster, observed), targetVersions(definition), 1, others),
  );
  if (tasks.length === 0) return await idlePlan(situation, remaining);
  // A new address of the API needs all nodes, and their boot scripts.
  if (changesSettings || changesVersions(differences)) assertSameAddress(settings, spec);
  const { fields, ...planned } = await planTasks(situation);
  const hints = [...remainingHint(remaining), ...leftOut];
  return {
    ...planned,
    document: {
      ...upgradeFields(
        definition.clusterName,
        differences.upgrade,
        snapshot,
        changesVersions(differences),
      ),
      ...remaining.length > 0 && { remaining },
      ...fields,
    },
    heading: `"${definition.clusterName}" is upgraded in this order:`,
    hints,
    confirmation,
    ...changesSettings && { correctRecord: () => correctSettings(situation) },
    nextSteps: () => hints,
  };
}

/** The tasks of an upgrade: the new versions, what they need before, and what finishes them. */
function isNeeded(
  { kind }: Task,
  found: Differences,
  seen: Pick<Comparison, "settings" | "differences">,
  spec: ClusterSpec,
): boolean {
  if (kind === "settings") return needsSettings(found.upgrade, seen, spec);
  // The boot scripts give keepalived the masters of the definition, so former ones must give up the virtual IP.
  if (["release-address", "renew", "update", "dns"].includes(kind)) return changesVersions(found);
  return kind === "pack" || kind === "start" || kind === "etcd-settings" || kind === "upgrade";
}

/**
 * A program does not start with a setting that its release has removed. So if the definition drops or replaces one, or
 * if hakube does not know what the cluster has, the settings come first. A setting that is only added can wait,
 * except for the lifetime of the certificates that the upgrade renews.
 */
function needsSettings(
  upgrade: UpgradePlan,
  { settings, differences }: Pick<Comparison, "settings" | "differences">,
  spec: ClusterSpec,
): boolean {
  return upgradedNodes(upgrade).length > 0 &&
    (!isComplete(settings) || settings.unfinished !== undefined ||
      inSettings(differences).some(({ mustPrecedeUpgrade }) => mustPrecedeUpgrade) ||
      changesLifetime(settings, spec) ||
      settingChanges(settings, spec).some(({ from }) => from !== undefined));
}

const confirmation = ask("Upgrade the cluster?");

/** @param remaining names of the nodes that are not chosen, and need the upgrade */
async function idlePlan(
  { cluster, chosen, differences, compared: { observed, request } }: ComparedSituation,
  remaining: readonly string[],
): Promise<Plan> {
  const { spec: { definition }, assets, ports, runs } = cluster;
  const expire = await hasExpiringCertificates(cluster);
  const off = namesOf(withoutGone(cluster, chosen)).filter((name) => runs.failures.has(name));
  const isAll = remaining.length === 0;
  return {
    document: {
      ...upgradeFields(definition.clusterName, differences.upgrade, undefined, expire),
      ...!isAll && { remaining },
    },
    heading: `${isAll ? "all" : "these"} nodes already have the versions in the definition`,
    stages: openCheck(cluster, request),
    observed,
    // A node that does not answer may have old versions.
    ifIdle: [off.length > 0 ? { kind: "restart", nodes: off } : { kind: "compare", nodes: [] }],
    concerns: off,
    hints: [
      ...remainingHint(remaining),
      ...linesIf(
        [
          differences.changedScripts.length > 0,
          "some nodes have not run their current boot script; to run it: hakube apply DEFINITION",
        ],
        [expire, "some certificates expire soon: hakube certs renew DEFINITION"],
      ),
    ],
    confirmation,
    // The last upgrade may have ended without hakube, or with another copy of the assets.
    ...isAll && off.length === 0 &&
      { correctRecord: () => recordVersions(ports, assets.directory, definition) },
  };
}

async function hasExpiringCertificates(cluster: LiveCluster): Promise<boolean> {
  const renewable = (await observeCertificates(cluster))
    .filter(({ renewal }) => renewal === "render" || renewal === "renew");
  return expiringSoon(renewable, clusterRenewalDays(cluster.spec.definition)).length > 0;
}
