import * as z from "zod";
import {
  type DrainRisk,
  drainRiskSchema,
  exceededBudgets,
  findDrainRisks,
  overriddenBudgets,
} from "../cluster/drains/drain_risks.ts";
import { nodesForPods } from "../cluster/drains/nodes_for_pods.ts";
import { queryWorkloads } from "../cluster/drains/query_workloads.ts";
import type { LiveCluster } from "../cluster/live_cluster.ts";
import { readAgainHint } from "../cluster/required_facts.ts";
import { linesIf } from "../text.ts";
import type { Plan, Stage } from "./plan.ts";
import type { Risk } from "./risk.ts";
import { procedureOf } from "./stage_runs.ts";

/** The field that {@link withDrainForecast} adds to a plan. */
export const drainForecastFields = {
  drainRisks: z.array(drainRiskSchema).optional().describe(
    "What stops the drains, and what they interrupt or delete. In `apply`, only its own plan has them. " +
      "Absent if no node is drained, or no API server has listed the pods.",
  ),
};

/**
 * Adds to a plan what the drains of its stages would break. Budgets that the plan cannot keep become a risk, and the
 * scripts may override only these.
 */
export async function withDrainForecast(plan: Plan, cluster: LiveCluster): Promise<Plan> {
  const draining = plan.stages.filter((stage) => drainsOf(stage).length > 0);
  const batches = draining.flatMap(drainsOf);
  const tainted = plan.stages.flatMap(evictingTaints);
  if (batches.length + tainted.length === 0) return plan;
  const force = tainted.length === 0 && draining.every(isForced);
  const workloads = await queryWorkloads(cluster);
  if (workloads === undefined) {
    // A rescue has to work while the API is down. Its drains keep all budgets.
    const mayStart = force ||
      tainted.length === 0 && draining.every(({ rescue }) => rescue !== undefined);
    return {
      ...plan,
      notes: [...plan.notes ?? [], ...linesIf([mayStart, `${unreadBudgets.problem}.`])],
      risks: [...plan.risks ?? [], ...mayStart ? [] : [unreadBudgets]],
    };
  }
  const nodes = nodesForPods(cluster.spec.definition, workloads.nodes);
  const risks = findDrainRisks(workloads, batches, nodes, draining.flatMap(leavingNodes));
  const budgets = force ? [] : overriddenBudgets(risks);
  const forecast = {
    drainRisks: force ? risks.map((risk) => ({ ...risk, blocks: false })) : risks,
  };
  return {
    ...plan,
    document: { ...plan.document, ...forecast },
    stages: plan.stages.map((stage) =>
      draining.includes(stage) && budgets.length > 0 ? overriding(budgets, stage) : stage
    ),
    notes: [
      ...plan.notes ?? [],
      ...linesIf([
        nodes.length === 1 && batches.flat().includes(nodes[0] ?? ""),
        `No other node takes the pods of ${nodes[0]}, so they are down until it is back.`,
      ]),
      ...describeRisks(risks, force),
    ],
    risks: [
      ...plan.risks ?? [],
      ...[
        budgetRisk("the drain cannot keep", budgets),
        budgetRisk(
          "a new NoExecute taint evicts pods despite",
          exceededBudgets(workloads, tainted),
        ),
      ].filter(({ names }) => names.length > 0),
    ],
  };
}

function drainsOf({ runs }: Stage): readonly (readonly string[])[] {
  return procedureOf(runs).drains ?? [];
}

function leavingNodes({ effects = [] }: Stage): string[] {
  return effects.filter(({ kind }) => kind === "leave").map(({ node }) => node);
}

/** Names the nodes that get a NoExecute taint. Kubernetes deletes their pods, and asks no budget. */
function evictingTaints({ effects = [] }: Stage): string[] {
  return effects.filter((effect) => effect.kind === "taint" && effect.taint.endsWith(":NoExecute"))
    .map(({ node }) => node);
}

/** With `reset --force`, the user has agreed that all pods are deleted. */
function isForced({ effects = [] }: Stage): boolean {
  return effects.some((effect) => effect.kind === "leave" && effect.isForced);
}

const unreadBudgets: Risk = {
  kind: "budgets",
  problem:
    "hakube cannot say which applications this would stop, because no API server has listed all pods and PodDisruptionBudgets",
  names: [],
  hints: [readAgainHint],
};

function budgetRisk(cause: string, names: readonly string[]): Risk {
  return {
    kind: "budgets",
    problem: `${cause} these PodDisruptionBudgets`,
    names,
    question: "Delete their pods anyway, even if their applications are down then?",
    hints: [
      "give these applications more healthy replicas and another node, or relax their budgets",
      "to see the budgets: kubectl get poddisruptionbudgets --all-namespaces",
    ],
  };
}

/** Names the budgets to each script that drains. `lib/operations/parts/pods.sh` keeps all others. */
function overriding(budgets: readonly string[], stage: Stage): Stage {
  const procedure = procedureOf(stage.runs);
  const agreed = { overriddenBudgets: budgets.join(" ") };
  const scripts = procedure.scripts.map((script) =>
    "drainSeconds" in script.parameters ? { ...script, agreed } : script
  );
  return { ...stage, runs: { ...procedure, scripts } };
}

/** The lines of a plan. @param force whether pods that cannot be evicted are deleted */
function describeRisks(risks: readonly DrainRisk[], force: boolean): string[] {
  const section = (heading: string, list: readonly DrainRisk[]): string[] =>
    list.length === 0 ? [] : [
      heading,
      ...[...Map.groupBy(list, ({ reason }) => reason).values()].flatMap(describeSimilar),
    ];
  const { stops = [], overridden = [], waits = [], effects = [] } = Object.groupBy(
    risks,
    ({ reason, blocks }) => {
      if (reason === "overridden-budget") return force ? "stops" : "overridden";
      if (blocks) return "stops";
      return reason === "disruption-budget" ? "waits" : "effects";
    },
  );
  return [
    ...section(
      force
        ? "Because of --force, pods are deleted despite this:"
        : "The drain will fail unless this changes:",
      stops,
    ),
    ...section("Only if you agree, pods are deleted despite these budgets:", overridden),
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
