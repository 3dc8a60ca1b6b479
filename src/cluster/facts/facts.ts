/**
 * This folder has the protocol of `lib/sessions/state.sh`, and a parser for each answer. This file says which request has
 * which fact, for the facts that several rules or commands need.
 */

import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { apiServerAddress, formatEndpoint } from "../../definition/endpoint.ts";
import { findNetworkProvider } from "../../spec/network/network_providers.ts";
import {
  absent,
  type ClusterFactReader,
  type Fact,
  type NodeFactReader,
  type NodeQuestions,
  type Observation,
  parsed,
  unreadable,
} from "../observation.ts";
import {
  type KubernetesNode,
  parseFailedWebhooks,
  parseNodes,
  parsePods,
  type SystemPod,
} from "./cluster_state.ts";
import { type EtcdMember, mostCurrentMemberList, parseEtcdMembers } from "./etcd_members.ts";
import { readExitingPrograms } from "./exiting_programs.ts";
import { type MasterState, parseMasterState, parseReadyz } from "./master_state.ts";
import { type NetworkInEffect, parseNetworkInEffect } from "./network_in_effect.ts";
import { type NodeInEffect, observedPaths, parseNodeInEffect } from "./node_in_effect.ts";
import type { StateAnswer, StateRequest } from "./state_protocol.ts";
import { parseStoredState, type StoredState } from "./stored_state.ts";

/** Asks a master about etcd, itself and the cluster at once. */
export function askStatus({ ask, spec }: NodeQuestions): Promise<StateAnswer<"status">> {
  return ask("status", ...apiAddresses(spec.definition));
}

/** The load balancer and all API servers, as `HOST:PORT`. */
function apiAddresses({ masters, masterLoadBalancerAddress }: ClusterDefinition): string[] {
  return [formatEndpoint(masterLoadBalancerAddress), ...masters.map(apiServerAddress)];
}

/** The programs and certificates of each master, and which API servers it reaches. */
export const masters: NodeFactReader<MasterState> = {
  from: "masters",
  request: "master",
  read: async ({ ask, spec }) =>
    parseMasterState(await ask("master", ...apiAddresses(spec.definition))),
  inStatus: ({ master }) => parseMasterState(master),
};

/** Whether the API server of each master is ready. It does not wait for other masters, as {@link masters} does. */
export const isApiReady: NodeFactReader<boolean> = {
  from: "masters",
  request: "ready",
  async read({ ask, node }) {
    const address = apiServerAddress(node);
    return parseReadyz(await ask("ready", address)).get(address) === 200;
  },
};

/** The members of etcd. A member without quorum may have an old list, so only a healthy etcd is believed at once. */
export const etcd: ClusterFactReader<readonly EtcdMember[]> = {
  from: "cluster",
  title: "the members of etcd",
  request: "etcd",
  read: async ({ ask }) => parsed(parseEtcdMembers(await ask("etcd"))),
  inStatus: ({ etcd }) => parsed(parseEtcdMembers(etcd)),
  isEnough: (members, { definition }) =>
    members.length === definition.masters.length && members.every(({ isHealthy }) => isHealthy),
  choose: (lists) => mostCurrentMemberList(lists.map(([node, members]) => ({ node, members }))),
};

/** A list that cannot be read has no items. A cluster whose API answers always has nodes, and pods in `kube-system`. */
function listed<Item>(items: readonly Item[]): Fact<readonly Item[]> {
  return items.length === 0 ? unreadable : parsed(items);
}

/** The nodes that the API lists. */
export const kubernetesNodes: ClusterFactReader<readonly KubernetesNode[]> = {
  from: "cluster",
  title: "the list of nodes",
  request: "versions",
  read: async ({ ask }) => listed(parseNodes((await ask("versions")).nodes)),
  inStatus: ({ cluster }) => listed(parseNodes(cluster.nodes)),
};

function onlyInStatus<Value>(
  title: string,
  inStatus: (answer: StateAnswer<"status">) => Fact<Value>,
): ClusterFactReader<Value> {
  const read = async (questions: NodeQuestions) => inStatus(await askStatus(questions));
  return { from: "cluster", title, request: "status", read, inStatus };
}

