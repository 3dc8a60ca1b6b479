import { sha256 } from "../../assets/digest.ts";
import { isApiReady, kubernetesNodes, stored } from "../../cluster/facts/facts.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { observe } from "../../cluster/observe.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import type { Work } from "../../cluster/rules/rule.ts";
import { namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { ConnectedNode } from "../../runs/connect_nodes.ts";

/** The work of boot scripts. It depends on the nodes, because a script changes only what differs there. */
export async function bootScriptWork(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
): Promise<Work[]> {
  if (nodes.length === 0) return [{ kind: "compare", nodes: [] }];
  const joined = namesOf(nodes).filter((name) => cluster.runs.nodes.get(name)?.greeting.joined);
  // A machine that has not joined has nothing to lose, and may be the cure for a weak cluster.
  if (cluster.assets.clusterRecord === undefined || joined.length === 0) return [];
  const masters = namesOf(nodes.filter(({ role }) => role === "master"));
  const script: Work = {
    kind: "boot-script",
    nodes: joined,
    ...masters.length > 0 && masters.length < nodes.length &&
      { alternative: `to repair only the masters: hakube install DEFINITION ${masters.join(" ")}` },
  };
  return [script, ...await restartWork(cluster, nodes)];
}

/** A script that has changed can restart services. That is no risk, and may be the cure, if it reaches no node that works. */
export async function restartWork(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
): Promise<Work[]> {
  const changed = await nodesWithOtherScript(cluster, nodes);
  if (changed.length === 0) return [];
  const seen = await observe(cluster, { isApiReady, kubernetesNodes, stored });
  const isDown = cluster.masters.every(({ node, greeting }) =>
    !greeting.controlPlane || seen.isApiReady.get(node.nodeName) === false
  );
  const missing = nodes.flatMap(({ nodeName }) => cluster.runs.nodes.get(nodeName) ?? []).filter(
    isMissing,
  );
  // After a restore to empty machines, the masters and the workers can only come back together.
  if (isDown && missing.some(({ node }) => node.role === "master")) return [];
  const notReady = new Set(
    (unlessDown(seen.kubernetesNodes) ?? []).filter(({ ready }) => ready !== "True").map((
      { name },
    ) => name),
  );
  const broken = changed.filter(({ node: { nodeName }, greeting }) =>
    greeting.unfinished || notReady.has(nodeName) || seen.isApiReady.get(nodeName) === false
  );
  if (broken.length === changed.length) return [];
  // An API that fails a request, although it seems to work, is not known to bear a restart.
  unlessDown(seen.stored);
  const names = (some: readonly ConnectedNode[]): string[] => some.map(({ node }) => node.nodeName);
  const others = names([...missing, ...broken]);
  return [{
    kind: "restart",
    nodes: names(changed),
    ...others.length > 0 &&
      {
        alternative: `to install only new and broken nodes: hakube install DEFINITION ${
          others.join(" ")
        }`,
      },
  }];
}

/** Those of these nodes that are in the cluster, and last ran another boot script than the one in the assets. */
export async function nodesWithOtherScript(
  { runs, assets }: LiveCluster,
  nodes: readonly NodeDefinition[],
): Promise<ConnectedNode[]> {
  const found: ConnectedNode[] = [];
  for (const { nodeName } of nodes) {
    const connected = runs.nodes.get(nodeName);
    if (connected === undefined || isMissing(connected)) continue;
    if (connected.greeting.scriptSha256 !== sha256(await assets.script(nodeName))) {
      found.push(connected);
    }
  }
  return found;
}

/** Whether a machine is no complete node of the cluster. */
export function isMissing({ node, greeting }: ConnectedNode): boolean {
  return !greeting.joined || node.role === "master" && !greeting.controlPlane;
}
