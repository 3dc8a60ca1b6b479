/** This folder predicts what stops a drain, and which pods and data a drain would cost. */

import * as z from "zod";
import type { DeepReadonly } from "../../deep_readonly.ts";
import type { Budget, Expression, PersistentVolume, Pod, Workloads } from "./workloads.ts";

export const drainRiskSchema = z.object({
  reason: z.enum([
    "disruption-budget",
    "overridden-budget",
    "no-controller",
    "single-replica",
    "all-replicas",
    "local-volume",
    "host-path",
    "empty-dir",
  ]).describe(
    "What the problem is. `all-replicas`: they are drained at the same time. " +
      "`overridden-budget`: the drain cannot keep this budget, so the command needs your consent to delete its pods. " +
      "`disruption-budget`: the drain waits for this budget.",
  ),
  blocks: z.boolean().describe("Whether the drain would fail."),
  nodes: z.array(z.string()).describe("Names of the drained nodes that it concerns."),
  namespace: z.string().describe("Namespace of the object."),
  object: z.string().describe("Kind and name, such as `Deployment/web`."),
  message: z.string().describe("Text for people."),
});

/** Something that stops a drain, or that a drain interrupts or deletes. */
export type DrainRisk = DeepReadonly<z.infer<typeof drainRiskSchema>>;

/**
 * Predicts what `kubectl drain` does with the pods that run now. Risks that stop it come first.
 * @param batches names of the nodes. Those of one batch are drained at the same time
 * @param places names of the nodes for applications. Without them, there is always one more
 * @param leaving names of the drained nodes that do not come back
 */
export function findDrainRisks(
  workloads: Workloads,
  batches: readonly (readonly string[])[],
  places?: readonly string[],
  leaving: readonly string[] = [],
): DrainRisk[] {
  const { pods, volumes, deadNodes } = workloads;
  // Nothing is evicted from a dead node.
  const drained = new Set(batches.flat().filter((name) => !deadNodes.has(name)));
  const movable = pods.filter(({ controller }) =>
    !["DaemonSet", "Node"].includes(controller?.kind ?? "")
  );
  const evicted = movable.filter(({ node }) => drained.has(node));
  const byClaim = new Map(volumes.map((volume) => [volume.claim, volume]));
  // If no place stays, a budget loses the pods of all these nodes, although they are drained in turn.
  const keepsPlace = places?.some((name) => !leaving.includes(name)) ?? true;
  return merged([
    ...budgetRisks(workloads, evicted, keepsPlace ? batches : [batches.flat()], places),
    ...evicted.filter(({ controller }) => controller === undefined).map((pod) => ({
      ...risk("no-controller", pod, "has no controller, so nothing would create it again"),
      blocks: true,
    })),
    ...replicaRisks(movable, batches).filter(({ nodes }) =>
      nodes.every((name) => drained.has(name))
    ),
    ...evicted.flatMap((pod) => localVolumeRisks(pod, byClaim)),
    ...evicted.filter(({ hostPaths }) => hostPaths.length > 0).map((pod) =>
      risk("host-path", pod, `leaves its hostPath data on the node: ${pod.hostPaths.join(", ")}`)
    ),
    ...evicted.filter(({ emptyDirs }) => emptyDirs.length > 0).map((pod) =>
      risk("empty-dir", pod, `loses its emptyDir volumes: ${pod.emptyDirs.join(", ")}`)
    ),
  ]);
}

/** Names the budgets that the drains cannot keep, as `NAMESPACE/NAME`. */
export function overriddenBudgets(risks: readonly DrainRisk[]): string[] {
  const names = risks.filter(({ reason }) => reason === "overridden-budget")
    .map(({ namespace, object }) => `${namespace}${object.slice(object.indexOf("/"))}`);
  return [...new Set(names)];
}

