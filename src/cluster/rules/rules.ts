/**
 * This folder has the one list of rules about the health of a cluster. `status` prints the findings of all rules. An
 * operation names the work in its plan, and refuses only for the findings that block this work. The scripts check again on
 * the node. Each rule that blocks work needs a row in `tests/support/fakes/damaged_states.ts`.
 */

import { ConnectionError, PreconditionError } from "../../errors.ts";
import type { ClusterPlan } from "../../plan/plan.ts";
import type { Clock } from "../../ports.ts";
import type { FactReaders, Observation } from "../observation.ts";
import type { StatusFinding } from "../cluster_status.ts";
import { apiRules } from "./api_rules.ts";
import { etcdRules } from "./etcd_rules.ts";
import { keyRules } from "./key_rules.ts";
import { machineRules } from "./machine_rules.ts";
import { nodeRules } from "./node_rules.ts";
import { podRules } from "./pod_rules.ts";
import type { Background, Finding, Rule, Work, WorkKind } from "./rule.ts";
import { versionRules } from "./version_rules.ts";

export const rules: readonly Rule[] = [
  ...machineRules,
  ...etcdRules,
  ...apiRules,
  ...nodeRules,
  ...podRules,
  ...versionRules,
  ...keyRules,
];

function blocking(kinds: readonly WorkKind[]): Rule[] {
  return rules.filter(({ blocks }) => blocks.some((kind) => kinds.includes(kind)));
}

/** The facts to observe, in order to check these kinds of work. Without a kind: those of all rules. */
export function factsOfRules(...kinds: WorkKind[]): Record<never, never> {
  const needed = kinds.length === 0 ? rules : blocking(kinds);
  return Object.assign({}, ...needed.map(({ reads }) => reads));
}

function find(rule: Rule, seen: Observation, background: Background): Finding[] {
  const missing = Object.keys(rule.reads).filter((name) => !(name in seen));
  if (missing.length > 0) throw new Error(`the rule ${rule.id} needs ${missing.join(", ")}`);
  return rule.find(seen as Observation<FactReaders>, background);
}

/** Applies all rules to an observation that has {@link factsOfRules}. */
export function findAll(seen: Observation, background: Background): StatusFinding[] {
  return rules.flatMap((rule) =>
    find(rule, seen, background).map(({ node, message, isNote }): StatusFinding => (
      { severity: isNote ? "note" : "problem", rule: rule.id, node, message }
    ))
  );
}

/** A finding that blocks work. */
export interface Obstacle {
  readonly id: string;
  readonly repair: string | undefined;
  readonly node: string | undefined;
  /** One line for people, with the name of the node. */
  readonly text: string;
}

/** Finds what blocks this work. The observation must have {@link factsOfRules} of its kind. */
export function findObstacles(seen: Observation, background: Background, work: Work): Obstacle[] {
  const changed = new Set(work.nodes);
  const found = blocking([work.kind]).flatMap((rule) =>
    find(rule, seen, background)
      .filter(({ node, blocks }) => blocks?.(work) ?? (node === undefined || changed.has(node)))
      .map(({ node, message, repair = rule.repair }) => (
        { id: rule.id, repair, node, text: node === undefined ? message : `${node}: ${message}` }
      ))
  );
  // If etcd is full, the API servers may not answer either, so nothing else is certain.
  const full = found.filter(({ id }) => id === "etcd-full");
  return full.length > 0 ? full : found;
}

/**
 * Refuses work that a finding blocks.
 * @param others more reasons against the work, which only its operation knows
 * @throws PreconditionError with all reasons. ConnectionError if one of them is an unreachable node, because that may
 *   be the cause of all others, so the same command can work later
 */
export function assertNotBlocked(
  { plan, ports }: {
    readonly plan: ClusterPlan;
    readonly ports: { readonly clock: Pick<Clock, "now"> };
  },
  seen: Observation,
  work: Work,
  others: readonly string[] = [],
): void {
  const obstacles = findObstacles(seen, { plan, now: ports.clock.now() }, work);
  if (obstacles.length + others.length === 0) return;
  const name = `"${plan.definition.clusterName}"`;
  const message = {
    "compare": `${name} cannot be changed in its current state`,
    "restart": `nodes of ${name} cannot restart now`,
    "new-keys":
      `nodes of ${name} cannot get new keys now, because a node that misses them would stop working`,
    "boot-script": `nodes of ${name} cannot run their boot scripts now`,
  }[work.kind];
  const hints = [
    ...obstacles.map(({ text }) => text),
    ...others,
    ...new Set(obstacles.flatMap(({ repair }) => repair ?? [])),
    ...obstacles.length > 0 ? ["to see all findings: hakube status DEFINITION"] : [],
  ];
  const [failure] = obstacles.flatMap(({ node = "" }) => seen.failures.get(node) ?? []);
  if (failure === undefined) throw new PreconditionError(message, hints);
  throw new ConnectionError(failure.failure, message, hints, { cause: failure });
}
