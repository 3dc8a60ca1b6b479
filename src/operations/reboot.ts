import { Buffer } from "node:buffer";
import { sha256 } from "../assets/digest.ts";
import type { NodeOutcome } from "../runs/run_events.ts";
import type { ScriptRuns } from "../runs/script_runs.ts";
import { OperationSequence } from "./sequence.ts";
import { splitIntoBatches } from "./upgrade/plan_upgrade.ts";
import type { NodeState } from "../cluster/state/upgrade_state.ts";

/** The order of a reboot. Within each list, the nodes are in the definition's order. */
export interface RebootPlan {
  /** One master after another. */
  readonly masters: readonly RebootingNode[];
  /** One batch after another. The workers of a batch reboot at the same time. */
  readonly workers: readonly (readonly RebootingNode[])[];
  /** Whether an earlier reboot was interrupted, and this one does the rest. */
  readonly resumes: boolean;
  /** Whether an earlier reboot was interrupted, and this one does not continue it. */
  readonly replaces: boolean;
  /** `HASH.START`, as in the marks. A command that ran for another request has to run again. */
  readonly request: string;
}

export interface RebootingNode {
  readonly node: string;
  /** ID of the boot that has to end. */
  readonly bootId: string;
}

/** What the user asks for. */
export interface RebootRequest {
  /** How many workers reboot at the same time. */
  readonly maxUnavailable: number;
  /** The nodes that the user named; none for all nodes. */
  readonly names: readonly string[];
  /** A shell command that runs as root on each drained node before it reboots; empty for none. */
  readonly command: string;
  readonly now: Date;
}

/** An older reboot is not continued. Otherwise, the updates of this week would reach only the nodes left from last week. */
const maxSeconds = 3 * 24 * 3600;

/**
 * Plans a reboot. At its start, hakube marks all nodes in the cluster, and removes the mark of each node that is done. So
 * if there are marks of the same request, it was interrupted, and only the marked nodes are left.
 * @param nodes that the user selected
 */
export function planReboot(
  nodes: readonly NodeState[],
  { maxUnavailable, names, command, now }: RebootRequest,
): RebootPlan {
  const hash = sha256(JSON.stringify([names, command])).slice(0, 12);
  const seconds = Math.floor(now.getTime() / 1000);
  const marks = nodes.map(({ inCluster }) => inCluster?.rebootMark);
  const ours = marks.find((mark) => mark?.hash === hash && seconds - mark.start < maxSeconds);
  const left = ours === undefined ? nodes : nodes.filter((_, index) => marks[index]?.hash === hash);
  const ofRole = (role: "master" | "worker"): RebootingNode[] =>
    left.filter(({ node }) => node.role === role).map(({ node, inCluster }) => ({
      node: node.nodeName,
      bootId: (ours && inCluster?.rebootMark?.boot) ?? inCluster?.bootId ?? "",
    }));
  return {
    masters: ofRole("master"),
    workers: splitIntoBatches(ofRole("worker"), maxUnavailable),
    resumes: ours !== undefined,
    replaces: ours === undefined && marks.some(Boolean),
    request: `${hash}.${ours?.start ?? seconds}`,
  };
}

export interface RebootOptions {
  /** How long to wait for a node to drain. */
  readonly drainSeconds: number;
  /** The same as in {@link RebootRequest}. */
  readonly command: string;
}

/**
 * Reboots nodes, and starts nothing new after a failure.
 * @param coordinator name of the master that marks the nodes and drains workers
 * @returns one outcome per node
 */
export async function rebootNodes(
  runs: Pick<ScriptRuns, "run">,
  { masters, workers, resumes, request }: RebootPlan,
  coordinator: string,
  { drainSeconds, command }: RebootOptions,
): Promise<NodeOutcome[]> {
  const sequence = new OperationSequence(runs);
  const bootIds = new Map(
    [...masters, ...workers.flat()].map(({ node, bootId }) => [node, bootId]),
  );
  const reboot = (node: string) =>
    sequence.run(node, "reboot_node", {
      drainSeconds: `${drainSeconds}`,
      boot: bootIds.get(node) ?? "",
      request,
      command: Buffer.from(command).toString("base64"),
    });
  if (!resumes) {
    await sequence.run(coordinator, "plan_reboot", {
      nodes: [...bootIds.keys()].join(" "),
      request,
    });
  }
  for (const { node } of masters) await reboot(node);
  for (const batch of workers) {
    const names = batch.map(({ node }) => node);
    await sequence.runDrained(names, coordinator, drainSeconds, reboot);
  }
  return sequence.outcomes;
}