/** Names the budgets that would not allow the loss of all pods on these nodes at once, as `NAMESPACE/NAME`. */
export function exceededBudgets({ pods, budgets }: Workloads, nodes: readonly string[]): string[] {
  const lost = pods.filter(({ node, isReady }) => isReady && nodes.includes(node));
  return budgets.filter((budget) =>
    lost.filter((pod) => pod.namespace === budget.namespace && selects(budget, pod)).length >
      budget.allowedEvictions
  ).map(({ namespace, name }) => `${namespace}/${name}`);
}

/** @param subject by default the controller of the pod, because its replicas have the same problem */
function risk(
  reason: DrainRisk["reason"],
  { namespace, node, controller, name: podName }: Pod,
  text: string,
  subject = controller ?? { kind: "Pod", name: podName },
): DrainRisk {
  const { kind, name } = subject;
  const message = `${kind} ${namespace}/${name} ${text}`;
  return { reason, blocks: false, nodes: [node], namespace, object: `${kind}/${name}`, message };
}

/** Joins risks that differ only in their nodes. */
function merged(risks: readonly DrainRisk[]): DrainRisk[] {
  return Map.groupBy(risks, ({ message }) => message).values().flatMap(([first, ...rest]) =>
    first === undefined
      ? []
      : [{ ...first, nodes: [...new Set([first, ...rest].flatMap(({ nodes }) => nodes))].sort() }]
  ).toArray();
}

function selects({ selector }: Budget, { labels }: Pod): boolean {
  return selector?.every(({ key, operator, values }) => {
    const value = labels.get(key);
    const isListed = value !== undefined && values.includes(value);
    if (operator === "In" || operator === "NotIn") return isListed === (operator === "In");
    return labels.has(key) === (operator === "Exists");
  }) ?? false;
}

/** What a budget meets while one of its pods is evicted. */
interface Outlook {
  /** Whether no other node takes applications in the meantime. */
  readonly hasNoPlace: boolean;
  /** Whether another node is out of service now, and the plan brings it back. */
  readonly awaitsNode: boolean;
  /** How many of the budget's ready pods are evicted together with this one. */
  readonly evictions: number;
  /** Whether the budget has a pod on a node that is not for applications, so that its other pods can move there. */
  readonly toleratesTaints: boolean;
}

function budgetRisks(
  { pods, budgets, deadNodes, nodes }: Workloads,
  evicted: readonly Pod[],
  batches: readonly (readonly string[])[],
  places: readonly string[] | undefined,
): DrainRisk[] {
  const out = new Set(nodes.filter(({ isCordoned }) => isCordoned).map(({ name }) => name))
    .union(deadNodes);
  const open = places?.filter((name) => !out.has(name));
  const returning = batches.flat().filter((name) => out.has(name));
  const batchOf = new Map(batches.flatMap((batch) => batch.map((name) => [name, batch] as const)));
  const byNamespace = Map.groupBy(pods, ({ namespace }) => namespace);
  const podsOf = new Map(budgets.map((budget) => [
    budget,
    new Set(byNamespace.get(budget.namespace)?.filter((pod) => selects(budget, pod))),
  ]));
  return evicted.filter(({ isPending }) => !isPending).flatMap((pod) => {
    const own = budgets.filter((budget) => podsOf.get(budget)?.has(pod));
    const batch = batchOf.get(pod.node) ?? [];
    return own.flatMap((budget) => {
      const peers = [...podsOf.get(budget) ?? []].filter(({ node }) => node !== "");
      const verdict = own.length > 1 ? sharesPods : judgeBudget(pod, budget, {
        hasNoPlace: open?.every((name) => batch.includes(name)) ?? false,
        awaitsNode: returning.some((name) => !batch.includes(name)),
        evictions: peers.filter(({ node, isReady }) => isReady && batch.includes(node)).length,
        toleratesTaints: peers.some(({ node }) => !places?.includes(node)),
      });
      const subject = { kind: "PodDisruptionBudget", name: budget.name };
      return verdict === undefined ? [] : [risk(verdict.reason, pod, verdict.text, subject)];
    });
  });
}

