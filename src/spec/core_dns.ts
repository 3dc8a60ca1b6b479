import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { valueAt } from "../definition/json_path.ts";
import { toYaml } from "./yaml_documents.ts";

/** Whether kubeadm installs and upgrades CoreDNS. Otherwise the user brings a DNS server. */
export function usesCoreDNS({ kubeadm }: ClusterDefinition): boolean {
  return valueAt(kubeadm.clusterConfiguration, ["dns", "disabled"]) !== true;
}

/**
 * A patch for kubeadm's CoreDNS Deployment in clusters with several nodes.
 *
 * kubeadm creates the Deployment before most nodes are ready. Both pods would be scheduled to the first one, and pods
 * never move later. With `minDomains`, the second pod waits for a second node (Kubernetes, "Pod Topology Spread
 * Constraints").
 *
 * The pods prefer workers, so that the loss of a master does not affect DNS. Kubernetes takes most of a minute to
 * notice a lost node, and until then every other lookup goes to the pod on that node.
 *
 * By default, Kubernetes asks every 10 seconds whether a pod is ready. The first answer is always no, because CoreDNS
 * needs a moment to start. As by default, a pod stops being ready after 30 seconds without an answer.
 * @returns undefined for a cluster with one node, or with another DNS server
 */
export function coreDNSPatch(definition: ClusterDefinition): string | undefined {
  const { masters, workers } = definition;
  if (masters.length + workers.length < 2 || !usesCoreDNS(definition)) return undefined;
  const podSpec = {
    containers: [{ name: "coredns", readinessProbe: { periodSeconds: 2, failureThreshold: 15 } }],
    topologySpreadConstraints: [spreadOverNodes],
    affinity: {
      nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [preferWorkers] },
    },
  };
  return toYaml([{ spec: { template: { spec: podSpec } } }]);
}

const spreadOverNodes = {
  maxSkew: 1,
  minDomains: 2,
  topologyKey: "kubernetes.io/hostname",
  whenUnsatisfiable: "DoNotSchedule",
  labelSelector: { matchLabels: { "k8s-app": "kube-dns" } },
  // Count only pods of the same revision, so that old pods do not block a rollout.
  matchLabelKeys: ["pod-template-hash"],
};

const preferWorkers = {
  weight: 50,
  preference: {
    matchExpressions: [{ key: "node-role.kubernetes.io/control-plane", operator: "DoesNotExist" }],
  },
};
