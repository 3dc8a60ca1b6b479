import { sha256 } from "../../assets/digest.ts";
import {
  allNodes,
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import { peerUrl } from "../../plan/etcd_environment.ts";
import { type ClusterPlan, getNodePlan } from "../../plan/plan.ts";
import type { NodeFacts } from "../../runs/launcher.ts";
import type { Member } from "../quorum.ts";
import { type KubernetesNode, parseNodes, type RebootMark } from "./cluster_state.ts";
import type { EtcdMember } from "./etcd_members.ts";
import type { QueryResults } from "./query_nodes.ts";
import type { StateAnswer } from "./state_protocol.ts";

/** Everything that an upgrade plan is based on. */
export interface UpgradeState {
  /** Without machines on which nothing is installed yet. `hakube install` gives them the new versions. */
  readonly nodes: readonly NodeState[];
  /** undefined: etcd answers on no master. */
  readonly etcdMembers: readonly Member[] | undefined;
  /** The target version of a `kubeadm upgrade apply` that did not finish; usually empty. */
  readonly unfinishedApply: string;
  /** The nodes that the cluster has, and the definition does not. */
  readonly otherNodes: readonly KubernetesNode[];
}

/** The versions on a node, for example `1.37.2`. They are empty if there is none. */
export interface NodeState {
  readonly node: NodeDefinition;
  /** Why the node is unreachable. The other fields are empty then. */
  readonly failure: string | undefined;
  /** Whether certificates of etcd or the control plane have expired. */
  readonly hasExpiredCertificates: boolean;
  readonly kubeadm: string;
  readonly kubelet: string;
  readonly containerd: string;
  /** Only on masters. */
  readonly apiServer: string;
  /** Only on masters. */
  readonly etcd: EtcdState | undefined;
  /** undefined: the node is not in the cluster. */
  readonly inCluster: NodeInCluster | undefined;
}

/** etcd on a master. */
export interface EtcdState {
  readonly installed: string;
  /** Empty when it does not answer. */
  readonly running: string;
  /** Whether its configuration matches the definition. */
  readonly hasSettings: boolean;
}

/** A node, as the API server reports it. */
export interface NodeInCluster {
  readonly isReady: boolean;
  readonly kubelet: string;
  /** Whether hakube has drained this node for an upgrade or a reboot that has not finished. */
  readonly isBeingUpgraded: boolean;
  /** ID of the current boot. */
  readonly bootId?: string;
  /** The mark of an unfinished `hakube reboot`. */
  readonly rebootMark?: RebootMark | undefined;
}

/** The versions that all nodes should have. */
export interface TargetVersions {
  readonly kubernetes: string;
  readonly etcd: string;
  readonly containerd: string;
}

/** The answers of all nodes. */
export interface UpgradeFacts {
  readonly facts: ReadonlyMap<string, NodeFacts>;
  /** What each master has answered, by name. */
  readonly masters: ReadonlyMap<string, Omit<StateAnswer<"versions">, "nodes">>;
  /** The nodes of the cluster. */
  readonly listed: readonly KubernetesNode[];
  readonly etcdMembers: readonly EtcdMember[] | undefined;
  /** Why nodes are unreachable, by name. */
  readonly failures: ReadonlyMap<string, Error>;
}

/** Combines the answers of all nodes. */
export function buildUpgradeState(
  plan: ClusterPlan,
  { facts, masters, listed, etcdMembers, failures }: UpgradeFacts,
): UpgradeState {
  const answers = [...masters.values()];
  const inCluster = nodesInCluster(listed);
  const defined = new Set(namesOf(allNodes(plan.definition)));
  return {
    etcdMembers,
    otherNodes: listed.filter(({ name }) => !defined.has(name)),
    unfinishedApply: answers.map(({ upgrading }) => upgrading.trim()).find(Boolean) ?? "",
    nodes: allNodes(plan.definition).map((node): NodeState => {
      const { nodeName } = node;
      const known = facts.get(nodeName);
      const answer = masters.get(nodeName);
      const failure = failures.get(nodeName);
      return {
        node,
        failure: failure?.message,
        hasExpiredCertificates: (known?.endedCertificates.length ?? 0) > 0,
        kubeadm: known?.kubeadmVersion ?? "",
        kubelet: known?.kubeletVersion ?? "",
        containerd: known?.containerdVersion ?? "",
        apiServer: answer?.apiServer.trim() ?? "",
        etcd: node.role === "worker" ? undefined : {
          installed: known?.etcdVersion ?? "",
          running: runningEtcdVersion(node, etcdMembers),
          hasSettings: hasEtcdSettings(plan, nodeName, answer),
        },
        inCluster: inCluster.get(nodeName),
      };
    }).filter(({ failure, kubelet, inCluster }) =>
      failure !== undefined || kubelet !== "" || inCluster !== undefined
    ),
  };
}

/** The nodes that the first API server with an answer lists. */
export function listedNodes({ answers }: QueryResults<"versions">): KubernetesNode[] {
  return answers.values().map(({ nodes }) => parseNodes(nodes)).find(({ length }) => length > 0) ??
    [];
}

function nodesInCluster(nodes: readonly KubernetesNode[]): Map<string, NodeInCluster> {
  return new Map(nodes.map(({ name, ready, version, isBeingUpgraded, bootId, rebootMark }) => [
    name,
    { isReady: ready === "True", kubelet: version, isBeingUpgraded, bootId, rebootMark },
  ]));
}

function runningEtcdVersion(
  node: NodeDefinition,
  members: readonly EtcdMember[] | undefined,
): string {
  return members?.find((member) => member.peerUrl === peerUrl(node))?.status?.version ?? "";
}

/** Whether the files of a master's etcd are the planned ones. */
export function hasEtcdSettings(
  plan: ClusterPlan,
  nodeName: string,
  answer: Pick<StateAnswer<"versions">, "etcdFiles"> | undefined,
): boolean {
  const files = getNodePlan(plan, nodeName).files.filter(({ step }) => step === "etcd");
  const lines = new Set(answer?.etcdFiles.split("\n"));
  return files.every(({ path, content }) => lines.has(`${sha256(content)}  ${path}`));
}

/** The versions in the definition. */
export function targetVersions(
  { kubernetesVersion, etcdVersion, containerdVersion }: ClusterDefinition,
): TargetVersions {
  return { kubernetes: kubernetesVersion, etcd: etcdVersion, containerd: containerdVersion };
}

/** The state that the cluster will have without these nodes and their etcd members. */
export function withoutNodes(state: UpgradeState, names: readonly string[]): UpgradeState {
  const leaves = ({ node }: NodeState): boolean => names.includes(node.nodeName);
  const urls = state.nodes.filter(leaves).map(({ node }) => peerUrl(node));
  return {
    ...state,
    nodes: state.nodes.filter((node) => !leaves(node)),
    etcdMembers: state.etcdMembers
      ?.filter(({ name, peerUrl }) => !names.includes(name) && !urls.includes(peerUrl)),
  };
}
