import type { ClusterRecord } from "../../assets/cluster_record.ts";
import { allNodes, type ClusterDefinition } from "../../definition/cluster_definition.ts";
import { missingRules } from "../../preflight/firewall.ts";
import { formatCount, listNames } from "../../text.ts";
import type { ObservedState } from "../facts/facts.ts";
import type { Difference } from "./difference.ts";

/**
 * Finds the nodes whose ufw or firewalld lacks rules, for example for a new node. hakube does not understand every way to
 * write a rule, so this is only a note unless the rules are its own.
 */
export function compareFirewalls(
  definition: ClusterDefinition,
  nodes: ObservedState["nodes"],
  { opensFirewall }: Pick<ClusterRecord, "opensFirewall"> = {},
): Difference[] {
  return allNodes(definition).flatMap((node): Difference[] => {
    const { firewall = "", rules = [] } = nodes.get(node.nodeName)?.firewall ?? {};
    const count = firewall === "" ? 0 : missingRules(definition, node, rules).length;
    if (count === 0) return [];
    const message = `its ${firewall} lacks ${formatCount(count, "rule")} for the cluster`;
    const found = { rule: "firewall", node: node.nodeName };
    return [
      opensFirewall ? { ...found, message, fixedBy: "firewall" } : {
        ...found,
        message: `${message}; to add what is missing: hakube apply --open-firewall DEFINITION`,
        fixedBy: "none",
        isNote: true,
      },
    ];
  });
}

/**
 * Finds the nodes whose firewall still has hakube's rules for a machine that has left the cluster and the definition. This is a
 * note, because `apply --remove-nodes` needs these rules until its end.
 */
export function findOldRules(
  definition: ClusterDefinition,
  { nodes, kubernetesNodes }: Pick<ObservedState, "nodes" | "kubernetesNodes">,
  { opensFirewall }: Pick<ClusterRecord, "opensFirewall"> = {},
): Difference[] {
  if (kubernetesNodes.kind !== "known") return [];
  const defined = new Set(allNodes(definition).flatMap(({ privateIPs }) => privateIPs));
  const listed = new Set(kubernetesNodes.value.flatMap(({ addresses }) => addresses));
  return [...nodes].flatMap(([node, { firewall, firewallSources = [] }]): Difference[] => {
    const old = firewallSources.filter((address) => !defined.has(address));
    // A node deletes all such rules at once, and that would cut off a machine that is still in the cluster.
    if (!firewall?.firewall || old.length === 0 || old.some((one) => listed.has(one))) return [];
    const command = `hakube apply ${opensFirewall ? "" : "--open-firewall "}DEFINITION`;
    const message = `its ${firewall.firewall} still has rules for ${
      listNames(old, 3)
    }; to delete them: ${command}`;
    const fixedBy = opensFirewall ? "firewall" : "none";
    return [{ rule: "firewall", node, message, fixedBy, isNote: true }];
  });
}
