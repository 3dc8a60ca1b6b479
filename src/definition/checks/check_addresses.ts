import { contains, unreachableRanges } from "../address.ts";
import { definitionDefaults } from "../definition_defaults.ts";
import {
  addressesOf,
  type DefinitionDraft,
  draftNodes,
  type LocatedNode,
  type NodeDraft,
} from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { parseEndpoint, urlHost } from "../endpoint.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import type { JsonPath } from "../json_path.ts";
import { quote } from "../../text.ts";
import { whenApplied } from "./when_applied.ts";

/** Checks that names and addresses of nodes are unique, and that other machines can reach the addresses. */
export function checkAddresses(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const nodes = draftNodes(draft);
  return [
    ...duplicateNames(nodes),
    ...duplicateAddresses(nodes),
    ...duplicateLogins(draft, nodes),
    ...unreachableAddresses(nodes),
    ...checkLoadBalancerAddress(draft, nodes, deps),
  ];
}

function duplicateNames(nodes: readonly LocatedNode[]): FindingAt[] {
  const first = new Map<string, JsonPath>();
  return nodes.flatMap(({ path, node }) => {
    if (node.nodeName === undefined) return [];
    const other = first.get(node.nodeName);
    if (other === undefined) {
      first.set(node.nodeName, path);
      return [];
    }
    const message = `nodeName ${quote(node.nodeName)} is already used by ${formatNode(other)}`;
    return [
      errorAt([...path, "nodeName"], "duplicate-name", message, sameMachineHint(path, other)),
    ];
  });
}

/** In other tools, a machine in both lists is a master that also runs pods. */
function sameMachineHint(path: JsonPath, other: JsonPath): string | undefined {
  return path[0] === other[0]
    ? undefined
    : 'to run pods on a master, remove it from workers, and add "schedulable": true to the master';
}

/** A node may use the same address for both keys, but not an address of another node. */
function duplicateAddresses(nodes: readonly LocatedNode[]): FindingAt[] {
  const first = new Map<string, JsonPath>();
  const findings: FindingAt[] = [];
  for (const { path, node } of nodes) {
    for (const { key, address } of locatedAddresses(node)) {
      const other = first.get(address);
      if (other === undefined) first.set(address, path);
      else if (other !== path) {
        const message = `${key} ${quote(address)} is already used by ${formatNode(other)}`;
        const hint = key === "publicIP"
          ? "if the nodes share a public address, replace publicIP with sshHost and sshPort"
          : sameMachineHint(path, other);
        findings.push(errorAt([...path, key], "duplicate-address", message, hint));
      }
    }
  }
  return findings;
}

/** Two nodes without sshHost are covered by {@link duplicateAddresses}. */
function duplicateLogins(draft: DefinitionDraft, nodes: readonly LocatedNode[]): FindingAt[] {
  const first = new Map<string, LocatedNode>();
  return nodes.flatMap((placed) => {
    const { path, node } = placed;
    const host = node.sshHost ?? node.publicIP ?? node.privateIP?.split(",")[0];
    if (host === undefined) return [];
    const login = `${urlHost(host)}:${node.sshPort ?? draft.sshPort ?? definitionDefaults.sshPort}`;
    // The same address behind another jump host can be another machine.
    const route = `${login} ${node.sshJumpHost ?? draft.sshJumpHost ?? ""}`;
    const other = first.get(route);
    if (other === undefined) {
      first.set(route, placed);
      return [];
    }
    if (node.sshHost === undefined && other.node.sshHost === undefined) return [];
    const message = `SSH address ${quote(login)} is already used by ${formatNode(other.path)}`;
    const key = node.sshHost === undefined ? [] : ["sshHost"];
    return [errorAt([...path, ...key], "duplicate-login", message)];
  });
}

function unreachableAddresses(nodes: readonly LocatedNode[]): FindingAt[] {
  return nodes.flatMap(({ path, node }) =>
    locatedAddresses(node).flatMap(({ key, address }) => {
      if (!isUnreachable(address)) return [];
      const message = `${key} ${quote(address)} cannot be reached from other machines`;
      const hint = contains("fe80::/10", address)
        ? "to see the other addresses of the machine, run there: ip -6 address show scope global"
        : undefined;
      return [errorAt([...path, key], "unusable-address", message, hint)];
    })
  );
}

/** Returns all addresses of a node, and the keys that contain them. */
function locatedAddresses(node: NodeDraft): { key: "privateIP" | "publicIP"; address: string }[] {
  return (["privateIP", "publicIP"] as const).flatMap((key) =>
    node[key]?.split(",").map((address) => ({ key, address })) ?? []
  );
}

function checkLoadBalancerAddress(
  draft: DefinitionDraft,
  nodes: readonly LocatedNode[],
  deps: DefinitionDeps,
): FindingAt[] {
  const written = draft.masterLoadBalancerAddress;
  if (written === undefined || draft.loadBalancer?.type === "local") return [];
  const path = ["masterLoadBalancerAddress"];
  const { host } = parseEndpoint(written);
  const owner = nodes.find(({ node }) => addressesOf(node).includes(host));
  // The address of a node is only reported at the node.
  if (owner === undefined && (isUnreachable(host) || localNames.test(host))) {
    const message = `masterLoadBalancerAddress ${
      quote(host)
    } cannot be reached from other machines`;
    const hint =
      'for a load balancer on each node, write "loadBalancer": { "type": "local" } instead';
    const error = errorAt(path, "unusable-address", message, hint);
    // A site can run its own proxy on every node.
    return [localNames.test(host) ? whenApplied(error, deps) : error];
  }
  if (owner === undefined || draft.masters === undefined || draft.masters.length < 2) return [];
  const message =
    `masterLoadBalancerAddress ${quote(host)} is the address of ${formatNode(owner.path)}: ` +
    "the API is unreachable while that node is down";
  return [warningAt(path, "load-balancer-is-node", message, "use the address of a load balancer")];
}

/** Names that every machine resolves to itself (RFC 6761, and /etc/hosts of Debian). */
const localNames = /^(?:(?:.*\.)?localhost|localhost\.localdomain|ip6-(?:localhost|loopback))$/;

function isUnreachable(address: string): boolean {
  return contains(unreachableRanges, address);
}

function formatNode(path: JsonPath): string {
  return `${path[0]}[${path[1]}]`;
}
