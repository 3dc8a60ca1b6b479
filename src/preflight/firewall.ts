import { contains as rangeContains, isIpv6 } from "../definition/address.ts";
import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
} from "../definition/cluster_definition.ts";
import { PreconditionError } from "../errors.ts";
import { type FirewallRule, firewallRules } from "../spec/firewall_rules.ts";
import type { PreflightSession } from "./preflight_protocol.ts";

/** The active firewall of a node, and what it lacks. */
export interface FirewallState {
  /** `ufw`, `firewalld`, or empty if none is active. */
  readonly name: string;
  /** The commands that add the missing rules. */
  readonly commands: readonly string[];
}

/** Rules per request. Adding one can take seconds on a slow machine. */
const batchSizes = { show: 50, add: 1 } as const;

/**
 * Finds the rules that the firewall of a node lacks.
 * @param action `add` also adds them, and removes those that hakube has added for former nodes
 * @throws ConnectionError `lost`; PreconditionError when a rule cannot be added
 */
export async function completeFirewall(
  action: "show" | "add",
  session: PreflightSession,
  node: NodeDefinition,
  definition: ClusterDefinition,
): Promise<FirewallState> {
  const { firewall: name, rules } = await session.ask("accepted", node.privateIP);
  const missing = name === "" ? [] : missingRules(definition, node, rules);
  const commands = new Set<string>();
  const batchSize = batchSizes[action];
  for (let start = 0; start < missing.length; start += batchSize) {
    const words = missing.slice(start, start + batchSize)
      .flatMap((
        { direction, protocol, ports, from, to },
      ) => [direction, protocol, ports, from, to]);
    const answer = await session.ask("firewall", action, ...words);
    if (answer.error !== "") {
      throw new PreconditionError(`${name} on "${node.nodeName}" refused a rule: ${answer.error}`, [
        "to see the rules, and add them yourself: hakube preflight DEFINITION",
      ]);
    }
    for (const command of answer.commands) commands.add(command);
  }
  if (action === "add") {
    await session.ask("forget", ...allNodes(definition).flatMap(({ privateIPs }) => privateIPs));
  }
  return { name, commands: [...commands] };
}

/**
 * Lists the rules that a firewall lacks.
 * @param accepted what it accepts, as in `lib/preflight/firewall.sh`. A node may report any text
 */
export function missingRules(
  definition: ClusterDefinition,
  node: NodeDefinition,
  accepted: readonly string[],
): FirewallRule[] {
  const rules = accepted.map((text) => text.split(" "));
  const others = allNodes(definition).filter(({ nodeName }) => nodeName !== node.nodeName);
  const { podNetworkCIDR } = definition;
  return firewallRules(definition, node).filter((rule) =>
    !portsOf(rule).every((port) => {
      // A firewall can also name the address to which the other nodes connect.
      const own = node.privateIPs.find((address) => isIpv6(address) === rule.from.includes(":"));
      const to = rule.direction === "in" && rule.to === "any" ? own ?? node.privateIP : rule.to;
      const sources = rules
        .filter((words) => acceptsPort(words, { ...rule, to }, port))
        .map(([, , , source = ""]) => source);
      if (rule.from !== "any") return sources.some((source) => contains(source, rule.from));
      // The administrator may accept only some networks, as long as all nodes are in them.
      return sources.some((source) => !contains(podNetworkCIDR, source)) &&
        others.every(({ privateIPs }) =>
          sources.some((source) => privateIPs.some((address) => contains(source, address)))
        );
    })
  );
}

/** Lists the ports of a rule, because several other rules can accept them together. */
function portsOf({ ports }: FirewallRule): readonly (number | "any")[] {
  if (ports === "any") return [ports];
  const [first = 0, last = first] = ports.split(":").map(Number);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/** Whether a rule of the firewall accepts a port, at least from some addresses. */
function acceptsPort(
  [direction, protocol = "", ports = "", , to = ""]: readonly string[],
  rule: FirewallRule,
  port: number | "any",
): boolean {
  return direction === rule.direction && ["any", rule.protocol].includes(protocol) &&
    contains(to, rule.to) &&
    ports.split(",").some((range) => {
      const [first = NaN, last = first] = range.split(":").map(Number);
      return range === "any" || (port !== "any" && first <= port && port <= last);
    });
}

/** Whether a range contains an address, or all addresses of another range. */
function contains(range: string, other: string): boolean {
  if (range === "any") return true;
  if (other === "any") return range === "0.0.0.0/0" || range === "::/0";
  // Everybody who connects through the interface of the other nodes, so not the pods on this one.
  if (range === "interface") return !other.includes("/");
  return rangeContains(range, other);
}
