import type { OperationName } from "../../plan/operations.ts";
import { mergedOutcome, skippedOutcome } from "../../runs/node_outcome.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import type { ScriptInputs, ScriptRuns } from "../../runs/script_runs.ts";
import { type PlannedScript, scriptsOf } from "../planned_scripts.ts";
import type { OperationSequence } from "../sequence.ts";
import type { LeavingNode, ResetPlan } from "./plan_reset.ts";

export interface ResetSettings {
  /** How long to wait for a node's pods to be evicted. */
  readonly drainSeconds: number;
  /** Delete pods that could not be evicted. */
  readonly force: boolean;
  readonly forceQuorumLoss: boolean;
  readonly purgePackages: boolean;
}

type Runs = Pick<ScriptRuns, "run">;

/** What {@link resetNodes} can run. */
export function resetScripts(
  { coordinator, nodes }: ResetPlan,
  { drainSeconds, force, forceQuorumLoss, purgePackages }: ResetSettings,
): PlannedScript[] {
  const leaves = coordinator !== undefined;
  const hasMember = leaves && nodes.some(({ peerUrl }) => peerUrl !== "");
  const cleans = nodes.some(({ unreachable }) => unreachable === undefined);
  return [
    ...scriptsOf([leaves && "leave"], { drainSeconds, force }),
    ...scriptsOf([hasMember && "remove_member"], { forceQuorumLoss }),
    ...scriptsOf([cleans && "clean"], { purgePackages }),
    ...scriptsOf(hasMember && cleans ? ["stop_control_plane", "restart_kubelet"] : []),
    ...scriptsOf([leaves && "forget"]),
  ];
}

/**
 * Removes nodes from a running cluster, one after another. The outcome of a node includes what other nodes did for it.
 * After a failure, the same command continues there.
 */
export async function resetNodes(
  sequence: OperationSequence,
  { coordinator, nodes }: ResetPlan,
  settings: ResetSettings,
): Promise<void> {
  for (const node of nodes) {
    await sequence.finish(node.name, () => resetNode(sequence.runs, coordinator, node, settings));
  }
}

/** Cleans all these nodes at the same time, without removing them from the cluster. It is destroyed anyway. */
export async function cleanNodes(
  sequence: OperationSequence,
  names: readonly string[],
  settings: Pick<ResetSettings, "purgePackages">,
): Promise<void> {
  const clean = (name: string) => sequence.runs.run(name, "clean", cleanInputs("lost", settings));
  await Promise.all(names.map((name) => sequence.finish(name, () => clean(name))));
}

/** Drains a node, removes its etcd member, cleans the machine, and deletes the node from the cluster. */
async function resetNode(
  runs: Runs,
  coordinator: string | undefined,
  node: LeavingNode,
  settings: ResetSettings,
): Promise<NodeOutcome> {
  const { name, unreachable } = node;
  const isLost = coordinator === undefined || settings.forceQuorumLoss || node.isOfOtherCluster;
  const clean = () => runs.run(name, "clean", cleanInputs(isLost ? "lost" : "removed", settings));
  // Without a coordinator, the node stays in the cluster.
  if (coordinator === undefined) {
    if (unreachable === undefined) return await clean();
    return skippedOutcome(name, `the machine was not cleaned: ${unreachable}`);
  }
  const outcomes: NodeOutcome[] = [];
  const add = (outcome: NodeOutcome): boolean => {
    outcomes.push(outcome);
    return outcome.state === "ok";
  };
  const runOnCoordinator = async (operation: OperationName, inputs: ScriptInputs) => {
    const outcome = await runs.run(coordinator, operation, inputs);
    const message = outcome.message && `${outcome.message} on ${coordinator}`;
    return add({ ...outcome, node: name, message });
  };
  // Without its etcd member, the master's API server would fail all requests until load balancers notice. So it
  // stops first.
  const removeMember = async () => {
    const stops = unreachable === undefined && !node.isOfOtherCluster;
    if (stops && !add(await runs.run(name, "stop_control_plane"))) return false;
    const isRemoved = await runOnCoordinator("remove_member", {
      leavingPeerUrl: node.peerUrl,
      forceQuorumLoss: settings.forceQuorumLoss ? "yes" : "no",
    });
    // The cluster still needs this master.
    if (!isRemoved && stops) await runs.run(name, "restart_kubelet");
    return isRemoved;
  };
  const isDone = await runOnCoordinator("leave", leaveInputs(node, settings)) &&
    (node.peerUrl === "" || await removeMember()) &&
    (unreachable !== undefined || add(addNoCleanHint(await clean()))) &&
    await runOnCoordinator("forget", { leaving: name });
  const outcome = outcomes.reduce(mergedOutcome);
  return isDone && unreachable !== undefined ? notCleanedOutcome(outcome, unreachable) : outcome;
}

/** A compromised machine could refuse forever, and would stay in the cluster. */
function addNoCleanHint(outcome: NodeOutcome): NodeOutcome {
  if (outcome.state === "ok") return outcome;
  const command = `hakube reset --no-clean DEFINITION ${outcome.node}`;
  return {
    ...outcome,
    hints: [
      ...outcome.hints,
      `to remove it from the cluster without cleaning the machine: ${command}`,
    ],
  };
}

function leaveInputs(
  { name, unreachable }: LeavingNode,
  { drainSeconds, force }: ResetSettings,
): ScriptInputs {
  return {
    leaving: name,
    drainSeconds: `${drainSeconds}`,
    // The script does not wait for the pods of an unreachable node if its kubelet has stopped reporting.
    reached: unreachable === undefined ? "yes" : "no",
    force: force ? "yes" : "no",
  };
}

/** @param etcdMember whether etcd has removed the node's member, or may still expect it */
function cleanInputs(
  etcdMember: "removed" | "lost",
  { purgePackages }: Pick<ResetSettings, "purgePackages">,
): ScriptInputs {
  return { etcdMember, purgePackages: purgePackages ? "yes" : "no" };
}

function notCleanedOutcome(outcome: NodeOutcome, reason: string): NodeOutcome {
  return {
    ...outcome,
    message: `removed from the cluster, but the machine was not cleaned: ${reason}`,
    hints: [
      ...outcome.hints,
      "before the machine joins a network again, wipe it, or reset it again when it is reachable",
    ],
  };
}
