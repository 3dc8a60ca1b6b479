/**
 * This folder removes nodes from a cluster and cleans their machines, or destroys the whole cluster.
 */

import * as z from "zod";
import { recordRemovedNodes } from "../../assets/cluster_record.ts";
import { removedNodes } from "../../assets/orphans.ts";
import { greetingsOf, type LiveCluster, type LoadedCluster } from "../../cluster/live_cluster.ts";
import { observe } from "../../cluster/observe.ts";
import {
  assertClusterInstalled,
  blameUnreachable,
  confirmQuorumLoss,
} from "../../cluster/preconditions.ts";
import type { KubernetesNode } from "../../cluster/facts/cluster_state.ts";
import type { EtcdMember } from "../../cluster/facts/etcd_members.ts";
import { etcd, isApiReady, kubernetesNodes } from "../../cluster/facts/facts.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import { linesIf, quote } from "../../text.ts";
import { didYouMean } from "../../definition/suggest.ts";
import { PreconditionError, UsageError } from "../../errors.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { drainForecastFields } from "../drain_forecast.ts";
import { loadBalancerStages } from "../load_balancers.ts";
import { ask, type Operation, type Plan, type Stage } from "../plan.ts";
import { lostWayBack } from "../upgrade/last_upgrade.ts";
import { scriptsField } from "../planned_scripts.ts";
import { noRelease, planAddressRelease } from "../virtual_ip.ts";
import { cleaningNote, emptiedDirectoriesLine } from "./describe_cleaning.ts";
import { planReset, type ResetPlan } from "./plan_reset.ts";
import { removalProcedure, type ResetSettings } from "./reset_nodes.ts";

export const resetPlanDocument = jsonDocument("ResetPlan", {
  commands: ["reset", "apply"],
  meaning: "The nodes that will be reset. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  all: z.boolean().describe("Whether the whole cluster will be destroyed."),
  coordinator: z.string().optional().describe(
    "Master that drains nodes and removes them from the cluster. Absent if only machines are cleaned.",
  ),
  nodes: z.array(z.object({
    name: z.string().describe("Name of the node."),
    peerUrl: z.string().describe("Peer URL of the etcd member to remove. Empty if there is none."),
    unreachable: z.string().optional()
      .describe("Why the machine cannot be cleaned. Absent if it will be cleaned."),
    isOfOtherCluster: z.boolean().describe("Whether the machine belongs to another cluster."),
  })).describe("Nodes in the order of their removal."),
  ...drainForecastFields,
  ...scriptsField,
});

export interface ResetRequest extends Omit<ResetSettings, "forceQuorumLoss"> {
  readonly names: readonly string[];
  /** Whether to log in to the nodes and clean them. */
  readonly cleans: boolean;
  /** The name of the cluster, if etcd may lose its quorum. */
  readonly forceQuorumLoss: string | undefined;
  readonly allowsOtherCluster: boolean;
  /** Whether the next `apply` may add the nodes again. */
  readonly allowsReturn?: boolean;
}

/** Removes nodes from the cluster, and cleans their machines. */
export function reset(request: ResetRequest): Operation {
  const { names, cleans, allowsOtherCluster } = request;
  return {
    allowsOtherCluster,
    cleansRemoved: cleans,
    bringsBack: request.allowsReturn ? names : [],
    prepare(cluster) {
      const { definition } = cluster.spec;
      confirmQuorumLoss(request.forceQuorumLoss, definition.clusterName);
      if (cluster.assets.clusterRecord === undefined) assertKnown(names, localNames(cluster));
      // Machines of another cluster can be cleaned before this cluster is installed.
      if (!allowsOtherCluster) assertClusterInstalled(cluster);
      return allNodes(definition).filter(({ nodeName, role }) =>
        names.includes(nodeName) && (cleans || role === "master")
      );
    },
    plan: (cluster) => makePlan(cluster, request),
  };
}

