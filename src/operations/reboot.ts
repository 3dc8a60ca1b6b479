import { Buffer } from "node:buffer";
import { z } from "zod";
import { sha256 } from "../assets/digest.ts";
import { findCoordinator } from "../cluster/coordinator.ts";
import { factsOf, type LiveCluster, refreshFacts } from "../cluster/live_cluster.ts";
import { observe } from "../cluster/observe.ts";
import { assertClusterInstalled, blameUnreachable } from "../cluster/preconditions.ts";
import { required } from "../cluster/required_facts.ts";
import { installedNodes, selectNodes } from "../cluster/select_nodes.ts";
import type { KubernetesNode } from "../cluster/facts/cluster_state.ts";
import { kubernetesNodes } from "../cluster/facts/facts.ts";
import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import { linesIf } from "../text.ts";
import { type DocumentFields, jsonDocument } from "../json_document.ts";
import { ask, type Change, type Operation } from "./change.ts";
import { drainForecastFields, withDrainForecast } from "./drain_forecast.ts";
import { type DrainLimits, drainNote } from "./drain_limits.ts";
import { scriptsField } from "./planned_scripts.ts";
import { splitIntoBatches } from "./sequence.ts";
import { oneByOne, type Run } from "./stage_runs.ts";

export const rebootPlanDocument = jsonDocument("RebootPlan", {
  commands: ["reboot"],
  meaning: "The nodes that will reboot. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  masters: z.array(z.string()).describe("Masters, rebooted first and one at a time."),
  workers: z.array(z.array(z.string()))
    .describe("Workers, rebooted last. Each inner list reboots in parallel."),
  resumes: z.boolean().describe(
    "Whether an earlier reboot was interrupted. Then only the remaining nodes are listed.",
  ),
  command: z.string().optional().describe("The command that runs on each node before it reboots."),
  ...drainForecastFields,
  ...scriptsField,
});

/** What the user asks for. */
export interface RebootRequest extends DrainLimits {
  /** The nodes that the user named; none for all nodes. */
  readonly names: readonly string[];
  /** A shell command that runs as root on each drained node before it reboots. */
  readonly command: string | undefined;
}

/** Reboots nodes one after another, while the cluster stays in use. */
export function reboot(request: RebootRequest): Operation {
  return {
    prepare(cluster) {
      const nodes = selectNodes(cluster.plan, request.names);
      assertClusterInstalled(cluster);
      return nodes;
    },
    async plan(cluster) {
      const nodes = selectNodes(cluster.plan, request.names);
      const plan = await blameUnreachable(cluster, nodes, () => planIdle(cluster, nodes, request));
      const coordinator = await findCoordinator(cluster);
      const change = rebootChange(cluster.plan.definition, plan, coordinator, request);
      return await withDrainForecast(cluster, change);
    },
  };
}

async function planIdle(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
  request: RebootRequest,
): Promise<RebootPlan> {
  const planNow = async (): Promise<RebootPlan> => {
    const seen = await observe(cluster, { kubernetesNodes });
    const installed = installedNodes(cluster, seen).filter((node) => nodes.includes(node));
    const listed = new Map(required(seen.kubernetesNodes).map((node) => [node.name, node]));
    const boots = installed.map((node) => ({ node, inCluster: listed.get(node.nodeName) }));
    return planReboot(boots, request, cluster.ports.clock.now());
  };
  const plan = await planNow();
  // The runs may be the reboots of an interrupted command, to which this one attaches. Wait for all others, and until
  // all nodes are marked.
  const mustWait = factsOf(cluster.runs).values().some(({ run }) =>
    run !== null && (!plan.resumes || run.runId.includes("-plan-reboot-"))
  );
  if (!mustWait) return plan;
  await refreshFacts(cluster);
  return await planNow();
}

/** A node, and what the API says about its boot. */
export interface NodeBoot {
  readonly node: NodeDefinition;
  readonly inCluster: Pick<KubernetesNode, "bootId" | "rebootMark"> | undefined;
}

/** The order of a reboot. Within each list, the nodes are in the definition's order. */
export interface RebootPlan {
  /** One master after another. */
  readonly masters: readonly RebootingNode[];
  /** One batch after another. The workers of a batch reboot at the same time. */
  readonly workers: readonly (readonly RebootingNode[])[];
  /** Whether an earlier reboot was interrupted, and this one does the rest. */
  readonly resumes: boolean;
  /** Whether an earlier reboot was interrupted, and this one does not continue it. */
  readonly replaces: boolean;
  /** `HASH.START`, as in the marks. A command that ran for another request has to run again. */
  readonly request: string;
}