interface Verdict {
  readonly reason: "overridden-budget" | "disruption-budget";
  readonly text: string;
}

function cannotBeKept(why: string): Verdict {
  return { reason: "overridden-budget", text: `cannot be kept, because ${why}` };
}

function waits(text: string): Verdict {
  return { reason: "disruption-budget", text };
}

const sharesPods: Verdict = cannotBeKept("no pod with more than one budget can be evicted");

/** Pods with another controller belong to an operator. */
const builtInControllers: readonly string[] = [
  "Deployment",
  "Job",
  "ReplicaSet",
  "ReplicationController",
  "StatefulSet",
];

/** https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/ */
function judgeBudget(pod: Pod, budget: Budget, outlook: Outlook): Verdict | undefined {
  const { hasNoPlace, awaitsNode, evictions, toleratesTaints } = outlook;
  const { allowedEvictions } = budget;
  if (!pod.isReady && budget.allowsUnready) return undefined;
  const isStuck = hasNoPlace && !awaitsNode && !toleratesTaints;
  if (allowedEvictions > 0) {
    if (!hasNoPlace || evictions <= allowedEvictions) return undefined;
    return isStuck
      ? cannotBeKept("no other node takes its pods")
      : waits("may stop the drain, because no other node takes new pods in the meantime");
  }
  if (isStuck) return cannotBeKept("no other node takes its pods");
  // After an interruption, the missing replica may wait for the node that hakube has left drained.
  if (awaitsNode && budget.mayRecover) {
    return waits("allows no eviction until its pods are healthy");
  }
  // Operators such as Longhorn and Rook watch for drains, and lift their budgets when the data is safe.
  const hasOperator = budget.hasOwner ||
    pod.controller !== undefined && !builtInControllers.includes(pod.controller.kind);
  return hasOperator
    ? waits("allows no eviction until its operator lifts it")
    : cannotBeKept("it allows no eviction now");
}

/** Finds applications that have no ready pod during a drain. Jobs answer no requests. */
function replicaRisks(pods: readonly Pod[], batches: readonly (readonly string[])[]): DrainRisk[] {
  const batchOf = new Map(batches.flatMap((batch) => batch.map((name) => [name, batch] as const)));
  const serving = pods.filter(({ controller, isReady }) =>
    isReady && controller !== undefined && controller.kind !== "Job"
  );
  const applications = Map.groupBy(
    serving,
    ({ namespace, controller }) => `${namespace}/${controller?.kind}/${controller?.name}`,
  );
  return [...applications.values()].flatMap((replicas) => {
    if (new Set(replicas.map(({ node }) => batchOf.get(node))).size > 1) return [];
    return replicas.map((pod) =>
      replicas.length === 1
        ? risk("single-replica", pod, "has one ready replica, so it is down until that runs again")
        : risk("all-replicas", pod, `has all its ${replicas.length} ready replicas there`)
    );
  });
}

function localVolumeRisks(pod: Pod, byClaim: ReadonlyMap<string, PersistentVolume>): DrainRisk[] {
  const namesOnlyItsNode = ({ operator, values }: Expression): boolean =>
    operator === "In" && values.length === 1 && values[0] === pod.node;
  return pod.claims.flatMap((claim) => {
    const volume = byClaim.get(`${pod.namespace}/${claim}`);
    if (volume === undefined) return [];
    // CSI drivers for local disks use their own label for the name of the node.
    const isPinned = volume.nodeTerms.length > 0 &&
      volume.nodeTerms.every((term) => term.some(namesOnlyItsNode));
    if (!volume.isLocal && !isPinned) return [];
    const text = `cannot take its data to another node: the claim ${claim} has a local volume`;
    return [risk("local-volume", pod, text, { kind: "Pod", name: pod.name })];
  });
}