async function makePlan(cluster: LiveCluster, request: ResetRequest): Promise<Plan> {
  const { names, cleans } = request;
  const { definition } = cluster.spec;
  const { clusterName } = definition;
  const settings = { ...request, forceQuorumLoss: request.forceQuorumLoss !== undefined };
  const masters = definition.masters.filter(({ nodeName }) => !names.includes(nodeName));
  const uncleaned = cleans ? undefined : "you used --no-clean";
  const removal = { names, settings, uncleaned, returning: request.allowsReturn ? names : [] };
  const plan = cluster.assets.clusterRecord === undefined
    ? planCleaning(names, cluster)
    : await blameUnreachable(cluster, masters, () => planRemoval(cluster, removal));
  const { coordinator } = plan;
  const hasMasters = masters.length < definition.masters.length;
  const hasMembers = coordinator !== undefined && plan.nodes.some(({ peerUrl }) => peerUrl !== "");
  const release = hasMembers ? await planAddressRelease(cluster, request) : noRelease;
  return {
    document: resetFields(clusterName, plan),
    heading: coordinator === undefined
      ? `Only the machines are cleaned, because the cluster "${clusterName}" does not answer:`
      : `These nodes are removed from the cluster "${clusterName}", one at a time, by ${coordinator}:`,
    stages: [
      ...release.stages,
      removalStage(cluster, plan, removal),
      ...(coordinator !== undefined && hasMasters
        ? await loadBalancerStages(cluster, clusterSpec({ ...definition, masters }), names)
        : []),
    ],
    notes: release.notes,
    confirmation: ask("Remove these nodes from the cluster?"),
    nextSteps: () =>
      nextSteps(plan, removal, hasMasters && definition.loadBalancer.type === "external"),
  };
}

function nextSteps(
  { coordinator }: ResetPlan,
  { names, returning }: Removal,
  changesUserLoadBalancer: boolean,
): string[] {
  if (returning.length > 0) return ["To add them again: hakube apply DEFINITION"];
  return linesIf(
    // Without a coordinator, the machines were only cleaned.
    [
      coordinator !== undefined,
      "These nodes stay out of the cluster. If an attacker had access to a machine, give its replacement " +
      "another node name, because Kubernetes cannot revoke the old certificate.",
    ],
    [true, `To add them again: hakube install DEFINITION ${names.join(" ")}`],
    [
      true,
      "To remove them for good, delete them from the definition, then run: hakube render --prune DEFINITION",
    ],
    [changesUserLoadBalancer, "In that case, also remove the masters from your load balancer."],
  );
}

/** Which nodes leave the cluster, and how. */
export interface Removal {
  readonly names: readonly string[];
  readonly settings: ResetSettings;
  /** Why hakube leaves their machines alone; undefined: it cleans those that it can reach. */
  readonly uncleaned: string | undefined;
  /** Names of those that `apply` may add again. The others stay out. */
  readonly returning: readonly string[];
}

/** @throws UsageError for an unknown node; PreconditionError */
export async function planRemoval(
  cluster: LiveCluster,
  { names, settings, uncleaned: message }: Removal,
): Promise<ResetPlan> {
  const seen = await observe(cluster, { etcd, isApiReady, kubernetesNodes });
  const members = unlessDown(seen.etcd);
  const listed = unlessDown(seen.kubernetesNodes) ?? [];
  assertKnownToCluster(names, cluster, listed, members);
  if (message === undefined) assertNotRunningElsewhere(names, cluster, listed);
  return planReset({
    definition: cluster.spec.definition,
    names,
    greetings: greetingsOf(cluster.runs),
    ready: new Set(seen.isApiReady.keys().filter((name) => seen.isApiReady.get(name))),
    failures: message === undefined
      ? cluster.runs.failures
      : new Map(names.map((name) => [name, { message }])),
    foreign: cluster.nodesOfOtherClusters,
    members,
    forceQuorumLoss: settings.forceQuorumLoss,
  });
}

/** Removes the nodes of the plan, one after another. */
export function removalStage(cluster: LiveCluster, plan: ResetPlan, removal: Removal): Stage {
  const removesMember = plan.nodes.some(({ peerUrl }) => peerUrl !== "");
  return {
    title: "remove from the cluster",
    rescue: plan.coordinator === undefined || removal.settings.forceQuorumLoss
      ? "the user accepts the loss of etcd, or the machines are not in this cluster"
      : undefined,
    // Without a dead member, the other masters can afford a restart again.
    changes: removesMember
      ? [...removal.names, ...plan.coordinator === undefined ? [] : [plan.coordinator]]
      : removal.names,
    details: [
      ...describeReset(plan, removal.settings, allNodes(cluster.spec.definition)),
      ...linesIf([
        plan.nodes.some(({ unreachable }) => unreachable === undefined),
        emptiedDirectoriesLine(removal.settings.purgePackages),
      ]),
      ...removesMember ? lostWayBack(cluster) : [],
    ],
    runs: removalProcedure(plan, removal.settings, async (name) => {
      if (removal.returning.includes(name)) return;
      const { ports, assets } = cluster;
      await assets.change(() =>
        recordRemovedNodes(ports, assets.directory, (all) => [...all, name])
      );
    }),
    effects: plan.coordinator === undefined
      ? []
      : removal.names.map((node) => ({ kind: "leave", node, isForced: removal.settings.force })),
    document: () => resetFields(cluster.spec.definition.clusterName, plan),
    check: async () => void await planRemoval(cluster, removal),
  };
}

