import { oldAddresses } from "../assets/cluster_settings.ts";
import type { LiveCluster } from "../cluster/live_cluster.ts";
import { observe } from "../cluster/observe.ts";
import { nodesWithOldMasters } from "../cluster/old_masters.ts";
import { kubernetesNodes } from "../cluster/facts/facts.ts";
import { unlessDown } from "../cluster/required_facts.ts";
import { namesOf } from "../definition/cluster_definition.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { describeRestart } from "./install/restarts.ts";
import type { Stage } from "./plan.ts";

/**
 * Updates the lists of masters in the load balancers on the nodes, before or after the masters change. A node that is off
 * keeps its old list, and `hakube status` reports it.
 * @param spec has the masters for the lists
 * @param except names of nodes that other stages change
 * @returns no stage if all lists are right
 */
export async function loadBalancerStages(
  cluster: LiveCluster,
  spec: ClusterSpec,
  except: readonly string[],
): Promise<Stage[]> {
  const { definition } = spec;
  const { type } = definition.loadBalancer;
  // `hakube apply` installs another load balancer, with a new list.
  const changes = oldAddresses(cluster.assets.clusterRecord ?? {}, spec).length > 0;
  if (changes || type === "external") return [];
  const seen = await observe(cluster, { kubernetesNodes });
  // Without the API, all nodes keep their lists, as one that is off does.
  const running = (unlessDown(seen.kubernetesNodes) ?? []).filter(({ ready }) =>
    ready !== "Unknown"
  );
  const nodes = nodesWithOldMasters(definition, running, definition.masters)
    .filter(({ nodeName }) => !except.includes(nodeName));
  if (nodes.length === 0) return [];
  await cluster.connect(nodes);
  const names = namesOf(nodes);
  return [{
    title: "update the list of masters on the other nodes",
    details: [...names, ...type === "local" ? [describeRestart("hakube-api-proxy", names)] : []],
    spec,
    // keepalived on a joining master would claim the virtual IP if another master did not know it.
    runs: [{ script: "load_balancer", nodes: names, isLast: true, mayBeOff: type === "local" }],
  }];
}
