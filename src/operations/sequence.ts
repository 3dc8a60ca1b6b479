import type { OperationName } from "../plan/operations.ts";
import { mergedOutcome, skippedOutcome } from "../runs/node_outcome.ts";
import type { NodeOutcome } from "../runs/run_events.ts";
import type { ScriptInputs, ScriptRuns } from "../runs/script_runs.ts";

/** Something to do for one node. */
export interface NodeTask {
  readonly node: string;
  readonly run: () => Promise<NodeOutcome>;
}

/**
 * Runs one task after another, and skips the rest after the first that does not succeed: the same problem would
 * probably affect the other nodes too.
 * @param onOutcome called for each outcome, including skipped ones
 * @returns one outcome per task, in order
 */
export async function runSequentially(
  tasks: readonly NodeTask[],
  onOutcome: (outcome: NodeOutcome) => void = () => {},
): Promise<NodeOutcome[]> {
  const outcomes: NodeOutcome[] = [];
  let failed: string | undefined;
  for (const { node, run } of tasks) {
    const outcome = failed === undefined ? await run() : skippedAfter(failed, node);
    onOutcome(outcome);
    outcomes.push(outcome);
    if (outcome.state !== "ok") failed ??= node;
  }
  return outcomes;
}

/** @param failed name of the node that did not succeed */
export function skippedAfter(failed: string, node: string): NodeOutcome {
  return skippedOutcome(node, `not started: "${failed}" did not finish`);
}

/** Several operations on the same nodes. Nothing new starts after the first that does not succeed. */
export class OperationSequence {
  readonly #runs: Pick<ScriptRuns, "run">;
  readonly #outcomes = new Map<string, NodeOutcome>();
  #failed: string | undefined;

  constructor(runs: Pick<ScriptRuns, "run">) {
    this.#runs = runs;
  }

  /** One outcome per node, which includes all its operations. */
  get outcomes(): NodeOutcome[] {
    return [...this.#outcomes.values()];
  }

  /** The first node on which an operation did not succeed. */
  get failed(): string | undefined {
    return this.#failed;
  }

  /** Runs an operation on a node, or skips it after a failure. */
  async run(node: string, operation: OperationName, inputs: ScriptInputs = {}): Promise<void> {
    if (this.#failed !== undefined) return this.add(skippedAfter(this.#failed, node));
    this.add(await this.#runs.run(node, operation, inputs));
  }

  /**
   * Runs an operation on several workers at the same time. The coordinator drains them before, and makes them schedulable
   * again afterwards.
   * @param coordinator name of a master
   */
  async runDrained(
    nodes: readonly string[],
    coordinator: string,
    drainSeconds: number,
    run: (node: string) => Promise<void>,
  ): Promise<void> {
    const names = (list: readonly string[]): ScriptInputs => ({ nodes: list.join(" ") });
    if (this.#failed === undefined) {
      await this.run(coordinator, "drain_nodes", {
        drainSeconds: `${drainSeconds}`,
        ...names(nodes),
      });
    }
    const failed = this.#failed;
    if (failed !== undefined) return nodes.forEach((node) => this.add(skippedAfter(failed, node)));
    await Promise.all(nodes.map(run));
    const done = nodes.filter((node) => this.#outcomes.get(node)?.state === "ok");
    // Uncordon these workers even if another one of the batch has failed.
    if (done.length > 0) {
      this.add(await this.#runs.run(coordinator, "uncordon_nodes", names(done)));
    }
  }

  /** Merges the outcome with earlier ones of the same node. The first failure stays. */
  add(outcome: NodeOutcome): void {
    const earlier = this.#outcomes.get(outcome.node);
    if (earlier === undefined) this.#outcomes.set(outcome.node, outcome);
    else if (earlier.state === "ok") {
      this.#outcomes.set(outcome.node, mergedOutcome(earlier, outcome));
    }
    if (outcome.state !== "ok") this.#failed ??= outcome.node;
  }
}
