import type { LiveCluster } from "../cluster/live_cluster.ts";
import type { Observation } from "../cluster/observation.ts";
import { observeMissing } from "../cluster/observe.ts";
import { blameUnreachable, UnhealthyError } from "../cluster/preconditions.ts";
import { UnreadableError } from "../cluster/required_facts.ts";
import type { RuleFinding, Work } from "../cluster/rules/rule.ts";
import { factsOfRules, findBlocking, refusalOf } from "../cluster/rules/rules.ts";
import { HakubeError } from "../errors.ts";
import { describeFinding } from "../finding.ts";
import type { PreflightReport } from "../preflight/preflight_report.ts";
import { assertPodsKnowCA } from "./check_old_ca_pods.ts";
import { withDrainForecast } from "./drain_forecast.ts";
import { findStillBlocking, foreseeWork } from "./foreseen_work.ts";
import { stepAfterRefusal, stepHints } from "./next_step/refusal_step.ts";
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
  await assertPodsKnowCA(plan, cluster);
  const checked = await withDrainForecast(await checkRoomForPods(plan, cluster), cluster);
  const preflight = await plan.checkMachines?.() ?? undefined;
  return { ...checked, preflight, failedLogins: findFailedLogins(plan, cluster) };
}

/** An operation gives up at the first fact that it lacks, or at the first damage. The rules know why, and what helps. */
async function explain(error: unknown, cluster: LiveCluster): Promise<never> {
  if (!(error instanceof HakubeError)) throw error;
  const origins = [error, error.cause];
  const unhealthy = origins.find((one) => one instanceof UnhealthyError);
  if (unhealthy !== undefined) {
    const step = await stepAfterRefusal(cluster, unhealthy.observed);
    error.hints = [...error.hints, ...stepHints(step)];
  }
  if (origins.some((one) => one instanceof UnreadableError)) {
    const work: Work = { kind: "compare", nodes: [] };
    const seen = await observeFor([work], cluster);
    const causes = blockingFor(work, seen, cluster).filter(({ id }) => id !== "unreadable");
    const step = causes.length > 0 ? await stepAfterRefusal(cluster, seen) : undefined;
    error.hints = [...causes.map(describeFinding), ...error.hints, ...stepHints(step)];
    await blameUnreachable(cluster, cluster.spec.definition.masters, () => Promise.reject(error));
  }
  throw error;
}

/** Checks each stage as far as today's state says something about the cluster that the stage will find. */
async function assertPlanIsAllowed(
  { stages, ifIdle = [], observed }: Plan,
  cluster: LiveCluster,
): Promise<void> {
  const { spec, ports: { clock } } = cluster;
  const planned = stages.length > 0
    ? stages.map((stage) => ({ all: workOf(stage), changes: stage.changes }))
    : [{ all: ifIdle }];
  let seen = observed;
  for (const foreseen of foreseeWork(planned, spec.definition)) {
    seen = await observeFor([foreseen.work], cluster, seen);
    const findings = findStillBlocking(seen, { spec, now: clock.now() }, foreseen);
    await refuse(foreseen.work, findings, seen, cluster);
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
  for (const one of all) await refuse(one, blockingFor(one, seen, cluster), seen, cluster);
  return seen;
}

/** Adds to an observation the facts that the rules for this work need. */
function observeFor(
  all: readonly Work[],
  cluster: LiveCluster,
  known?: Observation,
): Promise<Observation> {
  const facts = Object.assign({}, ...all.map(({ kind }) => factsOfRules(kind)));
  return observeMissing(cluster, facts, known);
}

function blockingFor(work: Work, seen: Observation, { spec, ports }: LiveCluster): RuleFinding[] {
  return findBlocking(seen, { spec, now: ports.clock.now() }, work);
}

/** @throws if anything speaks against the work */
async function refuse(
  work: Work,
  findings: readonly RuleFinding[],
  seen: Observation,
  cluster: LiveCluster,
): Promise<void> {
  const refusal = refusalOf(work, findings, seen, cluster.spec.definition.clusterName);
  if (refusal === undefined) return;
  const step = work.kind === "adopt" ? undefined : await stepAfterRefusal(cluster, seen);
  // Objections have their own hints, unless the versions of the definition are out of reach.
  const isOnlyObjection = findings.length === 0 && step?.command?.startsWith("hakube apply ") &&
    step.definitionLines === undefined;
  if (!isOnlyObjection) refusal.hints = [...refusal.hints, ...stepHints(step)];
  throw refusal;
}
