import { allNodes } from "../../src/definition/cluster_definition.ts";
import type {
  NodeState,
  TargetVersions,
  UpgradeState,
} from "../../src/cluster/state/upgrade_state.ts";
import { guardedMembers } from "./guard_table.ts";
import { resolvedDefinition } from "./resolved_definition.ts";

/** The versions on a node. Defaults are those of {@link oldVersions}. */
export interface NodeVersions {
  /** Version of kubeadm, API server and kubelet. */
  readonly kubernetes?: string;
  readonly etcd?: string;
  readonly containerd?: string;
  readonly changes?: Partial<NodeState>;
}

/** The versions before and after an upgrade. */
export const oldVersions: TargetVersions = {
  kubernetes: "1.36.3",
  etcd: "3.6.16",
  containerd: "2.3.7",
};
/** The versions after an upgrade. */
export const newVersions: TargetVersions = {
  kubernetes: "1.37.2",
  etcd: "3.7.3",
  containerd: "2.3.7",
};

/**
 * Three masters and two workers, all healthy and with the old versions.
 * @param others other versions, by node name
 * @param quorum etcd members for `guardedMembers`
 */
export function upgradeStateOf(
  others: Readonly<Record<string, NodeVersions>> = {},
  quorum = "+++",
): UpgradeState {
  const definition = resolvedDefinition();
  const members = guardedMembers(quorum).map((member, index) => ({
    ...member,
    peerUrl: `https://${definition.masters[index]?.privateIP}:2380`,
  }));
  return {
    etcdMembers: members,
    unfinishedApply: "",
    otherNodes: [],
    nodes: allNodes(definition).map((node): NodeState => {
      const { kubernetes, etcd, containerd, changes } = {
        ...oldVersions,
        changes: {},
        ...others[node.nodeName],
      };
      return {
        node,
        failure: undefined,
        hasExpiredCertificates: false,
        kubeadm: kubernetes,
        kubelet: kubernetes,
        containerd,
        apiServer: node.role === "master" ? kubernetes : "",
        etcd: node.role === "master"
          ? { installed: etcd, running: etcd, hasSettings: true }
          : undefined,
        inCluster: {
          isReady: true,
          kubelet: kubernetes,
          isBeingUpgraded: false,
          bootId: `b00-${node.nodeName}`,
        },
        ...changes,
      };
    }),
  };
}
