import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { allNodes, type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import { findNetworkProvider } from "../../spec/network/network_providers.ts";
import type { RunSequence } from "../sequence.ts";

/** Kubernetes gives a node its range of pod addresses when the node joins, so a snapshot can have other ranges. */

/** The repair that the assets record after a restore to empty masters, where no API server could name the ranges. */
export const podRangeRepair = "pod-ranges";

/** Whether hakube can move pods into the restored ranges. Its script knows only flannel. */
export function movesPodRanges(definition: ClusterDefinition): boolean {
  return findNetworkProvider(definition)?.name === "flannel";
}

/** Names of the nodes whose range hakube checks. A node that is off gets the right one when it boots. */
export function podRangeNodes({ spec: { definition }, runs }: LiveCluster): string[] {
  if (!movesPodRanges(definition)) return [];
  return namesOf(allNodes(definition)).filter((name) => runs.nodes.has(name));
}

/** Like {@link podRangeNodes}, but none unless a restore has left this work to a later command. */
export function nodesWithUncheckedRange(cluster: LiveCluster): string[] {
  return cluster.assets.clusterRecord?.repairs?.includes(podRangeRepair)
    ? podRangeNodes(cluster)
    : [];
}

/** Moves the pods of each node into its restored range. The API and kube-proxy must work. */
export async function restorePodRanges(
  sequence: RunSequence,
  nodes: readonly string[],
  say: (message: string) => void,
): Promise<void> {
  await Promise.all(
    nodes.map((name) =>
      sequence.runAll([name], "restore_pod_range", {}, (reported) => {
        if (reported !== "podRange") return;
        say(
          `warning: hakube could not confirm that "${name}" uses its restored range of pod addresses; ` +
            "if hakube verify names this node, reboot it",
        );
      })
    ),
  );
}
