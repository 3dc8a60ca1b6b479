import { ConnectionError, PreconditionError } from "../errors.ts";
import type { Fact, Observation, Unreadable } from "./observation.ts";

/** The only ways for an operation to get the value of a fact. None of them takes a failed read for an empty answer. */

/** Something that a plan depends on is unknown. The runner adds what the rules say about the cause. */
export class UnreadableError extends PreconditionError {}

/** A node has started the program that reads its state, but has not answered a request. */
export class UnansweredError extends ConnectionError {}

/** What to do about a failed read. */
export const readAgainHint = "if the cluster was only slow, run the same command again";

/** Says in one sentence that a read has failed. */
export function describeUnreadable({ title = "a fact of the cluster" }: Unreadable): string {
  return `${title} could not be read`;
}

/** Returns a fact that every cluster has. @throws UnreadableError */
export function required<Value>(fact: Fact<Value>): Value {
  const value = ifPresent(fact);
  if (value === undefined) throw new Error("a fact that every cluster has is absent");
  return value;
}

/** Returns a fact, or undefined if the cluster says that there is none. @throws UnreadableError */
export function ifPresent<Value>(fact: Fact<Value>): Value | undefined {
  if (fact.kind === "unreadable") {
    throw new UnreadableError(describeUnreadable(fact), [readAgainHint]);
  }
  return fact.kind === "known" ? fact.value : undefined;
}

/**
 * Like {@link ifPresent}, for a plan that may have to repair the control plane. It also returns undefined if hakube has seen
 * that the control plane is broken. The rules then allow only the stages that do not need the fact.
 */
export function unlessDown<Value>(fact: Fact<Value>): Value | undefined {
  return fact.kind === "unreadable" && fact.isDown ? undefined : ifPresent(fact);
}

/** Whether this part of an observation is a fact that no master could tell. */
export function isUnreadable(part: unknown): part is Unreadable {
  return (part as Partial<Unreadable> | undefined)?.kind === "unreadable";
}

/** Says of each unreadable fact that a broken control plane is the cause. */
export function markedAsDown<Seen extends Observation>(seen: Seen): Seen {
  const marked = Object.entries(seen).flatMap(([name, part]) =>
    isUnreadable(part) ? [[name, { ...part, isDown: true }]] : []
  );
  return { ...seen, ...Object.fromEntries(marked) };
}
