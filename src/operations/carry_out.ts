import { findCoordinator } from "../cluster/coordinator.ts";
import { type LiveCluster, refreshGreetings } from "../cluster/live_cluster.ts";
import { UnansweredError } from "../cluster/required_facts.ts";
import { AssetsError, InterruptedError } from "../errors.ts";
import { skippedOutcome, unreachableOutcome } from "../runs/node_outcome.ts";
import type { NodeOutcome, NodeResult } from "../runs/run_events.ts";
import { type CheckedPlan, waitUntilAllowed } from "./check_work.ts";
import { NodeResults } from "./node_results.ts";
import { affectedNodes, type PlanDocument, type Stage, workOf } from "./plan.ts";
import { onlyPlanned } from "./planned_scripts.ts";
import { anyCoordinator, RunSequence } from "./sequence.ts";
import { procedureOf } from "./stage_runs.ts";
import { findHealthyNodes, waitForRestartedPods } from "./wait_for_pods.ts";

/** How far a plan has come. */
export interface PlanResult {
  /** One per node that runs scripts. A node is `ok` only if all its stages have run. */
  readonly outcomes: readonly NodeOutcome[];
  /** One per node that the plan affects. */
  readonly results: readonly NodeResult[];
  /** Number of stages that have succeeded. */
  readonly finished: number;
  /** What has stopped the plan, unless that was the outcome of a node. */
  readonly error?: unknown;
}

export interface StartingStage {
  readonly title: string;
  /** Names of the nodes that run scripts. */
  readonly nodes: readonly string[];
  /** Names of the nodes that these scripts are about. */
  readonly affectedNodes: readonly string[];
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
  const { stages } = plan;
  const total = new PlanTotal(stages, cluster);
  const healthy = await findHealthyNodes(stages, cluster);
  for (const [index, stage] of stages.entries()) {
    const { nodes, scripts, run } = procedureOf(stage.runs);
    const runs = stage.spec === undefined ? cluster.runs : cluster.runs.withSpec(stage.spec);
    const sequence = new RunSequence(onlyPlanned(runs, scripts), cluster.show);
    let error: unknown;
    try {
      if (cluster.stop.aborted) throw new InterruptedError(`stopped before: ${stage.title}`);
      if (!plan.onlyRehearses) await assertSameAssets(cluster);
      observer.startStage(startingStage(stage, cluster), index + 1, stages.length);
      if (index > 0 || !isFresh) await checkAgain(stage, cluster);
      if (plan.showsStagePlans && stage.document) observer.showDocument(await stage.document());
      if (nodes.includes(anyCoordinator)) sequence.coordinator = await findCoordinator(cluster);
      await cluster.runs.assertMayStart();
      await stage.before?.();
      await run(sequence);
      if (sequence.failed === undefined) await stage.after?.();
    } catch (thrown) {
      error = thrown;
    }
    total.addStage(index, sequence, error);
    if (error !== undefined || sequence.failed !== undefined) return total.end(index, error);
  }
  return await verifyResult(plan, healthy, cluster, total);
}

/** Adds up the stages of a plan twice: by the node that runs a script, and by the node that it affects. */
class PlanTotal {
  readonly #outcomes: RunSequence;
  readonly #results = new NodeResults();

  constructor(readonly stages: readonly Stage[], readonly cluster: LiveCluster) {
    this.#outcomes = new RunSequence(cluster.runs);
  }

  add(outcome: NodeOutcome): void {
    this.#outcomes.add(outcome);
    this.#results.add([outcome]);
  }

  /** If the stage has not succeeded, this also marks the nodes that still have work in it or after it. */
  addStage(index: number, sequence: RunSequence, error: unknown): void {
    const end = error instanceof InterruptedError ? "was stopped" : "did not succeed";
    const message = `not finished: stage ${index + 1} of ${this.stages.length} ${end}`;
    const unfinished = (node: string): NodeOutcome => skippedOutcome(node, message);
    // A node that an earlier stage has changed must not count as "not started".
    const isKept = ({ state }: NodeOutcome): boolean => index === 0 || state !== "skipped";
    const ran = sequence.outcomes.filter(isKept);
    this.#outcomes.add(...ran);
    this.#results.add(
      sequence.history.map((one) => isKept(one) || one.delegation ? one : unfinished(one.node)),
    );
    const isSuccess = error === undefined && sequence.failed === undefined;
    if (isSuccess || this.#outcomes.outcomes.length === 0) return;
    const [stage, ...later] = this.stages.slice(index).map((one) =>
      startingStage(one, this.cluster)
    );

    const own = error === undefined ? sequence.outcomes.map(({ node }) => node) : stage?.nodes;
    const left = own?.filter((name) => !ran.some(({ node }) => node === name)) ?? [];
    this.#outcomes.add(...[...left, ...later.flatMap(({ nodes }) => nodes)].map(unfinished));

    // After an error, a node that a master has only prepared has not had its turn.
    const seen = new Set(
      sequence.history.flatMap(({ node, delegation }) =>
        delegation === undefined ? node : error === undefined ? delegation.nodes : []
      ),
    );
    this.#results.add([
      ...stage?.affectedNodes.filter((name) => !seen.has(name)) ?? [],
      ...later.flatMap(({ affectedNodes }) => affectedNodes),
    ].map(unfinished));
  }

  /** No node counts as `ok` any more. */
  withdrawSuccess(message: string): void {
    this.#outcomes.add(...this.#outcomes.outcomes.map(({ node }) => skippedOutcome(node, message)));
    this.#results.withdrawSuccess(message);
  }

  end(finished: number, error: unknown): PlanResult {
    const results = this.#results.list(this.cluster.spec.nodes.map(({ node }) => node.nodeName));
    return { outcomes: this.#outcomes.outcomes, results, finished, error };
  }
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
  healthy: readonly string[],
  cluster: LiveCluster,
  total: PlanTotal,
): Promise<PlanResult> {
  for (const { node, error, isLeftOut } of plan.failedLogins) {
    if (isLeftOut && plan.concerns?.includes(node)) total.add(unreachableOutcome(node, error));
  }
  const error: unknown = await waitForRestartedPods(plan.stages, healthy, cluster).then(plan.verify)
    .catch((thrown: unknown) => thrown);
  if (error !== undefined) total.withdrawSuccess("not finished: the cluster is not as planned");
  return total.end(plan.stages.length, error);
}

/** Work that any master could have done counts for the first one. */
function startingStage(stage: Stage, { masters }: LiveCluster): StartingStage {
  const first = masters.slice(0, 1).map(({ node }) => node.nodeName);
  const named = (names: readonly string[]): string[] =>
    names.flatMap((name) => name === anyCoordinator ? first : name);
  return {
    title: stage.title,
    nodes: named(procedureOf(stage.runs).nodes),
    affectedNodes: named(affectedNodes(stage)),
  };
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
