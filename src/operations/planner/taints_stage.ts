import { recordTaints } from "../../assets/recorded_taints.ts";
import { describeDifference, type Difference } from "../../cluster/compare/difference.ts";
import { findCoordinator } from "../../cluster/coordinator.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { isRemoval } from "../../spec/taints.ts";
import type { Stage } from "../plan.ts";

/** Adds and removes taints, including the one that keeps applications away from a master. */
export async function taintsStage(
  cluster: LiveCluster,
  differences: readonly Difference[],
): Promise<Stage> {
  const { ports, assets, spec } = cluster;
  const changes = differences.filter((one) => one.fixedBy === "taints");
  const master = await findCoordinator(cluster);
  const byNode = Map.groupBy(changes, ({ node }) => node ?? "");
  // Nodes that only lose taints come first, so that evicted pods can go there.
  const adds = (own: typeof changes): number => +own.some(({ taint }) => !isRemoval(taint));
  const taints = [...byNode].toSorted(([, one], [, other]) => adds(one) - adds(other))
    .map(([node, own]) => [node, ...own.map(({ taint }) => taint)].join(",")).join(" ");
  return {
    title: "taints, one node after another",
    details: changes.map((change) =>
      describeDifference(change) +
      (change.taint.endsWith(":NoExecute") ? ", which evicts pods at once" : "")
    ),
    listsAll: true,
    effects: changes.map(({ node = "", taint }) => ({ kind: "taint", node, taint })),
    runs: [{ script: "apply_taints", nodes: [master], inputs: () => ({ taints }) }],
    async after() {
      await assets.change(() => recordTaints(ports, assets, spec.definition, true));
    },
  };
}
