import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
} from "../definition/cluster_definition.ts";
import { listOf } from "./steps/node_steps.ts";

/** Connections that the firewall of a node has to accept. */
export interface FirewallRule {
  /** `forward`: the node passes them on, to or from pods. */
  readonly direction: "in" | "forward";
  readonly protocol: "tcp" | "udp" | "vrrp" | "any";
  /** `6443`, `2379:2380` or `any`. */
  readonly ports: string;
  /** An address, a range or `any`. The same applies to `to`. */
  readonly from: string;
  readonly to: string;
}

/**
 * Lists what the firewall of a node has to accept in addition to SSH, as docs/requirements.md does.
 * Only other nodes and pods may connect, except to the API server: the definition contains neither the addresses of the
 * people who use kubectl, nor those from which a load balancer connects.
 */
export function firewallRules(
  definition: ClusterDefinition,
  own: NodeDefinition,
): readonly FirewallRule[] {
  const { nodeName, role } = own;
  const others = allNodes(definition).filter((node) => node.nodeName !== nodeName);
  const masters = role === "master" ? others.filter((node) => node.role === "master") : [];
  const into = (
    protocol: FirewallRule["protocol"],
    ports: string,
    nodes: readonly NodeDefinition[],
  ): FirewallRule[] =>
    nodes.flatMap(({ privateIPs }) => privateIPs)
      .map((from) => ({ direction: "in", protocol, ports, from, to: "any" }));
  const { podNetworkCIDR, loadBalancer } = definition;
  const any = { protocol: "any", ports: "any", from: "any", to: "any" } as const;
  return [
    ...(role === "master"
      ? [{ ...any, direction: "in", protocol: "tcp", ports: "6443" } as const]
      : []),
    ...into("tcp", "2379:2380", masters),
    ...(loadBalancer.type === "keepalived"
      ? masters.map(({ privateIP: from }) =>
        ({ ...any, direction: "in", protocol: "vrrp", from }) as const
      )
      : []),
    ...listOf("ports", definition, own).filter(({ isForNodes }) => isForNodes).flatMap(
      ({ port }) => {
        const [protocol, number = ""] = port.split("/");
        return into(protocol === "udp" ? "udp" : "tcp", number, others);
      },
    ),
    ...podNetworkCIDR.split(",").flatMap((pods): FirewallRule[] => [
      { ...any, direction: "in", from: pods },
      { ...any, direction: "forward", from: pods },
      // Clients of NodePort services: kube-proxy has already replaced the node's address with that of a pod.
      { ...any, direction: "forward", protocol: "tcp", to: pods },
    ]),
  ];
}
