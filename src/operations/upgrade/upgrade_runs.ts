/** The scripts of an upgrade, in their order. */

import type { ScriptValues } from "../planned_scripts.ts";
import type { RolloutRun } from "../rollout/rollout.ts";
import type { Run } from "../stage_runs.ts";
import { changedNodes, type PlannedChange, type UpgradePlan } from "./plan_upgrade.ts";

/** All nodes download at the same time, before the first one is drained. */
export function downloadRun(plan: UpgradePlan): Run {
  return {
    script: "pull_images",
    nodes: changedNodes(plan),
    inputs: (name) => ({ withEtcd: includes(plan.etcd, name) }),
  };
}

/**
 * Each master stops once, for etcd and Kubernetes together. Those on which only etcd changes come first, and the workers
 * come last.
 * @param inputs is awaited each time that a node is about to start
 */
export function upgradeRuns(
  { etcd, masters, workers }: UpgradePlan,
  drainSeconds: number,
  inputs: (node: string) => Promise<ScriptValues>,
): RolloutRun[] {
  const nodeRun = (changes: readonly PlannedChange[]): Run => ({
    script: "upgrade_node",
    nodes: changes.map(({ node }) => node),
    parameters: { drainSeconds },
    inputs: async (name) => ({
      ...await inputs(name),
      withEtcd: includes(etcd, name),
      apply: masters.some(({ node, apply }) => node === name && apply),
    }),
  });
  return [
    {
      ...etcdRun(etcd.filter(({ node }) => !includes(masters, node)), drainSeconds),
      parameters: { drainSeconds, renews: true },
      inputs: async (name) => ({ ...await inputs(name), withEtcd: true }),
    },
    { ...nodeRun(masters), drain: "itself" },
    { ...nodeRun(workers.flat()), drain: "by-master", width: workers[0]?.length },
  ];
}

/** Changes only etcd, one member after another. */
export function etcdRun(changes: readonly PlannedChange[], drainSeconds: number): RolloutRun {
  const nodes = changes.map(({ node }) => node);
  return { script: "upgrade_etcd", nodes, parameters: { drainSeconds }, drain: "unneeded" };
}

function includes(changes: readonly PlannedChange[], name: string): boolean {
  return changes.some(({ node }) => node === name);
}
