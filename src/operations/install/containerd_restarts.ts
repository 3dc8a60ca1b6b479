import { sha256 } from "../../assets/digest.ts";
import { hasMissed } from "../../cluster/compare/compare_services.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import {
  type NodeInEffect,
  observedPaths,
  parseNodeInEffect,
} from "../../cluster/state/node_in_effect.ts";
import { queryConnected } from "../../cluster/state/query_nodes.ts";
import { namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { nodePaths } from "../../plan/node_paths.ts";
import { getNodePlan, type NodePlan } from "../../plan/plan.ts";
import { splitIntoBatches } from "../sequence.ts";

/**
 * Finds the nodes with pods whose boot script will restart containerd.
 * @returns their names in the order in which they run: one worker, each master, then a tenth of the others at a time
 */
export async function orderContainerdRestarts(
  { plan, runs }: LiveCluster,
  nodes: readonly NodeDefinition[],
): Promise<string[][]> {
  const joined = nodes.flatMap(({ nodeName }) => runs.nodes.get(nodeName) ?? [])
    .filter(({ facts }) => facts.joined && facts.run === null);
  const pathsOf = ({ nodeName }: NodeDefinition): string[] =>
    observedPaths(getNodePlan(plan, nodeName));
  const program = await runs.scripts.program("state");
  // Comparing the control plane takes 20 seconds if the load balancer is down.
  const words: typeof pathsOf = (node) => ["--node-only", ...pathsOf(node)];
  const { answers } = await queryConnected(joined, "in_effect", program, words);
  const { master = [], worker = [] } = Object.groupBy(
    joined.map(({ node }) => node).filter(({ nodeName }) => {
      const answer = answers.get(nodeName);
      return !answer || restartsContainerd(getNodePlan(plan, nodeName), parseNodeInEffect(answer));
    }),
    ({ role }) => role,
  );
  const workers = namesOf(worker);
  return [
    ...[...workers.slice(0, 1), ...namesOf(master)].map((name) => [name]),
    ...splitIntoBatches(workers.slice(1), Math.ceil(workers.length / 10) || 1),
  ];
}

/** containerd reads its configuration, the proxy and the system's CAs only when it starts. */
function restartsContainerd({ node, files }: NodePlan, found: NodeInEffect): boolean {
  if (found.units.get("containerd")?.state !== "active") return false;
  const planned = new Map(files.map(({ path, content }) => [path, content]));
  const isReadAtStart = (path: string): boolean =>
    path === nodePaths.containerdConfig || path === nodePaths.containerdProxy ||
    path.startsWith(`${nodePaths.trustedCAs[node.packageManager]}/`);
  return [...planned.keys(), ...found.files.keys()].filter(isReadAtStart).some((path) => {
    const content = planned.get(path);
    return (content && sha256(content)) !== found.files.get(path)?.sha256 ||
      hasMissed(found, "containerd", path);
  });
}
