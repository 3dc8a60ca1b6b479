import * as z from "zod";
import { type DrainRisk, drainRiskSchema, findDrainRisks } from "../cluster/drains/drain_risks.ts";
import { nodesForPods } from "../cluster/drains/nodes_for_pods.ts";
import { queryWorkloads } from "../cluster/drains/query_workloads.ts";
import type { LiveCluster } from "../cluster/live_cluster.ts";
import { linesIf } from "../text.ts";
import type { Plan } from "./plan.ts";
import { procedureOf } from "./stage_runs.ts";

/** The field that {@link withDrainForecast} adds to a plan. */
export const drainForecastFields = {
  drainRisks: z.array(drainRiskSchema).optional().describe(
    "What stops the drains, and what they interrupt or delete. In `apply`, only its own plan has them. " +
      "Absent if no node is drained, or no API server has listed the pods.",
  ),
};

/**
 * Adds to a plan what the drains of its stages would break. It refuses nothing, because pods come and go.
 * @param force whether pods that cannot be evicted are deleted
 */
export async function withDrainForecast(
  cluster: LiveCluster,
  plan: Plan,
  force = false,
): Promise<Plan> {
  const procedures = plan.stages.map(({ runs }) => procedureOf(runs));
  const batches = procedures.flatMap(({ drains }) => drains ?? []);
  if (batches.length === 0) return plan;
  const [onlyNode] = procedures.flatMap(({ onlyNode }) => onlyNode ?? []);
  const { document } = plan;
  const notes = [
    ...plan.notes ?? [],
    ...linesIf([
      onlyNode !== undefined,
      `No other node takes the pods of ${onlyNode}, so they are down until it is back, whatever their budgets say.`,
    ]),
  ];
  const workloads = await queryWorkloads(cluster);
  if (workloads === undefined) {
    const unknown =
      "hakube cannot say what the drain would break, because no API server has listed all pods.";
    return { ...plan, notes: [...notes, unknown] };
  }
  const risks = findDrainRisks(workloads, batches, {
    nodes: nodesForPods(cluster.spec.definition, workloads.nodes),
    onlyNode,
  });
  const forecast = {
    drainRisks: force ? risks.map((risk) => ({ ...risk, blocks: false })) : risks,
  };
  return {
    ...plan,
    document: { ...document, ...forecast },
    notes: [...notes, ...describeRisks(risks, force)],
  };
}

/** The lines of a plan. @param force whether pods that cannot be evicted are deleted */
function describeRisks(risks: readonly DrainRisk[], force: boolean): string[] {
  const section = (heading: string, list: readonly DrainRisk[]): string[] =>
    list.length === 0 ? [] : [
      heading,
      ...[...Map.groupBy(list, ({ reason }) => reason).values()].flatMap(describeSimilar),
    ];
  const { waits = [], effects = [] } = Object.groupBy(
    risks.filter(({ blocks }) => !blocks),
    ({ reason }) => reason === "disruption-budget" ? "waits" : "effects",
  );
  return [
    ...section(
      force
        ? "Because of --force, pods are deleted despite this:"
        : "The drain will fail unless this changes:",
      risks.filter(({ blocks }) => blocks),
    ),
    ...section("The drain may have to wait:", waits),
    ...section("The drain affects these applications:", effects),
  ];
}

/** Of each reason, so that the plan stays on the screen. */
const maxLines = 10;
const maxNodes = 3;

function describeSimilar(risks: readonly DrainRisk[]): string[] {
  const place = ({ nodes }: DrainRisk): string =>
    nodes.length > maxNodes ? `${nodes.length} nodes` : nodes.join(", ");
  return [
    ...risks.slice(0, maxLines).map((risk) => `  ${place(risk)}: ${risk.message}`),
    ...linesIf([
      risks.length > maxLines,
      `  and ${risks.length - maxLines} more like this; to list all, add --json`,
    ]),
  ];
}
