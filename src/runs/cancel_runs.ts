import * as z from "zod";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { ConnectionError, HakubeError } from "../errors.ts";
import type { ConnectedNode, ConnectedNodes } from "./connect_nodes.ts";
import type { RunRecord } from "./follow_run.ts";
import { readLog } from "./read_log.ts";
import { SecretMask } from "./secret_mask.ts";

export const nodeRunSchema = z.object({
  node: z.string().describe("Name of the node."),
  state: z.enum(["running", "stopped", "finished", "failed", "unreachable"]).describe(
    "`running`: only with `--dry-run`. `finished`, `failed`: the run ended before it could stop.",
  ),
  runId: z.string().optional().describe("Id of the run."),
  message: z.string().describe("Where the run is or has ended, or why that is not known."),
});

/** The run on a node, before or after it was canceled. */
export type NodeRunState = Readonly<z.infer<typeof nodeRunSchema>>;

/** Finds the runs in progress. Idle nodes are left out. */
export async function findRuns(
  nodes: readonly NodeDefinition[],
  connected: ConnectedNodes,
): Promise<NodeRunState[]> {
  const found = nodes.map(async ({ nodeName: node }): Promise<NodeRunState[]> => {
    const failure = connected.failures.get(node);
    if (failure !== undefined) return [{ node, state: "unreachable", message: failure.message }];
    const target = connected.nodes.get(node);
    return target?.greeting.run ? [await readRun(target, false)] : [];
  });
  return (await Promise.all(found)).flat();
}

/**
 * Asks the run that was in progress at the login to stop, and waits until it has ended. The script chooses the place,
 * so no program is killed: before its next step, or in a wait. Scripts of the first release stop only between steps.
 */
export function cancelRun(connected: ConnectedNode): Promise<NodeRunState> {
  return readRun(connected, true);
}

async function readRun(connected: ConnectedNode, stop: boolean): Promise<NodeRunState> {
  const { runId = "", startedBy, startedAt } = connected.greeting.run ?? {};
  const run = { node: connected.node.nodeName, runId };
  const records: RunRecord[] = [];
  try {
    const options = { runId, follow: stop, stop, mask: new SecretMask([]) };
    // Lines of output may contain secrets, so only the journal is used.
    for await (const piece of readLog(await connected.session(), options)) {
      if (piece.kind === "record") records.push(piece.record);
    }
    const end = endOf(records);
    if (end !== undefined) return { ...run, ...end };
    if (stop) throw new ConnectionError("lost", "the launcher exited before the run ended");
  } catch (error) {
    if (!(error instanceof HakubeError)) throw error;
    return { ...run, state: "unreachable", message: error.message };
  }
  const phase = records.find((record) => record.event === "run")?.phase ?? "a script";
  const step = records.findLast((record) => record.event === "start")?.step ?? "none";
  const message = `runs ${phase}, step ${step}; started by ${startedBy} at ${startedAt}`;
  return { ...run, state: "running", message };
}

function endOf(records: readonly RunRecord[]): Omit<NodeRunState, "node"> | undefined {
  const end = records.find((record) => record.event === "end");
  if (end === undefined) return undefined;
  const before = records.find((record) => record.event === "stopped")?.before;
  if (before !== undefined) return { state: "stopped", message: `stopped before step ${before}` };
  return end.result === "success"
    ? {
      state: "finished",
      message: "finished first, so its command may continue with other scripts",
    }
    : { state: "failed", message: `failed before it could stop (${end.result})` };
}
