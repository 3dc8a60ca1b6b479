/**
 * This folder takes nodes out of service in turn, for upgrades, rollbacks and reboots. Each node is drained, changed and
 * uncordoned, and the applications must be healthy before another one takes its place.
 */

import { mapLimit } from "../../concurrency.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import { scriptsOf } from "../planned_scripts.ts";
import { anyCoordinator, RunSequence, splitIntoBatches } from "../sequence.ts";
import {
  type Procedure,
  procedureOf,
  type Run,
  runInOrder,
  scriptsIn,
  startRun,
} from "../stage_runs.ts";
import { Coordinators } from "./coordinators.ts";

/** A run that goes through its nodes in turn. It starts when the one before it has finished. */
export interface RolloutRun extends Run {
  /** How many nodes are out at the same time. Default: one. */
  readonly width?: number | undefined;
  /**
   * - `by-master`: a master drains each node, and uncordons it
   * - `itself`: the script does both
   * - `impossible`: the node is broken, so its pods could not end. A master only uncordons it
   * - `unneeded`: pods do not notice the script, so neither a pause nor a check follows it
   */
  readonly drain: "by-master" | "itself" | "impossible" | "unneeded";
}

/** What runs on which nodes. */
export interface Rollout {
  /** These runs stop nothing, so they do not wait for the check. */
  readonly preparations?: readonly Run[];
  readonly runs: readonly RolloutRun[];
  /** Names of the nodes that an earlier command has left drained. No check could pass before they are back. */
  readonly interrupted: readonly string[];
}

/** What a rollout needs from the cluster and from the user. */
export interface Controls {
  readonly drainSeconds: number;
  /** The time limit of the check. Without it, there is no check. */
  readonly checkSeconds?: number | undefined;
  /** Returns the names of one or more masters whose API server is ready. */
  readonly findCoordinators: () => Promise<readonly string[]>;
  /** Returns when this node may start. @throws if the user stops here */
  readonly pause?: ((node: string) => Promise<void>) | undefined;
}

/** Makes the runs of a stage. */
export function nodeByNode(rollout: Rollout, controls: Controls): Procedure {
  const { checkSeconds, drainSeconds } = controls;
  const { preparations = [] } = rollout;
  const runs = rollout.runs.filter(({ nodes }) => nodes.length > 0).map((run) =>
    run.drain === "itself" ? { ...run, parameters: { ...run.parameters, drainSeconds } } : run
  );
  const has = (...kinds: RolloutRun["drain"][]): boolean =>
    runs.some(({ drain }) => kinds.includes(drain));
  const drained = runs.filter(({ drain }) => drain === "by-master" || drain === "itself");
  const needsOtherNode = has("by-master") && !has("itself", "impossible");
  return {
    nodes: [
      ...new Set([
        ...procedureOf([...preparations, ...runs]).nodes,
        ...needsOtherNode ? [anyCoordinator] : [],
      ]),
    ],
    scripts: [
      ...scriptsIn([...preparations, ...runs]),
      ...scriptsOf([has("by-master") && "drain_nodes"], { drainSeconds }),
      ...scriptsOf([has("by-master", "impossible") && "uncordon_nodes"]),
      ...checkSeconds === undefined ? [] : scriptsOf(["check_applications"], { checkSeconds }),
    ],
    drains: drained.flatMap(({ nodes, width = 1 }) => splitIntoBatches(nodes, width)),
    async run(sequence) {
      await runInOrder(sequence, preparations);
      const broken = runs.flatMap(({ drain, nodes }) => drain === "impossible" ? nodes : []);
      const interrupted = rollout.interrupted.filter((node) =>
        drained.some(({ nodes }) => nodes.includes(node))
      );
      const running = new RunningRollout(sequence, controls, new Set([...interrupted, ...broken]));
      for (const run of runs) await running.carryOut(run);
    },
  };
}

class RunningRollout {
  #coordinators: Promise<Coordinators> | undefined;
  /** The check that the first healthy node waits for. */
  #firstCheck: Promise<void> | undefined;
  /** The last question to the user. It is undefined before the first node. */
  #question: Promise<void> | undefined;
  readonly #changes = new Set<Promise<void>>();

  /** @param alreadyOut names of the nodes that are out of service, and whose turn has not begun */
  constructor(
    readonly sequence: RunSequence,
    readonly controls: Controls,
    readonly alreadyOut: Set<string>,
  ) {}

  async carryOut(run: RolloutRun): Promise<void> {
    const isOut = (node: string): number => Number(this.alreadyOut.has(node));
    // Masters keep their order, because the first one upgrades what all share.
    const nodes = run.drain === "by-master"
      ? run.nodes.toSorted((one, other) => isOut(other) - isOut(one))
      : run.nodes;
    await mapLimit(nodes, run.width ?? 1, (node) => this.#takeTurn(node, run));
    await (await this.#coordinators)?.finish();
    this.#coordinators = undefined;
  }

  async #takeTurn(node: string, run: RolloutRun): Promise<void> {
    const affectsPods = run.drain !== "unneeded";
    if (affectsPods) await this.#pauseBefore(node);
    const isOut = affectsPods ? this.alreadyOut.delete(node) : this.alreadyOut.size > 0;
    if (!isOut) await (this.#firstCheck ??= this.#check("before", node));
    const change = this.#change(node, run);
    this.#changes.add(change);
    await change.finally(() => this.#changes.delete(change));
    if (!affectsPods || isOut && this.alreadyOut.size > 0) return;
    const check = this.#check("after", node);
    this.#firstCheck ??= check;
    await check;
  }

  /** The questions follow each other, and after a "no" there is none. */
  #pauseBefore(node: string): Promise<void> {
    const ask = (): Promise<void> | undefined =>
      this.sequence.failed === undefined ? this.controls.pause?.(node) : undefined;
    return this.#question = this.#question?.then(ask) ?? Promise.resolve();
  }

  async #change(node: string, run: RolloutRun): Promise<void> {
    const { sequence, controls: { drainSeconds } } = this;
    const start = (): Promise<NodeOutcome> => startRun(sequence.runs, run, node);
    const isDrained = run.drain === "by-master" && sequence.failed === undefined &&
      await (await this.#findCoordinators()).drain(node, { drainSeconds });
    // A node that has lost its pods finishes its turn, even if another one has failed in the meantime.
    if (isDrained) sequence.add(await start());
    else await sequence.attempt(node, start);
    if ((isDrained || run.drain === "impossible") && sequence.hasSucceeded(node)) {
      await (await this.#findCoordinators()).uncordon(node);
    }
  }

  async #check(moment: "before" | "after", checkedNode: string): Promise<void> {
    const { checkSeconds } = this.controls;
    if (checkSeconds === undefined || this.sequence.failed !== undefined) return;
    const coordinators = await this.#findCoordinators();
    // A single master could not uncordon the other workers while the check waits for them.
    while (coordinators.names.length === 1 && this.#changes.size > 0) {
      await Promise.allSettled(this.#changes);
    }
    await coordinators.check({ moment, checkedNode, checkSeconds });
  }

  #findCoordinators(): Promise<Coordinators> {
    return this.#coordinators ??= this.controls.findCoordinators().then((names) =>
      new Coordinators(names, this.sequence)
    );
  }
}