/**
 * Before this cluster is installed, only machines of another cluster can be reset. There is no cluster to remove them
 * from, so they are only cleaned.
 * @throws PreconditionError for any other machine; ConnectionError
 */
function planCleaning(names: readonly string[], cluster: LiveCluster): ResetPlan {
  const nodes = names.map((name) => {
    const failure = cluster.runs.failures.get(name);
    if (failure !== undefined) throw failure;
    if (!cluster.nodesOfOtherClusters.has(name)) assertClusterInstalled(cluster);
    return { name, peerUrl: "", unreachable: undefined, isOfOtherCluster: true };
  });
  return { coordinator: undefined, nodes };
}

/** Names of the nodes in the definition and in the assets. */
function localNames({ spec, assets }: Pick<LoadedCluster, "spec" | "assets">): string[] {
  return [...namesOf(allNodes(spec.definition)), ...removedNodes(assets.manifest, spec)];
}

/**
 * A name that is not in the definition or the assets may still be a node of the cluster, or the name or id of an etcd
 * member.
 * @throws UsageError
 */
function assertKnownToCluster(
  names: readonly string[],
  cluster: LiveCluster,
  listed: readonly KubernetesNode[],
  members: readonly EtcdMember[] | undefined,
): void {
  const local = localNames(cluster);
  const nodes = listed.map(({ name }) => name);
  // The member of a defined master must be removed by the master's name, so that its machine is cleaned too.
  const urls = cluster.spec.definition.masters.map(peerUrl);
  const orphans = (members ?? []).filter((member) => !urls.includes(member.peerUrl));
  const orphanNames = orphans.flatMap(({ name, id }) => [name, id]);
  assertKnown(names, [...local, ...new Set([...nodes, ...orphanNames])]);
}

/**
 * With an old definition, a replaced machine looks lost, although its successor works under the same name.
 * @throws PreconditionError if the reset would remove that successor
 */
function assertNotRunningElsewhere(
  names: readonly string[],
  { spec, runs }: LiveCluster,
  listed: readonly KubernetesNode[],
): void {
  for (const { nodeName, privateIP } of allNodes(spec.definition)) {
    if (!names.includes(nodeName) || !runs.failures.has(nodeName)) continue;
    const { ready, addresses = [] } = listed.find(({ name }) => name === nodeName) ?? {};
    if (ready !== "True" || addresses.length === 0 || addresses.includes(privateIP)) continue;
    throw new PreconditionError(
      `${quote(nodeName)} is Ready at ${
        addresses[0]
      }, but the definition has ${privateIP}, where it does not answer`,
      [
        "your files may be old; get the current definition and assets from the person who changed the cluster last",
        `to remove it anyway: hakube reset --no-clean DEFINITION ${nodeName}`,
      ],
    );
  }
}

function assertKnown(names: readonly string[], known: readonly string[]): void {
  for (const name of names) {
    if (name !== "" && known.includes(name)) continue;
    throw new UsageError(
      `there is no node ${quote(name)} in the definition, the assets or the cluster`,
      [didYouMean(name, known)],
    );
  }
}

/** Marks a machine in the plan. */
export const otherClusterNote = " (belongs to another cluster)";

/** One line for each node that leaves. */
export function describeReset(
  { coordinator, nodes }: ResetPlan,
  { drainSeconds, force, purgePackages }: Omit<ResetSettings, "forceQuorumLoss">,
  defined: readonly NodeDefinition[] = [],
): string[] {
  const limit = `at most ${drainSeconds} s${force ? ", then delete its pods" : ""}`;
  return nodes.map(({ name, peerUrl, unreachable, isOfOtherCluster }) => {
    const isCleaned = unreachable === undefined;
    const note = cleaningNote(defined.find(({ nodeName }) => nodeName === name), purgePackages);
    const steps = linesIf(
      [
        coordinator !== undefined,
        `drain${isCleaned ? "" : " if its kubelet still responds"} (${limit})`,
      ],
      [coordinator !== undefined && peerUrl !== "", "remove its etcd member"],
      [isCleaned, `clean the machine${isOfOtherCluster ? otherClusterNote : ""}${note}`],
      [!isCleaned, `do not clean the machine: ${unreachable}`],
    );
    return `${name}: ${steps.join(", ")}`;
  });
}

/** Describes how nodes will be removed, as JSON. */
export function resetFields(
  clusterName: string,
  { coordinator, nodes }: ResetPlan,
): DocumentFields<typeof resetPlanDocument> {
  return { kind: "ResetPlan", clusterName, all: false, coordinator, nodes };
}
