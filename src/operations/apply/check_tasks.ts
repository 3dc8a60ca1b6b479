import type { ComparedCluster } from "../../cluster/compare/compare_live_cluster.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { findBlocking } from "../../cluster/rules/rules.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { describeFinding } from "../../finding.ts";
import { assertPoliciesCanChange } from "../settings/check_policies.ts";
import { assertNothingIsLost } from "../settings/check_settings.ts";
import type { Differences } from "./differences.ts";
import { changesCluster, type Task } from "./order_tasks.ts";

/** What the checks of `hakube apply` look at. */
export interface PlannedTasks extends ComparedCluster {
  readonly cluster: LiveCluster;
  readonly tasks: readonly Task[];
  readonly wanted: Differences;
  /** The nodes that are in the cluster while its settings and versions change, except workers that can catch up later. */
  readonly present: readonly NodeDefinition[];
}

/**
 * Refuses tasks that would lose settings, or that the kubelets cannot follow. The health of the cluster is not checked
 * here: each stage names its work, and the runner holds the rules against it.
 * @param removesSettings whether settings that a person has added may be lost
 */
export function assertTasksCanRun(planned: PlannedTasks, removesSettings: boolean): void {
  const { cluster, wanted, observed } = planned;
  if (!removesSettings && !isRebuilding(planned)) assertNothingIsLost(cluster, planned);
  if (wanted.changesSettings) assertPoliciesCanChange(cluster.plan.definition, observed);
}

/** A setting that someone has added must not keep a cluster from getting its nodes or its data back. */
function isRebuilding({ tasks, wanted: { needsRepairs, missing } }: PlannedTasks): boolean {
  return needsRepairs || missing.length > 0 && !tasks.some(changesCluster);
}

/** More would hide the plan. `hakube status` lists all. */
const maxNotes = 10;

/** Lines for a plan: the problems that it leaves as they are. Unreachable nodes have their own lines. */
export function remainingProblems(planned: PlannedTasks): string[] {
  const { cluster, observed, tasks, present, wanted } = planned;
  const background = { plan: cluster.plan, now: cluster.ports.clock.now() };
  const nodes = namesOf(present).filter((name) => !wanted.missing.includes(name));
  // Tasks may repair what would block a restart, but none changes an address.
  const ofRestart = tasks.length > 0
    ? []
    : findBlocking(observed, background, { kind: "restart", nodes })
      .filter(({ node = "" }) => !observed.failures.has(node));
  const all = namesOf(allNodes(cluster.plan.definition)).filter((name) =>
    !wanted.missing.includes(name)
  );
  return [...ofRestart, ...findBlocking(observed, background, { kind: "boot-script", nodes: all })]
    .slice(0, maxNotes).map((one) => `this problem remains: ${describeFinding(one)}`);
}
