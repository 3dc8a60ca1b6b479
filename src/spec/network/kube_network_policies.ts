import { networkPoliciesImage } from "../../catalog/pod_networks.ts";
import type { ClusterDefinition, JsonObject } from "../../definition/cluster_definition.ts";
import { compareVersions } from "../../definition/version.ts";

/**
 * github.com/kubernetes-sigs/kube-network-policies enforces NetworkPolicies, as flannel recommends. It has its own pods,
 * so that flannel's account gets no more rights, and a fault in it does not stop the network.
 */

const name = "kube-network-policies";

const namespace = "kube-flannel";

export const workload = `daemonset/${name}`;

const [, repository = "", defaultVersion = ""] = /^(.*?):v([^@]+)/.exec(networkPoliciesImage) ?? [];

/** A cluster keeps its version until flannel is upgraded, because only then do both get new pods. */
export function policiesVersion({ podNetwork, keptVersions = {} }: ClusterDefinition): string {
  const isUpgrade = compareVersions(podNetwork?.version ?? "0", keptVersions["flannel"] ?? "0") > 0;
  return isUpgrade ? defaultVersion : keptVersions[name] ?? defaultVersion;
}

/** The image of {@link policiesVersion}. */
export function image(definition: ClusterDefinition): string {
  const version = policiesVersion(definition);
  return version === defaultVersion ? networkPoliciesImage : `${repository}:v${version}`;
}

/** Through NRI, it learns the address of a pod before the pod starts. */
const nodeDirectories = { nri: "/var/run/nri", netns: "/var/run/netns" };

const pod = (image: string): JsonObject => ({
  hostNetwork: true,
  priorityClassName: "system-node-critical",
  serviceAccountName: name,
  tolerations: [{ operator: "Exists" }],
  containers: [{
    name,
    image,
    command: ["/bin/netpol"],
    // By default, everyone in the nodes' network could read its metrics.
    args: ["--hostname-override=$(NODE_NAME)", "--metrics-bind-address=127.0.0.1:9080"],
    env: [{ name: "NODE_NAME", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
    resources: { requests: { cpu: "100m", memory: "50Mi" } },
    securityContext: { privileged: true },
    volumeMounts: Object.entries(nodeDirectories)
      .map(([name, mountPath]) => ({ name, mountPath, mountPropagation: "HostToContainer" })),
  }],
  volumes: Object.entries(nodeDirectories)
    .map(([name, path]) => ({ name, hostPath: { path, type: "DirectoryOrCreate" } })),
});

const rbac = "rbac.authorization.k8s.io";

const role = `hakube:${name}`;

/** The objects that hakube adds to those of flannel. */
export const objects = (definition: ClusterDefinition): readonly JsonObject[] => [
  { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace } },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name: role },
    rules: [
      { apiGroups: [""], resources: ["pods", "namespaces"], verbs: ["list", "watch"] },
      {
        apiGroups: ["networking.k8s.io"],
        resources: ["networkpolicies"],
        verbs: ["list", "watch"],
      },
    ],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: role },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: role },
    subjects: [{ kind: "ServiceAccount", name, namespace }],
  },
  {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name, namespace },
    spec: {
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec: pod(image(definition)) },
    },
  },
];
