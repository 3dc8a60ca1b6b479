import { allNodes } from "../../../src/definition/cluster_definition.ts";
import type {
  InstalledVersions,
  NodeVersions,
  TargetVersions,
} from "../../../src/operations/upgrade/installed_versions.ts";
import { resolvedDefinition } from "./resolved_definition.ts";

/** The versions on a node. Defaults are those of {@link oldVersions}. */
export interface OtherVersions {
  /** Version of kubeadm, API server and kubelet. */
  readonly kubernetes?: string;
  readonly etcd?: string;
  readonly containerd?: string;
  readonly changes?: Partial<NodeVersions>;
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
 * Three masters and two workers, all with the old versions.
 * @param others other versions, by node name
 */
export function versionsOf(
  others: Readonly<Record<string, OtherVersions>> = {},
): InstalledVersions {
  const definition = resolvedDefinition();
  return {
    unfinishedApply: "",
    nodes: allNodes(definition).map((node): NodeVersions => {
      const { kubernetes, etcd, containerd, changes } = {
        ...oldVersions,
        changes: {},
        ...others[node.nodeName],
      };
      return {
        node,
        kubeadm: kubernetes,
        kubelet: kubernetes,
        containerd,
        apiServer: node.role === "master" ? kubernetes : "",
        etcd: node.role === "master"
          ? { installed: etcd, running: etcd, hasSettings: true }
          : undefined,
        inCluster: { version: kubernetes, isBeingUpgraded: false },
        ...changes,
      };
    }),
  };
}
