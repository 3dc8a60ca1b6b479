import { findCoordinators } from "../../cluster/coordinator.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { InterruptedError, UsageError } from "../../errors.ts";
import { waitUntilAllowed } from "../check_work.ts";
import type { Pace } from "./pace.ts";
import type { Controls } from "./rollout.ts";

/** Connects a rollout with a cluster. @throws UsageError if it should pause, but cannot ask */
export function controlsOf(
  cluster: LiveCluster,
  { drainSeconds, pauses, skipsCheck }: Pace,
): Controls {
  const { spec, confirm } = cluster;
  if (pauses && confirm === undefined) {
    throw new UsageError("--pause needs a terminal, to ask between the nodes", [
      "in a script, name the nodes of each step, or set applicationCheck in the definition",
    ]);
  }
  const pause = async (node: string): Promise<void> => {
    if (!await confirm?.(`Continue with ${node}?`)) {
      throw new InterruptedError(`stopped before ${node}`, [
        "to continue, run the same command again",
      ]);
    }
    // The answer may have taken hours.
    await waitUntilAllowed(
      [{ kind: "restart", nodes: [node], mayRepair: [node] }],
      cluster,
    );
  };
  return {
    drainSeconds,
    checkSeconds: skipsCheck ? undefined : spec.definition.applicationCheck?.seconds,
    findCoordinators: () => findCoordinators(cluster),
    pause: pauses ? pause : undefined,
  };
}
