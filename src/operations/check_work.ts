import type { LiveCluster } from "../cluster/live_cluster.ts";
import type { FactReader, Observation } from "../cluster/observation.ts";
import { observe } from "../cluster/observe.ts";
import { blameUnreachable } from "../cluster/preconditions.ts";
import { UnreadableError } from "../cluster/required_facts.ts";
import type { RuleFinding, Work } from "../cluster/rules/rule.ts";
import { factsOfRules, findBlocking, hasLastingRules, refusalOf } from "../cluster/rules/rules.ts";
import { namesOf } from "../definition/cluster_definition.ts";
import { HakubeError } from "../errors.ts";
import { describeFinding } from "../finding.ts";
import type { PreflightReport } from "../preflight/preflight_report.ts";
import { type Operation, type Plan, workOf } from "./plan.ts";
import { checkRoomForPods } from "./room_for_pods.ts";
import { type FailedLogin, findFailedLogins } from "./failed_logins.ts";

/** Holds the rules against the work of each stage. No plan reaches the user, and no stage starts, in any other way. */

/** A plan that the rules allow. */
export interface CheckedPlan extends Plan {
  /** No stage runs unless it has passed. */
  readonly preflight: PreflightReport | undefined;
  readonly failedLogins: readonly FailedLogin[];
}

/** Lets an operation make its plan. @throws with the reasons why one of its stages must not run */
export async function planAndCheck(
  operation: Operation,
  cluster: LiveCluster,
): Promise<CheckedPlan> {
  const plan = await operation.plan(cluster).catch((error: unknown) => explain(error, cluster));
  await blameUnreachable(
    cluster,
    cluster.spec.definition.masters,
    () => assertPlanIsAllowed(plan, cluster),
  );
  const checked = await checkRoomForPods(plan, cluster);
  const preflight = await plan.checkMachines?.() ?? undefined;
  return { ...checked, preflight, failedLogins: findFailedLogins(plan, cluster) };
}

/** An operation gives up at the first fact that it lacks. The rules know why, for example that etcd has no quorum. */
async function explain(error: unknown, cluster: LiveCluster): Promise<never> {
  if (
    error instanceof HakubeError &&
    [error, error.cause].some((one) => one instanceof UnreadableError)
  ) {
    const work: Work = { kind: "compare", nodes: [] };
    const causes = blockingFor(work, await observeFor([work], cluster), cluster).filter(({ id }) =>
      id !== "unreadable"
    );
    error.hints = [...causes.map(describeFinding), ...error.hints];
    await blameUnreachable(cluster, cluster.spec.definition.masters, () => Promise.reject(error));
  }
  throw error;
}

/** Checks each stage as far as today's state says something about the cluster that the stage will find. */
async function assertPlanIsAllowed(
  { stages, ifIdle = [], observed }: Plan,
  cluster: LiveCluster,
): Promise<void> {
  const planned = stages.length > 0
    ? stages.map((stage) => ({ all: workOf(stage), changes: stage.changes }))
    : [{ all: ifIdle, changes: [] }];
  const masters = new Set(namesOf(cluster.spec.definition.masters));
  let changed = new Set<string>();
  let seen = observed;
  for (const { all, changes = [] } of planned) {
    // A new or changed master can cure almost anything, such as a lost quorum or nodes that are not Ready.
    const isForeseeable = changed.isDisjointFrom(masters);
    for (const work of all) {
      if (!isForeseeable && !hasLastingRules(work.kind)) continue;
      seen = await observeFor([work], cluster, seen);
      const rest = { ...work, nodes: work.nodes.filter((name) => !changed.has(name)) };
      const lasting = blockingFor(work, seen, cluster).filter(({ isLasting }) => isLasting);
      const others = isForeseeable
        ? blockingFor(rest, seen, cluster).filter(({ isLasting }) => !isLasting)
        : [];
      const findings = [...lasting, ...others];
      refuse(work, findings, seen, cluster);
    }
    changed = changed.union(new Set(changes));
  }
}

/** Programs that an earlier stage has restarted, and a load balancer in front of them, need a moment. */
const settleSeconds = 60;

/** Waits until no rule blocks this work. @returns what hakube has seen then @throws if that takes too long */
export async function waitUntilAllowed(
  all: readonly Work[],
  cluster: LiveCluster,
  { observed, seconds = settleSeconds }: Pick<Plan, "observed"> & { readonly seconds?: number } =
    {},
): Promise<Observation> {
  const { ports: { clock }, stop } = cluster;
  const end = clock.monotonicSeconds() + seconds;
  let seen = await observeFor(all, cluster, observed);
  for (let pause = 1; clock.monotonicSeconds() < end; pause *= 1.5) {
    const findings = all.flatMap((one) => blockingFor(one, seen, cluster));
    if (findings.length === 0 || findings.some(({ isLasting }) => isLasting)) break;
    await clock.sleep(pause, stop);
    seen = await observeFor(all, cluster);
  }
  for (const one of all) refuse(one, blockingFor(one, seen, cluster), seen, cluster);
  return seen;
}

/** Adds to an observation the facts that the rules for this work need. */
async function observeFor(
  all: readonly Work[],
  cluster: LiveCluster,
  known: Observation = { failures: cluster.runs.failures },
): Promise<Observation> {
  const missing = all.flatMap(({ kind }) => Object.entries<FactReader>(factsOfRules(kind))).filter((
    [name],
  ) => !(name in known));
  if (missing.length === 0) return known;
  const added: Observation = await observe(cluster, Object.fromEntries(missing));
  return { ...known, ...added, failures: new Map([...known.failures, ...added.failures]) };
}

function blockingFor(work: Work, seen: Observation, { spec, ports }: LiveCluster): RuleFinding[] {
  return findBlocking(seen, { spec, now: ports.clock.now() }, work);
}

/** @throws if anything speaks against the work */
function refuse(
  work: Work,
  findings: readonly RuleFinding[],
  seen: Observation,
  { spec }: LiveCluster,
): void {
  const refusal = refusalOf(work, findings, seen, spec.definition.clusterName);
  if (refusal !== undefined) throw refusal;
}
