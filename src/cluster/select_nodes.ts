import { allNodes, namesOf, type NodeDefinition } from "../definition/cluster_definition.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { quote } from "../text.ts";
import { didYouMean } from "../definition/suggest.ts";
import { UsageError } from "../errors.ts";
import type { LiveCluster } from "./live_cluster.ts";
import { withoutGone } from "./lost_workers.ts";
import type { Observation } from "./observation.ts";
import type { kubernetesNodes } from "./facts/facts.ts";
import { unlessDown } from "./required_facts.ts";

/** Returns the named nodes, or all, in the definition's order. @throws UsageError for an unknown name */
export function selectNodes(
  { definition }: ClusterSpec,
  names: readonly string[],
): NodeDefinition[] {
  const nodes = allNodes(definition);
  if (names.length === 0) return nodes;
  const known = namesOf(nodes);
  for (const name of names) {
    if (known.includes(name)) continue;
    throw new UsageError(`the definition has no node ${quote(name)}`, [didYouMean(name, known)]);
  }
  return nodes.filter(({ nodeName }) => names.includes(nodeName));
}

/** Returns the node with this name. @throws UsageError when there is none */
export function selectNode(spec: ClusterSpec, name: string): NodeDefinition {
  const [node] = selectNodes(spec, [name]);
  if (node === undefined) throw new Error(`"${name}" was not selected`);
  return node;
}

/** The nodes of the definition, except machines on which nothing is installed yet. An unreachable one may be installed. */
export function installedNodes(
  cluster: LiveCluster,
  seen: Observation<{ kubernetesNodes: typeof kubernetesNodes }>,
): NodeDefinition[] {
  const { spec, runs } = cluster;
  const listed = new Set((unlessDown(seen.kubernetesNodes) ?? []).map(({ name }) => name));
  return withoutGone(cluster, allNodes(spec.definition)).filter(({ nodeName }) =>
    seen.failures.has(nodeName) || listed.has(nodeName) ||
    Boolean(runs.nodes.get(nodeName)?.greeting.kubeletVersion)
  );
}
