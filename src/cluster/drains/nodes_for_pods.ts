import {
  allNodes,
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import { firstTaints } from "../../spec/taints.ts";

type Listed = { readonly name: string };

/**
 * Names the nodes on which applications run: those without taints. If all have taints, applications must tolerate some,
 * most likely those of the workers. The definition decides, so no node can make another one the last by dropping out.
 * @param listed the nodes that the API lists. Those that the definition lacks, such as an autoscaler's, count too
 */
export function nodesForPods(definition: ClusterDefinition, listed: readonly Listed[]): string[] {
  const isOpen = (node: NodeDefinition): boolean =>
    firstTaints(definition, node, "joinConfiguration")
      .every(({ effect, onlyAtJoin }) => onlyAtJoin || effect === "PreferNoSchedule");
  const all = allNodes(definition);
  const groups = [all.filter(isOpen), definition.workers];
  const defined = new Set(namesOf(all));
  return [
    ...namesOf(groups.find((nodes) => nodes.length > 0) ?? all),
    ...listed.map(({ name }) => name).filter((name) => !defined.has(name)),
  ];
}
