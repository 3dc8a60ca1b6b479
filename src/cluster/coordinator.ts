import type { LiveCluster } from "./live_cluster.ts";
import { observe } from "./observe.ts";
import { isApiReady } from "./facts/facts.ts";
import { UnreadableError } from "./required_facts.ts";

/** Names of the masters whose own API server is ready. */
export async function findReadyMasters(cluster: LiveCluster): Promise<string[]> {
  const seen = await observe(cluster, { isApiReady });
  return [...seen.isApiReady].filter(([, isReady]) => isReady).map(([name]) => name);
}

/**
 * Picks a master that can act for the cluster. One without a run in progress comes first.
 * @throws PreconditionError when no API server is ready
 */
export async function findCoordinator(cluster: LiveCluster): Promise<string> {
  const [name = ""] = await findCoordinators(cluster);
  return name;
}

/** Like {@link findCoordinator}, but it returns all such masters. */
export async function findCoordinators(cluster: LiveCluster): Promise<string[]> {
  const ready = await findReadyMasters(cluster);
  const isBusy = (name: string): number =>
    Number(cluster.runs.nodes.get(name)?.greeting.run !== null);
  if (ready.length > 0) return ready.toSorted((one, other) => isBusy(one) - isBusy(other));
  const { clusterName } = cluster.spec.definition;
  throw new UnreadableError(`no API server of "${clusterName}" is ready`, [
    "to see what is wrong: hakube status DEFINITION",
  ]);
}
