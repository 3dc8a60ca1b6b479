import type { NodeDefinition, Taint } from "../definition/cluster_definition.ts";

export const controlPlaneTaint: Taint = {
  key: "node-role.kubernetes.io/control-plane",
  value: "",
  effect: "NoSchedule",
};

/** The taints that the definition gives a node. */
export function taintsOf(node: NodeDefinition): readonly Taint[] {
  return node.role === "master" && !node.schedulable
    ? [controlPlaneTaint, ...node.taints]
    : node.taints;
}

/** `KEY=VALUE:EFFECT` or `KEY:EFFECT`, as in kubectl. */
export function formatTaint({ key, value, effect }: Record<keyof Taint, string>): string {
  return `${key}${value === "" ? "" : `=${value}`}:${effect}`;
}

/** `KEY:EFFECT` of a formatted taint. A node has at most one taint with these. */
export function taintIdentity(taint: string): string {
  return taint.replace(/=[^:]*/, "");
}
