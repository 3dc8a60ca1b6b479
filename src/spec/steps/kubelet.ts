import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { joinDocuments, upgradeDocuments } from "../kubeadm_documents.ts";
import { kubeletFiles } from "../kubelet_settings.ts";
import { findNetworkProvider, hasNetwork } from "../network/network_providers.ts";
import { nodePaths } from "../node_paths.ts";
import { getRelease } from "../release_catalog.ts";
import type { FileSpec } from "../spec.ts";
import { toYaml } from "../yaml_documents.ts";
import { fileSpec, type NodePort, type NodeStep } from "./node_step.ts";

export const ownKubelet: NodeStep = {
  name: "kubelet",
  does: "Gives a new node the settings that only its own kubelet has.",
  appliesTo: (definition, node) => kubeletFiles(definition, node).length > 0,
  code: { seconds: 60, probe: "kubelet_is_prepared", action: "prepare_kubelet" },
  library: ["steps/kubelet"],
  files: kubeletFiles,
};

export const identity: NodeStep = {
  name: "identity",
  does: "Asks the masters for the certificates with which this machine joins by itself.",
  appliesTo: (_, { joinsItself }) => joinsItself ?? false,
  code: { seconds: 900, probe: "has_identity", action: "request_identity" },
  library: ["steps/identity"],
};

/** Where kubeadm, the kubelet and the pod network write on every node. */
export const kubernetesPaths: readonly string[] = [
  "/etc/kubernetes/",
  "/var/lib/kubelet/",
  "/etc/cni/net.d/",
  "/opt/cni/bin/",
];

export const join: NodeStep = {
  name: "join",
  does: "Waits until the cluster is initialized, then runs kubeadm join. The certificate for " +
    "joining is valid only for this node's name, and expires after two hours.",
  code: { seconds: 2400, probe: "node_has_joined", action: "join_cluster" },
  library: ["steps/join"],
  files: (definition, node) => joinAndUpgradeFiles("join", definition, node),
  otherPaths: kubernetesPaths,
  services: [{ name: "kubelet" }],
  ports: kubernetesPorts,
};

export const nodeCertificate: NodeStep = {
  name: "node-certificate",
  does: "Installs the certificate with which the kubelet identifies itself to the API servers, " +
    "if it is missing or expires soon.",
  code: { seconds: 60, probe: "node_certificate_is_valid", action: "install_node_certificate" },
  library: ["steps/node_certificate"],
};

export const fileModes: NodeStep = {
  name: "file-modes",
  does: "Makes the kubelet's unit and configuration readable only by root.",
  code: { seconds: 30, probe: "kubelet_files_are_private", action: "make_kubelet_files_private" },
  library: ["steps/file_modes"],
};

export const ready: NodeStep = {
  name: "ready",
  does:
    "Waits until the kubelet reports that the node can run pods, and until flannel has started.",
  appliesTo: hasNetwork,
  code: (definition, node) => ({
    seconds: 660,
    wait: waitsForFlannel(definition, node) ? "wait_for_node_and_flannel" : "wait_for_node",
  }),
  library: (definition, node) => [waitsForFlannel(definition, node) && "steps/flannel"],
};

/** Nobody waits for a machine that joins by itself, and clouds accept little user data. */
function waitsForFlannel(definition: ClusterDefinition, { joinsItself }: NodeDefinition): boolean {
  return !joinsItself && findNetworkProvider(definition)?.name === "flannel";
}

/** Makes the documents for `kubeadm join`, which this step writes, and for `kubeadm upgrade`. */
export function joinAndUpgradeFiles(
  step: string,
  definition: ClusterDefinition,
  node: NodeDefinition,
): FileSpec[] {
  const release = getRelease(definition);
  return [
    fileSpec(
      step,
      nodePaths.kubeadmJoin,
      () => toYaml(joinDocuments(definition, release, node)),
    ),
    fileSpec(
      "upgrade",
      nodePaths.kubeadmUpgrade,
      () => toYaml(upgradeDocuments(definition, release, node)),
    ),
  ];
}

/**
 * Lists the ports of every node that has joined: those of kubernetes.io/docs/reference/networking/ports-and-protocols,
 * the health checks on the loopback interface, and those of the pod network.
 */
export function kubernetesPorts(definition: ClusterDefinition): NodePort[] {
  const { ports = [], localPorts = [] } = findNetworkProvider(definition) ?? {};
  return [
    { port: "tcp/10248", process: "kubelet" },
    { port: "tcp/10249", process: "kube-proxy" },
    // Workers connect too, because metrics-server can run there.
    { port: "tcp/10250", process: "kubelet", isForNodes: true },
    { port: "tcp/10256", process: "kube-proxy" },
    ...ports.map((port) => ({ ...port, isForNodes: true })),
    ...localPorts,
  ];
}
