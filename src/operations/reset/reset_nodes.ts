import { mergedOutcome, skippedOutcome } from "../../runs/node_outcome.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import type { ScriptRuns } from "../../runs/script_runs.ts";
import { type Procedure, type Run, scriptsIn, startRun } from "../stage_runs.ts";
import type { LeavingNode, ResetPlan } from "./plan_reset.ts";

export interface ResetSettings {
  /** How long to wait for a node's pods to be evicted. */
  readonly drainSeconds: number;
  /** Delete pods that could not be evicted. */
  readonly force: boolean;
  readonly forceQuorumLoss: boolean;
  readonly purgePackages: boolean;
}

/** A run on the node that leaves, or on the master that removes it. */
interface RemovalRun extends Run {
  /** What runs if this one has failed. */
  readonly undo?: Run | undefined;
}

/**
 * Removes nodes from a running cluster, one after another. The outcome of a node includes what other nodes did for it.
 * After a failure, the same command continues there.
 * @param onRemoved gets each node that has left the cluster
 */
export function removalProcedure(
  { coordinator, nodes }: ResetPlan,
  settings: ResetSettings,
  onRemoved: (name: string) => Promise<void> = () => Promise.resolve(),
): Procedure {
  const removals = nodes.map((node) => ({ node, runs: removalRuns(coordinator, node, settings) }));
  const names = nodes.map(({ name }) => name);
  return {
    nodes: [coordinator ?? [], names].flat(),
    scripts: scriptsIn(
      removals.flatMap(({ runs }) => runs).flatMap((run) => [run, run.undo ?? []].flat()),
    ),
    drains: coordinator === undefined ? [] : names.map((name) => [name]),
    async run(sequence) {
      for (const { node, runs } of removals) {
        await sequence.finish(node.name, () => removeNode(sequence.runs, node, runs));
        if (coordinator !== undefined && sequence.failed === undefined) await onRemoved(node.name);
      }
    },
  };
}

/**
 * Cleans machines at the same time.
 * @param etcdMember whether etcd has removed their members, or may still expect them
 */
export function cleanRun(
  nodes: readonly string[],
  etcdMember: "removed" | "lost",
  { purgePackages }: Pick<ResetSettings, "purgePackages">,
): Run {
  return {
    script: "clean",
    nodes,
    parameters: { purgePackages },
    inputs: () => ({ etcdMember }),
  };
}

/** Drains a node, removes its etcd member, cleans the machine, and deletes the node from the cluster. */
function removalRuns(
  coordinator: string | undefined,
  node: LeavingNode,
  settings: ResetSettings,
): RemovalRun[] {
  const { name, unreachable, peerUrl, isOfOtherCluster } = node;
  const { drainSeconds, force, forceQuorumLoss } = settings;
  const isLost = coordinator === undefined || forceQuorumLoss || isOfOtherCluster;
  const reached = unreachable === undefined;
  const clean = reached ? [cleanRun([name], isLost ? "lost" : "removed", settings)] : [];
  // Without a coordinator, the node stays in the cluster.
  if (coordinator === undefined) return clean;
  const nodes = [coordinator];
  const removeMember: Run = {
    script: "remove_member",
    nodes,
    parameters: { forceQuorumLoss },
    inputs: () => ({ leaving: name, leavingPeerUrl: peerUrl }),
  };
  // Without its etcd member, the master's API server would fail all requests until load balancers notice. So it stops
  // first, and starts again if the cluster still needs this master.
  const stopAndRemove: RemovalRun[] = [
    { script: "stop_control_plane", nodes: [name] },
    { ...removeMember, undo: { script: "restart_kubelet", nodes: [name] } },
  ];
  return [
    // The script does not wait for the pods of an unreachable node if its kubelet has stopped reporting.
    {
      script: "leave",
      nodes,
      parameters: { drainSeconds, force },
      inputs: () => ({ leaving: name, reached }),
    },
    ...peerUrl === "" ? [] : reached && !isOfOtherCluster ? stopAndRemove : [removeMember],
    ...clean,
    { script: "forget", nodes, inputs: () => ({ leaving: name }) },
  ];
}

async function removeNode(
  scripts: Pick<ScriptRuns, "run">,
  { name, unreachable }: LeavingNode,
  runs: readonly RemovalRun[],
): Promise<NodeOutcome> {
  if (runs.length === 0) return skippedOutcome(name, `the machine was not cleaned: ${unreachable}`);
  const outcomes: NodeOutcome[] = [];
  for (const run of runs) {
    const [place = name] = run.nodes;
    const outcome = await startRun(scripts, run, place);
    const message = outcome.message && place !== name
      ? `${outcome.message} on ${place}`
      : outcome.message;
    const staysInCluster = run.script === "clean" && run !== runs.at(-1);
    outcomes.push({ ...staysInCluster ? addNoCleanHint(outcome) : outcome, node: name, message });
    if (outcome.state === "ok") continue;
    if (run.undo !== undefined) await startRun(scripts, run.undo, name);
    return outcomes.reduce(mergedOutcome);
  }
  const outcome = outcomes.reduce(mergedOutcome);
  return unreachable === undefined ? outcome : notCleanedOutcome(outcome, unreachable);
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
