import { readyMasters } from "../../cluster/facts/facts.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { computeQuorum } from "../../cluster/quorum.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import { namesOf } from "../../definition/cluster_definition.ts";
import { linesIf } from "../../text.ts";
import { ask, type Plan, type Stage, type StageGuards } from "../plan.ts";
import { isPartial } from "../rollout/choose_nodes.ts";
import { controlsOf } from "../rollout/controls.ts";
import { paceNotes, workersAtOnce } from "../rollout/pace.ts";
import { nodeByNode } from "../rollout/rollout.ts";
import { anyCoordinator } from "../sequence.ts";
import type { Run } from "../stage_runs.ts";
import { drainedNodes } from "../upgrade/installed_versions.ts";
import type { PlannedChange } from "../upgrade/plan_upgrade.ts";
import {
  describeChanged,
  planDownloads,
  recordRollback,
  type Rollback,
  rollbackFields,
  rollbackRun,
} from "./both_ways.ts";
import { returningNodes } from "./plan_rollback.ts";

/** Takes nodes back one after another, while the cluster stays in use. It loses nothing. */
export async function rollBackInPlace(rollback: Rollback): Promise<Plan> {
  const { cluster, request, toUndo, versions, observed } = rollback;
  const { definition } = cluster.spec;
  const downloads = await planDownloads(cluster, returningNodes(toUndo));
  const width = Math.min(
    toUndo.workers.length,
    workersAtOnce(request.maxUnavailable, versions.nodes.map(({ node }) => node)),
  );
  const hasNodes = returningNodes(toUndo).length > 0;
  return {
    ...downloads,
    document: rollbackFields(rollback),
    observed,
    heading: `"${definition.clusterName}" goes back in this order, and keeps all its objects:`,
    stages: [
      ...downloads.stages,
      ...hasNodes ? [nodesStage(rollback, width)] : [],
      ...isPartial(request) ? [] : [clusterStage(cluster)],
    ],
    notes: [
      ...hasNodes ? paceNotes(definition, request, width) : [],
      ...linesIf([
        hasNodes && definition.applicationCheck !== undefined && !request.skipsCheck,
        "If the check fails because of the new version, add --skip-check.",
      ], [
        toUndo.masters.length > 0 && definition.masters.length < 3,
        "With fewer than three masters, the API is unavailable while a master restarts.",
      ]),
    ],
    confirmation: ask("Take the upgrade back?"),
  };
}

/** The order is that of an upgrade in reverse, so no kubelet is newer than an API server. But broken nodes come first. */
function nodesStage(rollback: Rollback, width: number): Stage {
  const { cluster, request, toUndo, versions } = rollback;
  const broken = brokenNodes(rollback);
  const working = (changed: readonly PlannedChange[]): PlannedChange[] =>
    changed.filter(({ node }) => !broken.some((one) => one.node === node));
  const names = (changed: readonly PlannedChange[]): string[] => changed.map(({ node }) => node);
  const run = (changed: readonly PlannedChange[]): Run =>
    rollbackRun(cluster, names(changed), false);
  return {
    title: "go back, one node after another",
    ...nodesGuards(rollback, names(broken)),
    changes: returningNodes(toUndo),
    spec: cluster.spec,
    details: [
      ...describeChanged(broken).map((line) => `${line}; it is broken, so it is not drained`),
      ...describeChanged([...working(toUndo.workers), ...working(toUndo.masters), ...toUndo.etcd]),
    ],
    runs: nodeByNode({
      runs: [
        { ...run(broken), drain: "impossible" },
        { ...run(working(toUndo.workers)), drain: "by-master", width },
        { ...run(working(toUndo.masters)), drain: "by-master" },
        { script: "upgrade_etcd", nodes: names(toUndo.etcd), drain: "unneeded" },
      ],
      interrupted: drainedNodes(versions),
    }, controlsOf(cluster, request)),
  };
}

/** The new version may be the reason why these nodes do not work. */
function brokenNodes({ cluster, toUndo, observed }: Rollback): PlannedChange[] {
  const ready = readyMasters(cluster.spec.definition, observed);
  const notReady = (unlessDown(observed.kubernetesNodes) ?? []).filter((one) =>
    one.ready !== "True"
  ).map(({ name }) => name);
  return [
    ...toUndo.masters.filter(({ node }) => !ready.includes(node) || notReady.includes(node)),
    ...toUndo.workers.filter(({ node }) => notReady.includes(node)),
  ].filter(({ node }) => !observed.failures.has(node));
}

function nodesGuards(
  { cluster, toUndo, observed }: Rollback,
  mayRepair: readonly string[],
): StageGuards {
  const { definition } = cluster.spec;
  const mayBeCause = readyMasters(definition, observed).length === 0 &&
    namesOf(definition.masters).every((name) => mayRepair.includes(name));
  if (
    mayBeCause && observed.failures.size === 0 &&
    computeQuorum(unlessDown(observed.etcd) ?? []).state === "ok"
  ) {
    return { rescue: "the new version may be why no API server works" };
  }
  return { alsoNeeds: [{ kind: "restart", nodes: returningNodes(toUndo), mayRepair }] };
}

function clusterStage(cluster: LiveCluster): Stage {
  return {
    title: "give kube-proxy and kubeadm's ConfigMap the old version",
    details: [],
    runs: [{ script: "roll_back_cluster", nodes: [anyCoordinator] }],
    after: () => recordRollback(cluster),
  };
}
