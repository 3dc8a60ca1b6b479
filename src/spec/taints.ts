import type { ClusterDefinition, NodeDefinition, Taint } from "../definition/cluster_definition.ts";
import { valueAt } from "../definition/json_path.ts";

export const controlPlaneTaint: Taint = {
  key: "node-role.kubernetes.io/control-plane",
  value: "",
  effect: "NoSchedule",
};

/** The documents of kubeadm with which a node can enter the cluster. */
export const registrations = ["initConfiguration", "joinConfiguration"] as const;

export type Registration = typeof registrations[number];

/** The list `nodeRegistration.taints` that the user wrote below `kubeadm`, if there is one. */
export function kubeadmTaints(
  { kubeadm }: ClusterDefinition,
  name: Registration,
): readonly unknown[] | undefined {
  const taints = valueAt(kubeadm[name], ["nodeRegistration", "taints"]);
  return Array.isArray(taints) ? taints : undefined;
}

/** An empty list is kubeadm's way to leave out the control-plane taint. */
function skipsControlPlaneTaint(definition: ClusterDefinition, name: Registration): boolean {
  return !definition.ignoresEmptyTaints && kubeadmTaints(definition, name)?.length === 0;
}

/** The taints that a node starts with, apart from those below `kubeadm`. */
export function firstTaints(
  definition: ClusterDefinition,
  node: NodeDefinition,
  name: Registration,
): readonly Taint[] {
  return node.role === "master" && !node.schedulable && !skipsControlPlaneTaint(definition, name)
    ? [controlPlaneTaint, ...node.taints]
    : node.taints;
}

/**
 * What the definition says about the taints of a running node, as arguments of `kubectl taint`. One that ends in `-`
 * must be absent. All taints below `kubeadm` apply only when a node joins, and so does an empty list there.
 */
export function lastingTaints(definition: ClusterDefinition, node: NodeDefinition): string[] {
  const own = node.taints.filter(({ onlyAtJoin }) => !onlyAtJoin).map(formatTaint);
  if (node.role === "worker") return own;
  const controlPlane = formatTaint(controlPlaneTaint);
  if (node.schedulable) return [removalOf(controlPlane), ...own];
  return registrations.some((name) => skipsControlPlaneTaint(definition, name))
    ? own
    : [controlPlane, ...own];
}

/** `KEY=VALUE:EFFECT` or `KEY:EFFECT`, as in kubectl. */
export function formatTaint(
  { key, value, effect }: Record<"key" | "value" | "effect", string>,
): string {
  return `${key}${value === "" ? "" : `=${value}`}:${effect}`;
}

/** `KEY:EFFECT` of a formatted taint, or of its removal. A node has at most one taint with these. */
export function taintIdentity(taint: string): string {
  return taint.replace(/=[^:]*/, "").replace(/-$/, "");
}

/** The argument of `kubectl taint` that removes a formatted taint. */
export function removalOf(taint: string): string {
  return `${taintIdentity(taint)}-`;
}

/** Whether an argument of `kubectl taint` removes a taint. */
export function isRemoval(argument: string): boolean {
  return argument.endsWith("-");
}
