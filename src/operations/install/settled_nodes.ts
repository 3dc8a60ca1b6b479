import type { KubernetesNode } from "../../cluster/facts/cluster_state.ts";
import type { NodeGreeting } from "../../runs/launcher.ts";

/**
 * Finds the nodes whose boot script will not join the cluster, so that they need no certificate for joining. Every other
 * node gets one, because it may have been wiped, deleted from the cluster, or off for months. So a node that lies about
 * itself gets no more than a new one. If a settled node has to join after all, its script fails and stays unfinished, and its
 * next run gets a certificate.
 * @param greetings what the nodes report, by name
 * @param listed what the API reports; none if it does not answer
 * @returns their names
 */
export function findSettledNodes(
  greetings: ReadonlyMap<string, NodeGreeting>,
  listed: readonly Pick<KubernetesNode, "name" | "ready">[],
): Set<string> {
  const settled = listed.filter(({ name, ready }) => {
    const own = greetings.get(name);
    return ready === "True" && own?.joined && own.kubeletHasCertificate && !own.unfinished;
  });
  return new Set(settled.map(({ name }) => name));
}
