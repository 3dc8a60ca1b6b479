import type { ClusterRecord } from "../../assets/cluster_record.ts";
import { allNodes, type ClusterDefinition } from "../../definition/cluster_definition.ts";
import { missingRules } from "../../preflight/firewall.ts";
import { formatCount } from "../../text.ts";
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
