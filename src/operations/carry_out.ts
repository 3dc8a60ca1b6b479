import { findCoordinator } from "../cluster/coordinator.ts";
import { type LiveCluster, refreshGreetings } from "../cluster/live_cluster.ts";
import { UnansweredError } from "../cluster/required_facts.ts";
import { AssetsError, InterruptedError } from "../errors.ts";
import { skippedOutcome, unreachableOutcome } from "../runs/node_outcome.ts";
import type { NodeOutcome } from "../runs/run_events.ts";
import { type CheckedPlan, waitUntilAllowed } from "./check_work.ts";
import { type PlanDocument, type Stage, workOf } from "./plan.ts";
import { onlyPlanned } from "./planned_scripts.ts";
import { anyCoordinator, RunSequence } from "./sequence.ts";
import { procedureOf } from "./stage_runs.ts";
import { waitForRestartedPods } from "./wait_for_pods.ts";

/** How far a plan has come. */
export interface PlanResult {
  /** One per node. A node is `ok` only if all its stages have run. */
  readonly outcomes: readonly NodeOutcome[];
  /** Number of stages that have succeeded. */
  readonly finished: number;
  /** What has stopped the plan, unless that was the outcome of a node. */
  readonly error?: unknown;
}

export interface StartingStage {
  readonly title: string;
  /** Names of the nodes that run scripts. */
  readonly nodes: readonly string[];
}

export interface PlanObserver {
  /** @param number counts from 1 */
  startStage(stage: StartingStage, number: number, of: number): void;
  /** Gets the documents of other operations, if the plan has their stages. */
  showDocument(document: PlanDocument): void;
}

/**
 * Runs the stages of a plan in their order, and starts nothing new after a failure.
 * @param isFresh whether hakube has just checked what the first stage needs
 */
export async function carryOut(
  plan: CheckedPlan,
  cluster: LiveCluster,
  observer: PlanObserver,
  isFresh: boolean,
): Promise<PlanResult> {
  const total = new RunSequence(cluster.runs);
  const { stages } = plan;
  const nodesOf = (stage: Stage): string[] => affectedNodes(stage, cluster);
  for (const [index, stage] of stages.entries()) {
    const { nodes, scripts, run } = procedureOf(stage.runs);
    const runs = stage.spec === undefined ? cluster.runs : cluster.runs.withSpec(stage.spec);
    const sequence = new RunSequence(onlyPlanned(runs, scripts), cluster.show);
    let error: unknown;
    try {
      if (cluster.stop.aborted) throw new InterruptedError(`stopped before: ${stage.title}`);
      await assertSameAssets(cluster);
      observer.startStage({ title: stage.title, nodes: nodesOf(stage) }, index + 1, stages.length);
      if (index > 0 || !isFresh) await checkAgain(stage, cluster);
      if (plan.showsStagePlans && stage.document) observer.showDocument(await stage.document());
      if (nodes.includes(anyCoordinator)) sequence.coordinator = await findCoordinator(cluster);
      await stage.before?.();
      await run(sequence);
      if (sequence.failed === undefined) await stage.after?.();
    } catch (thrown) {
      error = thrown;
    }
    // A node that an earlier stage has changed must not count as "not started".
    const ran = sequence.outcomes.filter(({ state }) => index === 0 || state !== "skipped");
    total.add(...ran);
    if (error === undefined && sequence.failed === undefined) continue;
    if (total.outcomes.length > 0) {
      const own = error === undefined ? sequence.outcomes.map(({ node }) => node) : nodesOf(stage);
      const left = own.filter((name) => !ran.some(({ node }) => node === name));
      left.push(...stages.slice(index + 1).flatMap(nodesOf));
      const end = error instanceof InterruptedError ? "was stopped" : "did not succeed";
      const message = `not finished: stage ${index + 1} of ${stages.length} ${end}`;
      for (const node of left) total.add(skippedOutcome(node, message));
    }
    return { outcomes: total.outcomes, finished: index, error };
  }
  return await verifyResult(plan, cluster, total);
}

/** Earlier stages have changed the cluster, or the user has taken a while to answer. */
async function checkAgain(stage: Stage, cluster: LiveCluster): Promise<void> {
  const check = async (): Promise<void> => {
    const current = stage.check && await refreshGreetings(cluster).then(stage.check);
    await waitUntilAllowed(workOf({ ...stage, ...current }), cluster, {
      observed: current?.observed,
    });
  };
  await check().catch(async (error: unknown) => {
    if (!(error instanceof UnansweredError)) throw error;
    // Someone may have reset the node since hakube has logged in. The rules can then say what that means.
    await refreshGreetings(cluster).then(check);
  });
}

/** Ends a plan whose stages have all succeeded. */
async function verifyResult(
  plan: CheckedPlan,
  cluster: LiveCluster,
  total: RunSequence,
): Promise<PlanResult> {
  for (const { node, error } of plan.failedLogins) {
    if (plan.concerns?.includes(node)) total.add(unreachableOutcome(node, error));
  }
  const error: unknown = await waitForRestartedPods(plan.stages, cluster).then(plan.verify)
    .catch((thrown: unknown) => thrown);
  if (error !== undefined) {
    const message = "not finished: the cluster is not as planned";
    total.add(...total.outcomes.map(({ node }) => skippedOutcome(node, message)));
  }
  return { outcomes: total.outcomes, finished: plan.stages.length, error };
}

/** Work that any master could have done counts for the first one. */
function affectedNodes({ runs }: Stage, { masters }: LiveCluster): string[] {
  const first = masters.slice(0, 1).map(({ node }) => node.nodeName);
  return procedureOf(runs).nodes.flatMap((name) => name === anyCoordinator ? first : name);
}

/** Earlier stages change the record of the cluster. But another user may have rendered another definition, too. */
async function assertSameAssets({ assets }: LiveCluster): Promise<void> {
  try {
    await assets.reload();
  } catch (cause) {
    throw cause instanceof AssetsError ? changedAssetsError(assets.directory, cause) : cause;
  }
}

/** The plan that the user has approved is not that of the assets any more. */
export function changedAssetsError(directory: string, cause?: Error): AssetsError {
  const message = `the assets in ${directory} have changed since hakube made its plan`;
  return new AssetsError(message, ["to see the new plan, run the same command again"], { cause });
}
