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
      "`overridden-budget`: no other node takes pods, so the drain does not wait for this budget.",
  ),
  blocks: z.boolean().describe("Whether the drain would fail."),
  nodes: z.array(z.string()).describe("Names of the drained nodes that it concerns."),
  namespace: z.string().describe("Namespace of the object."),
  object: z.string().describe("Kind and name, such as `Deployment/web`."),
  message: z.string().describe("Text for people."),
});

/** Something that stops a drain, or that a drain interrupts or deletes. */
export type DrainRisk = DeepReadonly<z.infer<typeof drainRiskSchema>>;

/** Where the pods of drained nodes can go. */
export interface Places {
  /** Names of the nodes for applications. Without them, there is always one more. */
  readonly nodes?: readonly string[] | undefined;
  /** The drain of this node deletes pods whose budget has no pod on another node. */
  readonly onlyNode?: string | undefined;
}

/**
 * Predicts what `kubectl drain` does with the pods that run now. Risks that stop it come first.
 * @param batches names of the nodes. Those of one batch are drained at the same time
 */
export function findDrainRisks(
  { pods, budgets, volumes, deadNodes, nodes }: Workloads,
  batches: readonly (readonly string[])[],
  places: Places = {},
): DrainRisk[] {
  // Nothing is evicted from a dead node.
  const drained = new Set(batches.flat().filter((name) => !deadNodes.has(name)));
  const movable = pods.filter(({ controller }) =>
    !["DaemonSet", "Node"].includes(controller?.kind ?? "")
  );
  const evicted = movable.filter(({ node }) => drained.has(node));
  const byNamespace = Map.groupBy(budgets, ({ namespace }) => namespace);
  const budgetsOf = (pod: Pod): Budget[] =>
    (byNamespace.get(pod.namespace) ?? []).filter((budget) => selects(budget, pod));
  const cordoned = new Set(nodes.filter(({ isCordoned }) => isCordoned).map(({ name }) => name));
  const open = places.nodes?.filter((name) => !deadNodes.has(name) && !cordoned.has(name));
  const withoutPlace = new Set(
    batches.filter((batch) => open?.every((name) => batch.includes(name))).flat(),
  );
  const elsewhere = pods.filter(({ node }) => node !== "" && node !== places.onlyNode);
  const outlookOf = ({ node, namespace }: Pod): Outlook => ({
    hasPlace: !withoutPlace.has(node),
    overrides: (budget) =>
      node === places.onlyNode &&
      !elsewhere.some((other) => other.namespace === namespace && selects(budget, other)),
  });
  const byClaim = new Map(volumes.map((volume) => [volume.claim, volume]));
  return merged([
    ...evicted.flatMap((pod) => budgetRisks(pod, budgetsOf(pod), outlookOf(pod))),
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

/** Where a pod can go while its node is drained. */
interface Outlook {
  /** Whether another node takes applications in the meantime. */
  readonly hasPlace: boolean;
  /** Whether the drain deletes the pod, if this budget holds it back. */
  readonly overrides: (budget: Budget) => boolean;
}

/** Pods with another controller belong to an operator. */
const builtInControllers: readonly string[] = [
  "Deployment",
  "Job",
  "ReplicaSet",
  "ReplicationController",
  "StatefulSet",
];

/** https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/ */
function budgetRisks(pod: Pod, budgets: readonly Budget[], outlook: Outlook): DrainRisk[] {
  const [budget, ...others] = budgets;
  if (budget === undefined || pod.isPending) return [];
  const about = (reason: DrainRisk["reason"], text: string, { name }: Budget = budget): DrainRisk =>
    risk(reason, pod, text, { kind: "PodDisruptionBudget", name });
  if (budgets.every(outlook.overrides)) {
    const text = "cannot be kept, so pods that it holds back are deleted";
    return budgets.map((one) => about("overridden-budget", text, one));
  }
  if (others.length > 0) {
    const names = budgets.map(({ name }) => name).join(", ");
    const text = `cannot be evicted, because it has more than one PodDisruptionBudget: ${names}`;
    return [{ ...risk("disruption-budget", pod, text), blocks: true }];
  }
  if (!pod.isReady && budget.allowsUnready) return [];
  if (budget.allowsEviction) {
    const text = "may stop the drain, because no other node takes new pods in the meantime";
    return outlook.hasPlace ? [] : [about("disruption-budget", text)];
  }
  // Operators such as Longhorn and Rook watch for drains, and lift their budgets when the data is safe.
  const hasOperator = budget.hasOwner ||
    pod.controller !== undefined && !builtInControllers.includes(pod.controller.kind);
  return hasOperator
    ? [about("disruption-budget", "allows no eviction until its operator lifts it")]
    : [{ ...about("disruption-budget", "allows no eviction now"), blocks: true }];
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
