/** This folder makes a cluster match its definition, with all tasks of the planner. */

import { recordOpenFirewall } from "../../assets/cluster_record.ts";
import { recordTaints } from "../../assets/recorded_taints.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { lostWorkerHints } from "../../cluster/lost_workers.ts";
import { blameUnreachable } from "../../cluster/preconditions.ts";
import { inSettings } from "../../cluster/compare/difference.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { PreconditionError } from "../../errors.ts";
import { endInheritedSettings } from "../../earlier/inherited.ts";
import { assertScriptsCanRun } from "../../earlier/clusters.ts";
import { install } from "../install/install.ts";
import { ask, type Operation, type Plan } from "../plan.ts";
import { idleWork, remainingProblems } from "../planner/check_tasks.ts";
import { correctSettings, findTasks, planTasks } from "../planner/plan_tasks.ts";
import type { ChangeRequest, ComparedSituation, Situation } from "../planner/situation.ts";
import { rehearsalPlan } from "../rehearsal/rehearsal_plan.ts";
import { assertNothingIsLost } from "../settings/check_settings.ts";
import { describeApply } from "./describe_apply.ts";
import { assertAllInEffect } from "./assert_in_effect.ts";
import { changesCluster } from "../planner/order_tasks.ts";

/** Changes a running cluster to match its definition. It also installs a new one. */
export function apply(request: ChangeRequest): Operation {
  const first = install({ ...request, names: [], allowPartial: false });
  return {
    ...first,
    async prepare({ spec, assets }) {
      await assertScriptsCanRun(spec, assets);
      if (request.rehearsal === "only" && assets.clusterRecord === undefined) {
        throw new PreconditionError("--rehearse needs a running cluster", [
          "a first installation rehearses your settings by itself: hakube apply DEFINITION",
        ]);
      }
      return allNodes(spec.definition);
    },
    plan(cluster) {
      if (cluster.assets.clusterRecord === undefined) return first.plan(cluster);
      const nodes = allNodes(cluster.spec.definition);
      const opensFirewall = request.opensFirewall === true ||
        cluster.assets.clusterRecord.opensFirewall === true;
      return blameUnreachable(
        cluster,
        nodes,
        () => planApply(cluster, { ...request, opensFirewall }),
      );
    },
  };
}

async function planApply(cluster: LiveCluster, request: ChangeRequest): Promise<Plan> {
  const nodes = allNodes(cluster.spec.definition);
  const situation = await findTasks(cluster, request, {
    installsNodes: true,
    nodes: () => nodes,
    keeps: () => true,
  });
  if (request.rehearsal === "only") return await rehearsalPlan(situation);
  const { differences, compared } = situation;
  const { removesSettings = false } = request;
  if (!removesSettings && !isRebuilding(situation)) assertNothingIsLost(cluster, compared);
  const { fields, notes, ...planned } = await planTasks(situation);
  const described = describeApply(situation, planned.stages.length === 0);
  return {
    ...planned,
    ...described,
    document: { ...described.document, ...fields },
    notes: [...notes, ...described.notes ?? []],
    hints: [
      ...remainingProblems(situation),
      ...lostWorkerHints(cluster),
      ...described.hints ?? [],
    ],
    ifIdle: idleWork(cluster.spec.definition),
    concerns: namesOf(nodes),
    showsStagePlans: true,
    confirmation: ask("Change the cluster?"),
    verify: () =>
      assertAllInEffect(cluster, removesSettings, differences.postponed, compared.steps?.waiting),
    correctRecord: () => correctRecord(situation),
  };
}

/**
 * A cluster with settings that a person has added cannot match its definition. But they must not keep it from getting its
 * nodes or its data back.
 */
function isRebuilding({ tasks, differences: { afterRestore, missing } }: Situation): boolean {
  return afterRestore || missing.length > 0 && !tasks.some(changesCluster);
}

async function correctRecord(
  situation: ComparedSituation,
): Promise<void> {
  const { cluster, compared, compared: { request } } = situation;
  const { spec, assets, ports } = cluster;
  await correctSettings(situation);
  await recordTaints(ports, assets, spec.definition);
  if (request.opensFirewall) await recordOpenFirewall(ports, assets.directory);
  const hasEdits = inSettings(compared.differences).some(({ isManual }) => isManual);
  // A node that is off may have settings that nobody has seen yet.
  if (cluster.runs.failures.size === 0 && (request.removesSettings || !hasEdits)) {
    await endInheritedSettings(ports, assets.directory);
  }
}
