import type { NodeDefinition } from "../definition/cluster_definition.ts";
import type { LiveCluster } from "./live_cluster.ts";
import { isRemoved } from "./removed_nodes.ts";

/** Says what to do about a worker that does not answer. After that command, no operation waits for it. */
export function lostWorkerHint(name: string): string {
  return `switch ${name} on, and run the same command again; if it is lost: hakube reset DEFINITION ${name}`;
}

/** Whether this is a worker that was removed. */
function isGone({ runs }: LiveCluster, { role, nodeName }: NodeDefinition): boolean {
  return role === "worker" && isRemoved(runs.failures, nodeName);
}

/** Leaves out the workers that are gone, although the definition still has them. */
export function withoutGone(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
): NodeDefinition[] {
  return nodes.filter((node) => !isGone(cluster, node));
}

/** More would hide the plan. */
const maxHints = 5;

/** Lines for a plan that goes on without the workers that do not answer. */
export function lostWorkerHints(cluster: LiveCluster): string[] {
  return cluster.spec.definition.workers
    .filter(({ nodeName }) => cluster.runs.failures.get(nodeName)?.failure === "unreachable")
    .slice(0, maxHints)
    .map(({ nodeName }) => lostWorkerHint(nodeName));
}
