import type { ComparedCluster } from "../../cluster/compare/compare_live_cluster.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { parsed } from "../../cluster/observation.ts";
import { assertNotBlocked, findObstacles } from "../../cluster/rules/rules.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { peerUrl } from "../../plan/etcd_environment.ts";
import { assertPoliciesCanChange } from "../settings/check_policies.ts";
import { assertNothingIsLost, assertSettingsCanChange } from "../settings/check_settings.ts";
import { targetVersions } from "../upgrade/installed_versions.ts";
import { interruptedMasters, versionViolations } from "../upgrade/plan_upgrade.ts";
import { type Differences, workingVersions } from "./differences.ts";
import { changesCluster, namesIn, type Task } from "./order_tasks.ts";

/** What the checks of `hakube apply` look at. */
export interface PlannedTasks extends ComparedCluster {
  readonly cluster: LiveCluster;
  readonly tasks: readonly Task[];
  readonly wanted: Differences;
  /** The nodes that are in the cluster while its settings and versions change, except workers that can catch up later. */
  readonly present: readonly NodeDefinition[];
}

/**
 * Refuses the tasks that a finding blocks. It checks the cluster without the nodes that it loses or gets first, and the
 * stages check the rest when they start.
 * @param removesSettings whether settings that a person has added may be lost
 */
export function assertTasksCanRun(planned: PlannedTasks, removesSettings: boolean): void {
  const { cluster, tasks, wanted } = planned;
  const { definition } = cluster.plan;
  const { missing, needsRepairs, damaged, changesNetwork } = wanted;
  const leftOut = [...missing, ...namesIn(tasks.slice(0, 1), "remove")];
  const observed = withoutNodes(planned, leftOut);
  const staying = namesOf(planned.present).filter((name) => !leftOut.includes(name));
  const scripts = [...namesIn(tasks, "fix"), ...namesIn(tasks, "update")];
  assertNotBlocked(cluster, observed, { kind: "boot-script", nodes: scripts });

  const hasMaster = namesOf(definition.masters).some((name) => !leftOut.includes(name));
  const changesAll = tasks.some(changesCluster);
  // New nodes may be the cure for a cluster that is not healthy. Restored data has old settings until its repair.
  const isNeeded = !needsRepairs && (missing.length === 0 || hasMaster && changesAll);
  // The first stages repair these nodes. What a worker reports must not turn off the checks for the masters.
  const started = planned.differences.filter(({ repair }) => repair === "start");
  const repaired = new Set([...damaged, ...started.map(({ node }) => node)]);
  const unrepaired = (names: readonly string[]): string[] =>
    names.filter((name) => !repaired.has(name));
  const repairsMaster = namesOf(definition.masters).some((name) => repaired.has(name));
  // A broken pod network makes nodes NotReady.
  const mustBeHealthy = isNeeded && !repairsMaster && (changesAll || !changesNetwork);
  if (mustBeHealthy && changesAll) {
    const versions = workingVersions(cluster, observed, leftOut);
    const target = targetVersions(definition);
    assertSettingsCanChange(cluster, { ...planned, observed }, unrepaired(staying), {
      interrupted: interruptedMasters(versions, target),
      violations: versionViolations(versions, target),
    });
  }
  if (isNeeded && !removesSettings) assertNothingIsLost(cluster, planned);
  if (mustBeHealthy && !changesAll) {
    assertNotBlocked(cluster, observed, { kind: "compare", nodes: staying });
    const nodes = unrepaired(tasks.some(({ kind }) => kind === "renew") ? staying : scripts);
    if (nodes.length > 0) assertNotBlocked(cluster, observed, { kind: "restart", nodes });
  }
  if (wanted.changesSettings) assertPoliciesCanChange(definition, observed);
}

/** What hakube would see without these nodes and their etcd members. */
function withoutNodes(
  { cluster, observed }: PlannedTasks,
  names: readonly string[],
): ComparedCluster["observed"] {
  const { etcd, masters } = observed;
  const urls = cluster.plan.definition.masters.filter(({ nodeName }) => names.includes(nodeName))
    .map(peerUrl);
  return {
    ...observed,
    masters: new Map([...masters].filter(([name]) => !names.includes(name))),
    etcd: etcd.kind !== "known" ? etcd : parsed(
      etcd.value.filter(({ name, peerUrl }) => !names.includes(name) && !urls.includes(peerUrl)),
    ),
  };
}

/** @throws PreconditionError if a plan without stages would call a node right that its boot script cannot make right */
export function assertNothingToDo({ cluster, observed }: PlannedTasks): void {
  const nodes = namesOf(allNodes(cluster.plan.definition));
  assertNotBlocked(cluster, observed, { kind: "boot-script", nodes });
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
    : findObstacles(observed, background, { kind: "restart", nodes })
      .filter(({ node = "" }) => !observed.failures.has(node));
  const all = namesOf(allNodes(cluster.plan.definition)).filter((name) =>
    !wanted.missing.includes(name)
  );
  return [...ofRestart, ...findObstacles(observed, background, { kind: "boot-script", nodes: all })]
    .slice(0, maxNotes).map(({ text }) => `this problem remains: ${text}`);
}
