/**
 * This folder reads a running cluster, and changes nothing. A caller names the facts that it needs (`facts/facts.ts`),
 * and `observe()` returns them as an {@link Observation}. The rules in `rules/` turn facts into findings, and `compare/`
 * finds the differences from the definition.
 */

import type { z } from "zod";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import type { ConnectionError } from "../errors.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import type { StateAnswer, StateRequest } from "./facts/state_protocol.ts";

/** A fact about the whole cluster. `absent`: the cluster says that there is none. `unreadable`: no master could tell. */
export type Fact<Value> =
  | { readonly kind: "known"; readonly value: Value }
  | { readonly kind: "absent" }
  | Unreadable;

export interface Unreadable {
  readonly kind: "unreadable";
  /** The `title` of its reader. */
  readonly title?: string;
  /** Whether hakube has seen that the control plane is broken, so that nobody could read the fact. */
  readonly isDown?: boolean;
}

export const absent: Fact<never> = { kind: "absent" };

export const unreadable: Fact<never> = { kind: "unreadable" };

/** Makes a fact from the result of a parser, which returns undefined if the answer has no value. */
export function parsed<Value>(value: Value | undefined): Fact<Value> {
  return value === undefined ? unreadable : { kind: "known", value };
}

/**
 * Returns the value of a fact, or `otherwise`. It is for reports, which name unreadable facts in another place.
 * Operations must use `required_facts.ts`, and `deno task static` checks that.
 */
export function knownOr<Value, Other>(fact: Fact<Value>, otherwise: Other): Value | Other {
  return fact.kind === "known" ? fact.value : otherwise;
}

/** `lib/sessions/state.sh` on one node. It sends each request only once, however many facts need the answer. */
export interface NodeQuestions {
  readonly node: NodeDefinition;
  readonly spec: ClusterSpec;
  /** Sends a request of the protocol. @throws ConnectionError */
  ask<Request extends StateRequest>(
    request: Request,
    ...args: string[]
  ): Promise<StateAnswer<Request>>;
  /** Sends a request that only one fact needs, so that the fact's file can have its schema. @throws ConnectionError */
  askFor<Answer>(schema: z.ZodType<Answer>, request: string, ...args: string[]): Promise<Answer>;
}

interface Reading<Result> {
  /** The name of the request that has the fact. Facts with the same request come from the same master. */
  readonly request: string;
  readonly read: (questions: NodeQuestions) => Promise<Result>;
  /**
   * Reads the same from the answer to `status`, if another fact needs that request anyway. It asks for several things at
   * once, so that dead machines have to time out only once.
   */
  readonly inStatus?: (answer: StateAnswer<"status">) => Result;
}

/** How to read a fact about the whole cluster. Only masters are asked, because a worker may be compromised. */
export interface ClusterFactReader<Value> extends Reading<Fact<Value>> {
  readonly from: "cluster";
  /** Names the fact in messages, for example `the list of nodes`. */
  readonly title: string;
  /** Whether no other master has to be asked. Default: the first value is enough. */
  isEnough?(value: Value, spec: ClusterSpec): boolean;
  /** Picks one of the values that several masters have returned. Default: the first, in the definition's order. */
  choose?(values: readonly (readonly [NodeDefinition, Value])[]): Value | undefined;
}

/** How to read a fact that each master, or each node, has about itself. */
export interface NodeFactReader<Value> extends Reading<Value> {
  readonly from: "masters" | "nodes";
}

export type FactReader = ClusterFactReader<unknown> | NodeFactReader<unknown>;

/** The facts that a caller needs, by the names under which it gets them. */
export type FactReaders = Readonly<Record<string, FactReader>>;

/**
 * What hakube has seen of a cluster. A fact of the nodes is a map by their names, in the definition's order. It lacks the
 * nodes that were not readable, and `failures` says why.
 */
export type Observation<Readers extends FactReaders = Record<never, never>> =
  & { readonly failures: ReadonlyMap<string, ConnectionError> }
  & {
    readonly [Name in keyof Readers]: Readers[Name] extends ClusterFactReader<infer Value>
      ? Fact<Value>
      : Readers[Name] extends NodeFactReader<infer Value> ? ReadonlyMap<string, Value>
      : never;
  };
