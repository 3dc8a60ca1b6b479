import type { LiveCluster } from "../cluster/live_cluster.ts";
import type { ConnectionError } from "../errors.ts";
import type { Plan } from "./plan.ts";
import { type Procedure, procedureOf } from "./stage_runs.ts";

/** A node that is unreachable, refuses the login or has another host key. The plan names each one. */
export interface FailedLogin {
  readonly node: string;
  readonly error: ConnectionError;
  /** Whether the change has work for it, or may have. Then the command is no success. */
  readonly isLeftOut: boolean;
  /** The numbers of the stages that it misses. */
  readonly missedStages: readonly number[];
  /** The number of the stage that cannot succeed without it, if later stages wait for that one. */
  readonly lastStage: number | undefined;
}

/** Says what a change means for each node to which hakube could not log in. */
export function findFailedLogins(
  { stages, concerns = [] }: Pick<Plan, "stages" | "concerns">,
  { runs: { failures } }: Pick<LiveCluster, "runs">,
): FailedLogin[] {
  if (failures.size === 0) return [];
  const nodesOfStages = stages.map(({ runs }) => ({
    all: nodesWithScripts(procedureOf(runs)),
    optional: new Set("run" in runs ? [] : runs.flatMap((run) => run.mayBeOff ? run.nodes : [])),
  }));
  return [...failures].map(([node, error]) => {
    const number = nodesOfStages.findIndex(({ all, optional }) =>
      all.has(node) && !optional.has(node)
    ) + 1;
    // The user has decided that a removed node gets no change.
    const isConcerned = concerns.includes(node) && error.failure !== "removed";
    const isLeftOut = isConcerned || nodesOfStages.some(({ all }) => all.has(node));
    const missedStages = stages.flatMap((stage, index) =>
      nodesOfStages[index]?.all.has(node) || isLeftOut && stage.concerns?.includes(node)
        ? index + 1
        : []
    );
    return {
      node,
      error,
      isLeftOut,
      missedStages,
      lastStage: number > 0 && number < stages.length ? number : undefined,
    };
  });
}

/** A stage can be about a node that runs nothing itself, such as a lost one that a master removes. */
function nodesWithScripts({ nodes: all, scripts }: Procedure): Set<string> {
  return new Set(scripts.length === 0 ? all : scripts.flatMap(({ nodes = all }) => nodes));
}
