import type { OperationName } from "../plan/operations.ts";
import { mergedOutcome, skippedOutcome } from "../runs/node_outcome.ts";
import type { NodeOutcome } from "../runs/run_events.ts";
import type { ScriptInputs, ScriptRuns } from "../runs/script_runs.ts";

/** Several operations on the same nodes. Nothing new starts after the first that does not succeed. */
export class OperationSequence {
  readonly runs: Pick<ScriptRuns, "run">;
  readonly #outcomes = new Map<string, NodeOutcome>();
  #failed: string | undefined;

  constructor(runs: Pick<ScriptRuns, "run">) {
    this.runs = runs;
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
    await this.runTask(node, () => this.runs.run(node, operation, inputs));
  }

  /** Does something for a node, or skips it after a failure: the same problem would probably affect this node too. */
  async runTask(node: string, task: () => Promise<NodeOutcome>): Promise<NodeOutcome> {
    const outcome = this.#failed === undefined ? await task() : skippedAfter(this.#failed, node);
    this.add(outcome);
    return outcome;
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
      this.add(await this.runs.run(coordinator, "uncordon_nodes", names(done)));
    }
  }

  /** Adds an outcome. Nothing new starts unless it is `ok`. */
  add(outcome: NodeOutcome): void {
    this.tolerate(outcome);
    if (outcome.state !== "ok") this.#failed ??= outcome.node;
  }

  /** Merges the outcome with earlier ones of the same node, and continues in any case. The first failure stays. */
  tolerate(outcome: NodeOutcome): void {
    const earlier = this.#outcomes.get(outcome.node);
    if (earlier === undefined) this.#outcomes.set(outcome.node, outcome);
    else if (earlier.state === "ok") {
      this.#outcomes.set(outcome.node, mergedOutcome(earlier, outcome));
    }
  }
}

/** @param failed name of the node that did not succeed */
function skippedAfter(failed: string, node: string): NodeOutcome {
  return skippedOutcome(node, `not started: "${failed}" did not finish`);
}

/** Splits a list into parts of this size. */
export function splitIntoBatches<Item>(items: readonly Item[], size: number): Item[][] {
  const count = Math.ceil(items.length / size);
  return Array.from({ length: count }, (_, index) => items.slice(index * size, (index + 1) * size));
}
