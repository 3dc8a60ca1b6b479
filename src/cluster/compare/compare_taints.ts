import type { ClusterRecord } from "../../assets/cluster_record.ts";
import { allNodes, type ClusterDefinition } from "../../definition/cluster_definition.ts";
import {
  formatTaint,
  isRemoval,
  lastingTaints,
  removalOf,
  taintIdentity,
} from "../../spec/taints.ts";
import type { KubernetesNode } from "../facts/cluster_state.ts";
import type { Difference } from "./difference.ts";

/**
 * Finds taints of the definition that a node lacks, and those that the definition no longer has. Other taints belong
 * to people or to controllers.
 * @param recorded from the assets, because a node can change its own annotations
 */
export function compareTaints(
  definition: ClusterDefinition,
  listed: readonly Pick<KubernetesNode, "name" | "taints">[],
  recorded: ClusterRecord["taints"] = {},
): Difference[] {
  const inCluster = new Map(listed.map(({ name, taints }) => [name, taints]));
  const earlier = new Map(Object.entries(recorded));
  return allNodes(definition).flatMap((node) => {
    const present = inCluster.get(node.nodeName);
    if (present === undefined) return [];
    const lasting = lastingTaints(definition, node);
    const defined = node.taints.map(formatTaint).map(taintIdentity);
    const isUnwanted = (taint: string): boolean =>
      lasting.includes(removalOf(taint)) ||
      (earlier.get(node.nodeName) ?? []).includes(taint) && !defined.includes(taintIdentity(taint));
    const differs = (message: string, taint: string): Difference => (
      { rule: "taints", node: node.nodeName, message, fixedBy: "taints", taint }
    );
    return [
      ...lasting.filter((taint) => !isRemoval(taint) && !present.includes(taint))
        .map((taint) => differs(`it lacks the taint ${taint}`, taint)),
      ...present.filter(isUnwanted)
        .map((taint) => differs(`its taint ${taint} is not in the definition`, removalOf(taint))),
    ];
  });
}