/** The pods in `kube-system`. */
export const pods: ClusterFactReader<readonly SystemPod[]> = onlyInStatus(
  "the list of pods",
  ({ cluster }) => listed(parsePods(cluster.pods)),
);

/** The names of admission webhooks that do not answer, so that the API server refuses new pods. */
export const failedWebhooks: ClusterFactReader<readonly string[]> = onlyInStatus(
  "the state of the webhooks",
  ({ cluster }) =>
    cluster.nodes === "" ? unreadable : parsed(parseFailedWebhooks(cluster.podRefusals)),
);

/** The services, files and settings of each node. */
export const nodes: NodeFactReader<NodeInEffect> = {
  from: "nodes",
  request: "in_effect",
  async read(questions) {
    const { ask, spec, node } = questions;
    const paths = observedPaths(spec, node.nodeName);
    const answer = await ask("in_effect", ...paths);
    const found = parseNodeInEffect(answer);
    return {
      ...found,
      ...answer.packages !== undefined && { exiting: await readExitingPrograms(questions, found) },
      ...answer.hasFirewall && {
        firewall: await ask("accepted", node.privateIP),
        firewallSources: answer.firewallSources?.match(/^[0-9a-f.:]{2,45}$/gm) ?? [],
      },
    };
  },
};

/** The settings in the ConfigMaps of the cluster. */
export const stored: ClusterFactReader<StoredState> = {
  from: "cluster",
  title: "kubeadm's ConfigMaps",
  request: "stored",
  read: async ({ ask }) => parsed(parseStoredState(await ask("stored"))),
};

/** The target version of a `kubeadm upgrade apply` that did not finish. */
export const unfinishedUpgrade: ClusterFactReader<string> = {
  from: "cluster",
  title: "the progress of the last upgrade",
  request: "stored",
  async read({ ask }) {
    const { upgrading, objects } = await ask("stored");
    if (upgrading.trim() !== "") return parsed(upgrading.trim());
    // etcdctl also prints nothing if it fails. The objects show that etcd works for this master.
    return objects === "" ? unreadable : absent;
  },
};

/** The pod network. It is absent unless the definition or the cluster has settings for it. */
export const network: ClusterFactReader<NetworkInEffect> = {
  from: "cluster",
  title: "the pod network",
  request: "stored",
  async read({ ask, spec: { definition } }) {
    const provider = findNetworkProvider(definition);
    if (provider === undefined) return absent;
    const settings = parseStoredState(await ask("stored"))?.network;
    if (settings === undefined) return unreadable;
    if (settings === "" && !definition.podNetwork) return absent;
    const { objects } = await ask("pod_network", provider.namespace);
    return parsed(parseNetworkInEffect(provider, objects, settings));
  },
};

/** The facts that hakube compares with the definition. */
export const inEffect = { nodes, kubernetesNodes, stored, network };

/** What is in effect in a cluster. `status`, `diff --against nodes` and `apply` all read it in the same way. */
export type ObservedState = Observation<typeof inEffect>;

/** The answer of each node or master to a request, for callers that parse it themselves. */
export function answersTo<Request extends StateRequest>(
  from: "masters" | "nodes",
  request: Request,
  argsFor: (node: NodeQuestions["node"]) => string[] = () => [],
): NodeFactReader<StateAnswer<Request>> {
  return { from, request, read: ({ ask, node }) => ask(request, ...argsFor(node)) };
}

/** An observation with the `answers` of {@link answersTo}. */
export type Answers<Request extends StateRequest> = Observation<
  { answers: NodeFactReader<StateAnswer<Request>> }
>;

/** Names of the masters that reach their own API server. */
export function readyMasters(
  definition: ClusterDefinition,
  seen: Observation<{ masters: typeof masters }>,
): string[] {
  return definition.masters
    .filter((node) => seen.masters.get(node.nodeName)?.readyz.get(apiServerAddress(node)) === 200)
    .map(({ nodeName }) => nodeName);
}
