/**
 * This folder gives etcd, the masters and the workers the versions of the definition, while the cluster stays in use.
 */

import { recordVersions } from "../../assets/cluster_record.ts";
import { expiringSoon } from "../../cluster/certificates/list_certificates.ts";
import { observeCertificates } from "../../cluster/certificates/observe_certificates.ts";
import { compareLiveCluster } from "../../cluster/compare/compare_live_cluster.ts";
import { type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { blameUnreachable } from "../../cluster/preconditions.ts";
import { allNodes, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { linesIf } from "../../text.ts";
import { clusterRenewalDays } from "../../plan/plan_certificates.ts";
import { ask, type Change, type Operation, type Stage } from "../change.ts";
import { withDrainForecast } from "../drain_forecast.ts";
import { renewalStage } from "../renew/renew.ts";
import { candidates, chosenNodes, type NodeChoice } from "../rollout/choose_nodes.ts";
import { type Pace, workersAtOnce } from "../rollout/pace.ts";
import { planPackService } from "../serve_pack.ts";
import { assertManifestsCanChange, undoneEdits } from "./check_edits.ts";
import { assertPackagesExist } from "./check_packages.ts";
import { remainingHint, upgradeFields, upgradeNotes } from "./describe_upgrade.ts";
import { installedVersions, targetVersions } from "./installed_versions.ts";
import { recordProgress } from "./last_upgrade.ts";
import { lookAhead } from "./look_ahead.ts";
import {
  changedNodes,
  isEmpty,
  planUpgrade,
  upgradedNodes,
  type UpgradePlan,
} from "./plan_upgrade.ts";
import { openCheck, upgradeStage } from "./upgrade_stage.ts";

/** Gives the chosen nodes the versions of the definition, while the cluster stays in use. */
export function upgrade(request: Pace & NodeChoice): Operation {
  return {
    installsKeys: true,
    prepare({ plan }) {
      candidates(plan, request);
      // The versions of the other nodes decide what is allowed, and what remains.
      return allNodes(plan.definition);
    },
    plan(cluster) {
      const needed = new Set([
        ...cluster.plan.definition.masters,
        ...candidates(cluster.plan, request),
      ]);
      return blameUnreachable(cluster, [...needed], () => planChange(cluster, request));
    },
  };
}

async function planChange(cluster: LiveCluster, request: Pace & NodeChoice): Promise<Change> {
  const { definition } = cluster.plan;
  await refreshGreetings(cluster);
  const { observed, differences } = await compareLiveCluster(cluster);
  const versions = installedVersions(cluster, observed);
  const target = targetVersions(definition);
  const chosen = chosenNodes(cluster.plan, request, observed.kubernetesNodes);
  const { nodes = [], leftOut = [] } = Object.groupBy(
    versions.nodes.map(({ node }) => node),
    (node) => chosen.includes(node) ? "nodes" : "leftOut",
  );
  const plan = planUpgrade(versions, target, workersAtOnce(request.maxUnavailable, nodes), nodes);
  const remaining = changedNodes(planUpgrade(versions, target, 1, leftOut));
  if (isEmpty(plan)) {
    return {
      ...await idleChange(cluster, plan, remaining),
      stages: openCheck(cluster, request),
      observed,
    };
  }
  assertManifestsCanChange(cluster.plan, observed.nodes, differences);
  const service = await planPackService(cluster, { startsMirrors: true });
  const stage = upgradeStage(cluster, plan, { pace: request, nodes, leftOut, observed });
  const outlook = await lookAhead(cluster, versions, plan);
  return await withDrainForecast(cluster, {
    document: { ...stage.document(), ...remaining.length > 0 && { remaining }, ...outlook.fields },
    observed,
    heading: `"${definition.clusterName}" is upgraded in this order:`,
    stages: [...service.stages, stage, finalRenewal(cluster, plan, nodes)],
    checkMachines: () => assertPackagesExist(cluster, upgradedNodes(plan), service.pack),
    notes: [
      ...undoneEdits(plan, differences),
      ...upgradeNotes(definition, plan, [...nodes, ...leftOut], request),
      ...outlook.notes,
    ],
    hints: remainingHint(remaining),
    confirmation,
    nextSteps: () => remainingHint(remaining),
  });
}

const confirmation = ask("Upgrade the cluster?");

/** @param remaining names of the nodes that are not chosen, and need the upgrade */
async function idleChange(
  cluster: LiveCluster,
  plan: UpgradePlan,
  remaining: readonly string[],
): Promise<Change> {
  const { plan: { definition }, assets, ports } = cluster;
  const expire = await hasExpiringCertificates(cluster);
  const isAll = remaining.length === 0;
  return {
    document: {
      ...upgradeFields(definition.clusterName, plan, undefined, expire),
      ...!isAll && { remaining },
    },
    heading: `${isAll ? "all" : "these"} nodes already have the versions in the definition`,
    stages: [],
    ifIdle: { kind: "compare", nodes: [] },
    hints: [
      ...remainingHint(remaining),
      ...linesIf([expire, "some certificates expire soon: hakube certs renew DEFINITION"]),
    ],
    confirmation,
    // The last upgrade may have ended without hakube, or with another copy of the assets.
    ...isAll && { correctRecord: () => recordVersions(ports, assets.directory, definition) },
  };
}

/** The upgrade renews certificates while it restarts their programs. This stage checks that, and renews the rest. */
function finalRenewal(
  cluster: LiveCluster,
  plan: UpgradePlan,
  chosen: readonly NodeDefinition[],
): Stage {
  const { plan: { definition: { masters } }, assets: { clusterRecord } } = cluster;
  const upgraded = upgradedNodes(plan);
  const isRest = isEmpty({ ...plan, workers: [] }) && clusterRecord?.lastUpgrade?.hasRenewedMasters;
  const nodes = isRest ? chosen.filter(({ nodeName }) => upgraded.includes(nodeName)) : chosen;
  return {
    ...renewalStage(cluster, nodes, upgraded),
    document: undefined,
    ...masters.every((node) => nodes.includes(node))
      ? { after: () => recordProgress(cluster, { hasRenewedMasters: true }) }
      : { title: "finish the renewal of their certificates", details: [] },
  };
}

async function hasExpiringCertificates(cluster: LiveCluster): Promise<boolean> {
  const renewable = (await observeCertificates(cluster))
    .filter(({ renewal }) => renewal === "render" || renewal === "renew");
  return expiringSoon(renewable, clusterRenewalDays(cluster.plan.definition)).length > 0;
}
