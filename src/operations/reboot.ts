import { Buffer } from "node:buffer";
import * as z from "zod";
import { sha256 } from "../assets/digest.ts";
import { findCoordinator } from "../cluster/coordinator.ts";
import { greetingsOf, type LiveCluster, refreshGreetings } from "../cluster/live_cluster.ts";
import type { NodeFactReader } from "../cluster/observation.ts";
import { observe } from "../cluster/observe.ts";
import { assertClusterInstalled, blameUnreachable } from "../cluster/preconditions.ts";
import { readAgainHint, required, UnreadableError } from "../cluster/required_facts.ts";
import { installedNodes } from "../cluster/select_nodes.ts";
import type { KubernetesNode } from "../cluster/facts/cluster_state.ts";
import { kubernetesNodes } from "../cluster/facts/facts.ts";
import {
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../definition/cluster_definition.ts";
import { linesIf, listNames } from "../text.ts";
import { type DocumentFields, jsonDocument } from "../json_document.ts";
import { drainForecastFields } from "./drain_forecast.ts";
import { ask, type Operation, type Plan } from "./plan.ts";
import { scriptsField } from "./planned_scripts.ts";
import { candidates, chosenNodes, type NodeChoice } from "./rollout/choose_nodes.ts";
import { controlsOf } from "./rollout/controls.ts";
import { type Pace, paceNotes, workersAtOnce } from "./rollout/pace.ts";
import { type Controls, nodeByNode, type Rollout } from "./rollout/rollout.ts";
import { splitIntoBatches } from "./sequence.ts";
import type { Run } from "./stage_runs.ts";
import { output } from "../cluster/facts/state_protocol.ts";
import { assertNoneRemoved } from "../cluster/removed_nodes.ts";

export const rebootPlanDocument = jsonDocument("RebootPlan", {
  commands: ["reboot"],
  meaning: "The nodes that will reboot. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  masters: z.array(z.string()).describe("Masters, rebooted first and one at a time."),
  workers: z.array(z.array(z.string()))
    .describe("Workers, rebooted last. As many reboot in parallel as the first inner list has."),
  resumes: z.boolean().describe(
    "Whether an earlier reboot was interrupted. Then only the remaining nodes are listed.",
  ),
  command: z.string().optional().describe("The command that runs on each node before it reboots."),
  skipped: z.array(z.string()).optional().describe(
    "With `--if-needed`: the nodes whose system asks for no reboot.",
  ),
  ...drainForecastFields,
  ...scriptsField,
});

/** What the user asks for. */
export interface RebootRequest extends Pace, NodeChoice {
  /** Whether nodes are left out if their system asks for no reboot. With a command, each node decides after that. */
  readonly ifNeeded?: boolean | undefined;
  /** A shell command that runs as root on each drained node before it reboots. */
  readonly command: string | undefined;
}

/** Reboots nodes one after another, while the cluster stays in use. */
export function reboot(request: RebootRequest): Operation {
  return {
    prepare(cluster) {
      const nodes = candidates(cluster.spec, request);
      assertClusterInstalled(cluster);
      return nodes;
    },
    async plan(cluster) {
      assertNoneRemoved(cluster.runs.failures, request.names);
      const nodes = candidates(cluster.spec, request);
      const fields = await blameUnreachable(
        cluster,
        nodes,
        () => planIdle(cluster, request),
      );
      const coordinator = await findCoordinator(cluster);
      return rebootPlan(
        cluster.spec.definition,
        fields,
        coordinator,
        request,
        controlsOf(cluster, request),
      );
    },
  };
}

async function planIdle(
  cluster: LiveCluster,
  request: RebootRequest,
): Promise<RebootPlan> {
  const planNow = async (): Promise<RebootPlan> => {
    const seen = await observe(cluster, { kubernetesNodes });
    const nodes = chosenNodes(cluster.spec, request, seen.kubernetesNodes);
    const installed = installedNodes(cluster, seen).filter((node) => nodes.includes(node));
    const listed = new Map(required(seen.kubernetesNodes).map((node) => [node.name, node]));
    const current = request.ifNeeded && request.command === undefined
      ? await nodesWithoutNeed(cluster, installed)
      : [];
    const boots = installed.map((node) => ({
      node,
      inCluster: listed.get(node.nodeName),
      isCurrent: current.includes(node.nodeName),
    }));
    return planReboot(boots, request, cluster.ports.clock.now());
  };
  const planned = await planNow();
  // The runs may be the reboots of an interrupted command, to which this one attaches. Wait for all others, and until
  // all nodes are marked.
  const mustWait = greetingsOf(cluster.runs).values().some(({ run }) =>
    run !== null && (!planned.resumes || !run.runId.includes("-reboot-node-"))
  );
  if (!mustWait) return planned;
  await refreshGreetings(cluster);
  return await planNow();
}

const rebootReason: NodeFactReader<string> = {
  from: "nodes",
  request: "reboot_need",
  read: async ({ askFor }) =>
    (await askFor(z.object({ reason: output }), "reboot_need")).reason.trim(),
};

/** Names the nodes that say that they need no reboot. @throws if one does not say either */
async function nodesWithoutNeed(
  cluster: LiveCluster,
  nodes: readonly NodeDefinition[],
): Promise<string[]> {
  const { reasons, failures } = await observe(cluster, { reasons: rebootReason }, nodes);
  // A node that is off stays in the plan, so the rules explain the refusal.
  const silent = namesOf(nodes).find((name) =>
    !reasons.get(name) && !cluster.runs.failures.has(name)
  );
  if (silent === undefined) return namesOf(nodes).filter((name) => reasons.get(name) === "none");
  throw failures.get(silent) ??
    new UnreadableError(`"${silent}" did not say whether it needs a reboot`, [readAgainHint]);
}

/** A node, and what the API says about its boot. */
export interface NodeBoot {
  readonly node: NodeDefinition;
  readonly inCluster:
    | Pick<KubernetesNode, "bootId" | "rebootMark"> & { readonly isBeingUpgraded?: boolean }
    | undefined;
  /** Whether its system asks for no reboot. */
  readonly isCurrent?: boolean;
}

/** The order of a reboot. Within each list, the nodes are in the definition's order. */
export interface RebootPlan {
  /** One master after another. */
  readonly masters: readonly RebootingNode[];
  /** As many reboot at the same time as the first list has. */
  readonly workers: readonly (readonly RebootingNode[])[];
  /** Whether an earlier reboot was interrupted, and this one does the rest. */
  readonly resumes: boolean;
  /** Whether an earlier reboot was interrupted, and this one does not continue it. */
  readonly replaces: boolean;
  /** `HASH.START`, as in the marks. A command that ran for another request has to run again. */
  readonly request: string;
  /** Names of the nodes that are still drained from an earlier command. */
  readonly interrupted: readonly string[];
  /** Names of the nodes that need no reboot. */
  readonly skipped: readonly string[];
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
  { maxUnavailable, names, role, selector, ifNeeded, command = "" }: RebootRequest,
  now: Date,
): RebootPlan {
  // The marks of an earlier release have a hash of only the first two values.
  const conditions = role || selector || ifNeeded ? [role, selector, ifNeeded] : [];
  const hash = sha256(JSON.stringify([names, command, ...conditions])).slice(0, 12);
  const seconds = Math.floor(now.getTime() / 1000);
  const marks = nodes.map(({ inCluster }) => inCluster?.rebootMark);
  const ours = marks.find((mark) => mark?.hash === hash && seconds - mark.start < maxSeconds);
  const left = nodes.filter(({ isCurrent, inCluster }) =>
    ours ? inCluster?.rebootMark?.hash === hash : !isCurrent || inCluster?.isBeingUpgraded
  );
  const namesOfBoots = (boots: readonly NodeBoot[]): string[] =>
    boots.map(({ node }) => node.nodeName);
  const ofRole = (role: "master" | "worker"): RebootingNode[] =>
    left.filter(({ node }) => node.role === role).map(({ node, inCluster }) => ({
      node: node.nodeName,
      bootId: (ours && inCluster?.rebootMark?.boot) ?? inCluster?.bootId ?? "",
    }));
  return {
    masters: ofRole("master"),
    workers: splitIntoBatches(
      ofRole("worker"),
      workersAtOnce(maxUnavailable, nodes.map(({ node }) => node)),
    ),
    interrupted: namesOfBoots(left.filter(({ inCluster }) => inCluster?.isBeingUpgraded)),
    skipped: ours ? [] : namesOfBoots(nodes.filter((one) => !left.includes(one))),
    resumes: ours !== undefined,
    replaces: ours === undefined && marks.some(Boolean),
    request: `${hash}.${ours?.start ?? seconds}`,
  };
}

/** @param coordinator name of the master that marks the nodes */
export function rebootPlan(
  definition: ClusterDefinition,
  fields: RebootPlan,
  coordinator: string,
  request: RebootRequest,
  controls: Controls,
): Plan {
  const { clusterName } = definition;
  const { resumes, skipped } = fields;
  const { command } = request;
  const masters = fields.masters.map(({ node }) => node);
  const workers = fields.workers.map((batch) => batch.map(({ node }) => node));
  const document = {
    kind: "RebootPlan",
    clusterName,
    masters,
    workers,
    resumes,
    command,
    ...request.ifNeeded && { skipped },
  } as const;
  const confirmation = ask("Reboot these nodes?");
  if (request.ifNeeded && masters.length + workers.length === 0) {
    return { document, heading: "none of these nodes needs a reboot", stages: [], confirmation };
  }
  return {
    document: document satisfies DocumentFields<typeof rebootPlanDocument>,
    heading: resumes
      ? `An earlier reboot of "${clusterName}" was interrupted. These nodes are left, in this order:`
      : `These nodes of "${clusterName}" reboot in this order:`,
    stages: [{
      title: "reboot",
      details: [...masters, ...workers.map((batch) => batch.join(", "))],
      runs: nodeByNode(rebootRollout(fields, coordinator, request), controls),
    }],
    notes: rebootNotes(definition, fields, request),
    confirmation,
  };
}

function rebootNotes(
  definition: ClusterDefinition,
  { masters, workers, replaces, skipped }: RebootPlan,
  request: RebootRequest,
): string[] {
  const { command, ifNeeded = false } = request;
  return [
    ...linesIf(
      [
        replaces,
        "An earlier reboot was interrupted. This one starts from the beginning, because the command or the " +
        "nodes are different, or three days have passed.",
      ],
      [skipped.length > 0, `These nodes need no reboot: ${listNames(skipped, 10)}`],
      [command !== undefined, `Before it reboots, each node runs: ${command}`],
      [
        command !== undefined && ifNeeded,
        "A node reboots only if its system asks for that afterwards.",
      ],
    ),
    ...paceNotes(definition, request, workers[0]?.length ?? 0),
    ...linesIf([
      masters.length > 0 && definition.masters.length < 3,
      "With fewer than three masters, the API is unavailable while a master reboots.",
    ]),
  ];
}

function rebootRollout(
  { masters, workers, resumes, request, interrupted }: RebootPlan,
  coordinator: string,
  { drainSeconds, command = "", ifNeeded }: RebootRequest,
): Rollout {
  const bootIds = new Map(
    [...masters, ...workers.flat()].map(({ node, bootId }) => [node, bootId]),
  );
  const mark: Run = {
    script: "plan_reboot",
    nodes: [coordinator],
    inputs: () => ({ nodes: [...bootIds.keys()].join(" "), request }),
  };
  const reboot = (nodes: readonly RebootingNode[]): Run => ({
    script: "reboot_node",
    nodes: nodes.map(({ node }) => node),
    parameters: { drainSeconds, ...ifNeeded && command !== "" && { ifNeeded } },
    inputs: (node) => ({
      boot: bootIds.get(node) ?? "",
      request,
      command: Buffer.from(command).toString("base64"),
    }),
  });
  return {
    preparations: resumes ? [] : [mark],
    runs: [
      { ...reboot(masters), drain: "itself" },
      { ...reboot(workers.flat()), drain: "by-master", width: workers[0]?.length },
    ],
    interrupted,
  };
}