export interface RebootingNode {
  readonly node: string;
  /** ID of the boot that has to end. */
  readonly bootId: string;
}

/** An older reboot is not continued. Otherwise, the updates of this week would reach only the nodes left from last week. */
const maxSeconds = 3 * 24 * 3600;

/**
 * Plans a reboot. At its start, hakube marks all nodes in the cluster, and removes the mark of each node that is done. So
 * if there are marks of the same request, it was interrupted, and only the marked nodes are left.
 * @param nodes that the user selected
 */
export function planReboot(
  nodes: readonly NodeBoot[],
  { maxUnavailable, names, command = "" }: RebootRequest,
  now: Date,
): RebootPlan {
  const hash = sha256(JSON.stringify([names, command])).slice(0, 12);
  const seconds = Math.floor(now.getTime() / 1000);
  const marks = nodes.map(({ inCluster }) => inCluster?.rebootMark);
  const ours = marks.find((mark) => mark?.hash === hash && seconds - mark.start < maxSeconds);
  const left = ours === undefined ? nodes : nodes.filter((_, index) => marks[index]?.hash === hash);
  const ofRole = (role: "master" | "worker"): RebootingNode[] =>
    left.filter(({ node }) => node.role === role).map(({ node, inCluster }) => ({
      node: node.nodeName,
      bootId: (ours && inCluster?.rebootMark?.boot) ?? inCluster?.bootId ?? "",
    }));
  return {
    masters: ofRole("master"),
    workers: splitIntoBatches(ofRole("worker"), maxUnavailable),
    resumes: ours !== undefined,
    replaces: ours === undefined && marks.some(Boolean),
    request: `${hash}.${ours?.start ?? seconds}`,
  };
}

/** @param coordinator name of the master that marks the nodes and drains workers */
export function rebootChange(
  definition: ClusterDefinition,
  plan: RebootPlan,
  coordinator: string,
  request: RebootRequest,
): Change {
  const { clusterName } = definition;
  const { resumes } = plan;
  const { command } = request;
  const masters = plan.masters.map(({ node }) => node);
  const workers = plan.workers.map((batch) => batch.map(({ node }) => node));
  const document = { kind: "RebootPlan", clusterName, masters, workers, resumes, command } as const;
  return {
    document: document satisfies DocumentFields<typeof rebootPlanDocument>,
    heading: resumes
      ? `An earlier reboot of "${clusterName}" was interrupted. These nodes are left, in this order:`
      : `These nodes of "${clusterName}" reboot in this order:`,
    stages: [{
      title: "reboot",
      work: { kind: "restart", nodes: [...masters, ...workers.flat()] },
      details: [...masters, ...workers.map((batch) => batch.join(", "))],
      runs: rebootRuns(plan, coordinator, request),
    }],
    notes: linesIf(
      [
        plan.replaces,
        "An earlier reboot was interrupted. This one starts from the beginning, because the command or the " +
        "nodes are different, or three days have passed.",
      ],
      [command !== undefined, `Before it reboots, each node runs: ${command}`],
      [true, drainNote],
      [
        masters.length > 0 && definition.masters.length < 3,
        "With fewer than three masters, the API is unavailable while a master reboots.",
      ],
    ),
    confirmation: ask("Reboot these nodes?"),
  };
}

function rebootRuns(
  { masters, workers, resumes, request }: RebootPlan,
  coordinator: string,
  { drainSeconds, command = "" }: RebootRequest,
): Run[] {
  const bootIds = new Map(
    [...masters, ...workers.flat()].map(({ node, bootId }) => [node, bootId]),
  );
  const mark: Run = {
    operation: "plan_reboot",
    nodes: [coordinator],
    inputs: () => ({ nodes: [...bootIds.keys()].join(" "), request }),
  };
  const reboot = (nodes: readonly RebootingNode[]): Run => ({
    operation: "reboot_node",
    nodes: nodes.map(({ node }) => node),
    parameters: { drainSeconds },
    inputs: (node) => ({
      boot: bootIds.get(node) ?? "",
      request,
      command: Buffer.from(command).toString("base64"),
    }),
  });
  return [
    ...resumes ? [] : [mark],
    ...oneByOne({ ...reboot(masters), drain: "itself" }),
    ...workers.map((batch) => ({ ...reboot(batch), drain: { master: coordinator, drainSeconds } })),
  ];
}
