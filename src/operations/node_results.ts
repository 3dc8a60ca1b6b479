import { mergedOutcome, skippedOutcome } from "../runs/node_outcome.ts";
import type { NodeOutcome, NodeResult } from "../runs/run_events.ts";
import { delegatedFailure } from "../runs/run_purpose.ts";

/** An outcome that has become the result of a node. */
type Entry = NodeOutcome & { readonly isPartlyDone?: true };

/**
 * Says what a change has done to each node. The outcome of a run belongs to the node that has run the script, but a master
 * that drains a worker is well if that fails. So here a run counts for the nodes that it affects.
 */
export class NodeResults {
  readonly #entries = new Map<string, Entry>();

  /** @param outcomes each of a single run, or of a run that was left out */
  add(outcomes: readonly NodeOutcome[]): void {
    for (const outcome of outcomes.flatMap(byAffectedNode)) {
      const earlier = this.#entries.get(outcome.node);
      this.#entries.set(outcome.node, earlier === undefined ? outcome : combine(earlier, outcome));
    }
  }

  /** All runs have ended, but the cluster does not confirm their success. */
  withdrawSuccess(message: string): void {
    for (const [node, entry] of this.#entries) {
      if (entry.state !== "ok") continue;
      this.#entries.set(node, mergedOutcome(entry, skippedOutcome(node, message)));
    }
  }

  /** @param order names of the nodes. Others, which the definition does not have, come last */
  list(order: readonly string[]): NodeResult[] {
    return [...new Set([...order, ...this.#entries.keys()])]
      .flatMap((node) => this.#entries.get(node) ?? []).map(resultOf);
  }
}

function byAffectedNode(outcome: NodeOutcome): NodeOutcome[] {
  const { delegation, state } = outcome;
  if (delegation === undefined) return [outcome];
  const forAll = (changes: Partial<NodeOutcome>): NodeOutcome[] =>
    delegation.nodes.map((node) => ({ ...outcome, ...changes, node }));
  if (state === "failed") return forAll({ message: delegatedFailure(outcome, delegation) });
  if (state === "skipped") return forAll({ message: "not finished: the command was stopped" });
  if (state !== "unreachable" && state !== "disconnected") return forAll({});
  // This time, the master itself has the problem.
  const { ranOn } = delegation;
  return [
    { ...outcome, node: ranOn, delegation: undefined },
    ...forAll(skippedOutcome("", `not finished: hakube has no connection to "${ranOn}"`)),
  ];
}

/** The first problem of a node stays, but a run that was left out never hides one that has failed. */
function combine(earlier: Entry, later: NodeOutcome): Entry {
  const hasHiddenFailure = earlier.state === "skipped" && later.state === "failed";
  if (earlier.state !== "ok" && !hasHiddenFailure) return earlier;
  const isLeftOut = later.state === "skipped" && later.delegation === undefined;
  return isLeftOut && earlier.done !== undefined
    ? { ...earlier, isPartlyDone: true }
    : mergedOutcome(earlier, later);
}

function resultOf({ delegation, isPartlyDone, ...outcome }: Entry): NodeResult {
  const { state, done, message } = outcome;
  return {
    ...outcome,
    state: isPartlyDone ? "partly-done" : state,
    message: done !== undefined && message !== undefined
      ? `${done}, but ${message}`
      : done ?? message,
    ranOn: delegation?.ranOn,
  };
}
