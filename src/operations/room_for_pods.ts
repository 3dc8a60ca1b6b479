import type { LiveCluster } from "../cluster/live_cluster.ts";
import { observe } from "../cluster/observe.ts";
import type { KubernetesNode } from "../cluster/facts/cluster_state.ts";
import { kubernetesNodes } from "../cluster/facts/facts.ts";
import { required } from "../cluster/required_facts.ts";
import { allNodes, type ClusterDefinition, namesOf } from "../definition/cluster_definition.ts";
import { PreconditionError } from "../errors.ts";
import { firstTaints, formatTaint, isRemoval, taintIdentity } from "../spec/taints.ts";
import type { NodeEffect, Plan } from "./plan.ts";

type Node = Pick<KubernetesNode, "name" | "ready" | "isCordoned" | "taints">;

/**
 * Running pods survive a taint, so such a change would look like a success until the next rollout.
 * @returns the plan, with a note if it may take the last node that accepts pods
 * @throws PreconditionError if a node accepts pods now, and none would afterwards
 */
export async function checkRoomForPods(plan: Plan, cluster: LiveCluster): Promise<Plan> {
  const effects = plan.stages.flatMap(({ effects = [] }) => effects);
  if (effects.every(({ kind }) => kind === "join")) return plan;
  const { kubernetesNodes: listed } = await observe(cluster, { kubernetesNodes });
  const notes = judgeEffects(cluster.spec.definition, required(listed), effects);
  return { ...plan, notes: [...plan.notes ?? [], ...notes] };
}

/** Decides for {@link checkRoomForPods}. @returns the notes @throws PreconditionError */
export function judgeEffects(
  definition: ClusterDefinition,
  before: readonly Node[],
  effects: readonly NodeEffect[],
): string[] {
  const after = (some: readonly NodeEffect[]): Node[] => nodesAfter(definition, before, some);
  const loses = (test: (node: Node) => boolean, some: readonly NodeEffect[]): boolean =>
    before.some(test) && !after(some).some(test);
  const staying = effects.filter(({ kind }) => kind !== "leave");
  // A node that is down or cordoned will return, so its taints count too. But removing it may be the repair.
  if (loses(isUntainted, staying) || loses(acceptsPods, staying)) {
    throw taintsError(definition, effects, after(staying).filter(isUntainted));
  }
  if (!loses(acceptsPods, effects)) return [];
  const leaving = effects.filter((one) => one.kind === "leave");
  // Resetting a node of the definition is a repair, and an autoscaler brings new nodes by itself.
  const defined = namesOf(allNodes(definition));
  const final = leaving.filter(({ node, isForced }) => !isForced && !defined.includes(node));
  if (definition.autoscaling !== undefined || !loses(acceptsPods, [...staying, ...final])) {
    return ["afterwards, no node accepts new pods until one joins"];
  }
  const names = final.map(({ node }) => node).join(" ");
  throw noRoomError(definition, [
    `add a worker without taints, or ${openMasters}; then run: hakube apply DEFINITION`,
    `to remove the nodes anyway: hakube reset --force DEFINITION ${names}`,
  ]);
}

const openMasters = 'write "schedulable": true for each master';

function taintsError(
  definition: ClusterDefinition,
  effects: readonly NodeEffect[],
  resting: readonly Node[],
): Error {
  const added = effects.filter((one) => one.kind === "taint")
    .filter(({ taint }) => !isRemoval(taint) && repels(taint));
  const [first] = added;
  return noRoomError(definition, [
    ...added.slice(0, 20).map(({ node, taint }) => `${node} would get the taint ${taint}`),
    ...resting.slice(0, 20).map(({ name, isCordoned }) =>
      `${name} has no such taint, but is ${isCordoned ? "cordoned" : "not Ready"}`
    ),
    `to run applications on the masters, ${openMasters}`,
    'if a taint is only for the start of a node, add "onlyAtJoin": true to it',
    "if all your pods have tolerations, set the taints yourself first, for example: " +
    `kubectl taint node ${first?.node} --overwrite ${first?.taint}`,
  ]);
}

function noRoomError({ clusterName }: ClusterDefinition, hints: readonly string[]): Error {
  return new PreconditionError(
    `after this change, no node of "${clusterName}" would accept new pods`,
    hints,
  );
}

function nodesAfter(
  definition: ClusterDefinition,
  before: readonly Node[],
  effects: readonly NodeEffect[],
): Node[] {
  const nodes = new Map(before.map((node) => [node.name, node]));
  const defined = new Map(allNodes(definition).map((node) => [node.nodeName, node]));
  for (const effect of effects) {
    const { node: name } = effect;
    const [node, planned] = [nodes.get(name), defined.get(name)];
    if (effect.kind === "leave") nodes.delete(name);
    else if (effect.kind === "taint" && node !== undefined) {
      const others = node.taints.filter((one) =>
        taintIdentity(one) !== taintIdentity(effect.taint)
      );
      const taints = isRemoval(effect.taint) ? others : [...others, effect.taint];
      nodes.set(name, { ...node, taints });
    } else if (effect.kind === "join" && planned !== undefined) {
      const taints = firstTaints(definition, planned, "joinConfiguration")
        .filter(({ onlyAtJoin }) => !onlyAtJoin).map(formatTaint);
      // A node that the cluster knows keeps its taints, also on a new machine.
      nodes.set(name, { name, isCordoned: false, taints, ...node, ready: "True" });
    }
  }
  return [...nodes.values()];
}

function acceptsPods(node: Node): boolean {
  return node.ready === "True" && !node.isCordoned && isUntainted(node);
}

function isUntainted({ taints }: Node): boolean {
  return !taints.some(repels);
}

/** Kubernetes removes its own taints when their cause is gone. */
function repels(taint: string): boolean {
  return !taint.endsWith(":PreferNoSchedule") &&
    !/^node(\.cloudprovider)?\.kubernetes\.io\//.test(taint);
}
