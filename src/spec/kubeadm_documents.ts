import { wholeSeconds } from "../formats/duration.ts";
import type { Release } from "../catalog/kubernetes.ts";
import type {
  ClusterDefinition,
  JsonObject,
  NodeDefinition,
  Taint,
} from "../definition/cluster_definition.ts";
import { type KubeadmDocument, kubeProxyPhase } from "../definition/checks/check_kubeadm.ts";
import { apiServerPort } from "../definition/endpoint.ts";
import { isObject } from "../json.ts";
import { clusterConfiguration, tlsCiphers } from "./cluster_configuration.ts";
import { knownSettings } from "./known_settings.ts";
import { defaultEviction, defaultShutdown } from "./kubelet_settings.ts";
import { mergeConfiguration } from "./merge_configuration.ts";
import { criSocket, nodePaths } from "./node_paths.ts";
import { bundleDirectory } from "./spec.ts";
import { firstTaints, type Registration } from "./taints.ts";

/**
 * The documents for `kubeadm init` on a master, with the definition's `kubeadm.*` merged in. They contain no secret.
 * @returns InitConfiguration, ClusterConfiguration, KubeletConfiguration, KubeProxyConfiguration
 */
export function initDocuments(
  definition: ClusterDefinition,
  release: Release,
  node: NodeDefinition,
): JsonObject[] {
  const merge = (own: JsonObject, name: KubeadmDocument): JsonObject =>
    mergeConfiguration(own, knownSettings(definition, name));
  const initConfiguration: JsonObject = {
    apiVersion: `kubeadm.k8s.io/${release.kubeadmApi}`,
    kind: "InitConfiguration",
    // kubeadm always creates a token for joining. Nodes do not need it, so it expires at once.
    bootstrapTokens: [{ ttl: "1s" }],
    localAPIEndpoint: localAPIEndpoint(node),
    nodeRegistration: nodeRegistration(definition, node, "initConfiguration"),
    ...selinuxPatches(node),
  };
  return [
    merge(initConfiguration, "initConfiguration"),
    merge(clusterConfiguration(definition, release), "clusterConfiguration"),
    kubeletDocument(definition),
    merge(kubeProxyConfiguration, "kubeProxyConfiguration"),
  ];
}

/** The KubeletConfiguration that all nodes share. */
export function kubeletDocument(definition: ClusterDefinition): JsonObject {
  return mergeConfiguration(
    { ...kubeletConfiguration, ...defaultShutdown(definition), ...defaultEviction(definition) },
    knownSettings(definition, "kubeletConfiguration"),
  );
}

/**
 * The document for `kubeadm join` on a master or worker, with the definition's `kubeadm.joinConfiguration` merged in.
 * kubeadm reads the settings that all nodes share, such as the kubelet's, from the cluster.
 * @returns JoinConfiguration
 */
export function joinDocuments(
  definition: ClusterDefinition,
  release: Release,
  node: NodeDefinition,
): JsonObject[] {
  const joinConfiguration: JsonObject = {
    apiVersion: `kubeadm.k8s.io/${release.kubeadmApi}`,
    kind: "JoinConfiguration",
    // The CA and the node's certificate are in a file in the bundle, so that this document contains no secret.
    discovery: { file: { kubeConfigPath: discoveryKubeconfigPath } },
    nodeRegistration: nodeRegistration(definition, node, "joinConfiguration"),
    ...(node.role === "master"
      ? { controlPlane: { localAPIEndpoint: localAPIEndpoint(node) } }
      : {}),
    ...selinuxPatches(node),
  };
  return [mergeConfiguration(joinConfiguration, knownSettings(definition, "joinConfiguration"))];
}

/**
 * The document for `kubeadm upgrade apply` and `kubeadm upgrade node`. kubeadm reads most settings from the cluster, but
 * not the list of checks to ignore, patches and timeouts.
 * @returns UpgradeConfiguration
 */
export function upgradeDocuments(
  definition: ClusterDefinition,
  release: Release,
  node: NodeDefinition,
): JsonObject[] {
  const { ignorePreflightErrors } = definition.kubeadm;
  const initConfiguration = knownSettings(definition, "initConfiguration");
  const { patches, timeouts } = mergeConfiguration(selinuxPatches(node), initConfiguration);
  const common = {
    // A master renews its certificates before its one stop. Only this kubeadm cannot skip the phase that would do it again.
    ...(definition.kubernetesVersion.startsWith("1.31.") ? { certificateRenewal: false } : {}),
    ...(ignorePreflightErrors.length > 0 ? { ignorePreflightErrors } : {}),
    ...(patches === undefined ? {} : { patches }),
  };
  return [{
    apiVersion: `kubeadm.k8s.io/${release.kubeadmApi}`,
    kind: "UpgradeConfiguration",
    // Without a version kubeadm would look one up on the internet.
    apply: { kubernetesVersion: `v${definition.kubernetesVersion}`, ...common },
    node: common,
    ...(timeouts === undefined ? {} : { timeouts }),
  }];
}

/** How long each new program of the control plane may take to start. Five minutes are kubeadm's default. */
export function upgradeStartSeconds({ kubeadm }: ClusterDefinition): number {
  const { timeouts } = kubeadm.initConfiguration;
  const limit = isObject(timeouts) ? timeouts["upgradeManifests"] : undefined;
  return typeof limit === "string" ? wholeSeconds(limit) : 300;
}

/** Whether kubeadm installs kube-proxy. Some pod networks replace it. */
export function usesKubeProxy({ kubeadm, podNetwork }: ClusterDefinition): boolean {
  if (podNetwork?.replaceKubeProxy) return false;
  const { skipPhases } = kubeadm.initConfiguration;
  const { proxy } = kubeadm.clusterConfiguration;
  const isSkipped = Array.isArray(skipPhases) && skipPhases.includes(kubeProxyPhase);
  return !isSkipped && !(isObject(proxy) && proxy["disabled"] === true);
}

/** The directory with the patches that kubeadm applies on this node, if there is one. */
export function patchDirectory(
  { kubeadm }: ClusterDefinition,
  node: NodeDefinition,
): string | undefined {
  const { patches } = mergeConfiguration(selinuxPatches(node), kubeadm.initConfiguration);
  const directory = isObject(patches) ? patches["directory"] : undefined;
  return typeof directory === "string" ? directory : undefined;
}

/** Tells kubeadm where a master has the files of `staticPodPatches()`. */
function selinuxPatches({ role, packageManager }: NodeDefinition): JsonObject {
  return role === "master" && packageManager === "dnf"
    ? { patches: { directory: nodePaths.kubeadmPatches } }
    : {};
}

/** Path of the discovery kubeconfig for `kubeadm join` on the node. */
export const discoveryKubeconfigPath = `${bundleDirectory}/secrets/discovery.conf`;

function localAPIEndpoint(node: NodeDefinition): JsonObject {
  return { advertiseAddress: node.privateIP, bindPort: apiServerPort };
}

function nodeRegistration(
  definition: ClusterDefinition,
  node: NodeDefinition,
  document: Registration,
): JsonObject {
  const { ignorePreflightErrors } = definition.kubeadm;
  return {
    name: node.nodeName,
    criSocket,
    kubeletExtraArgs: [
      // Otherwise a changed hostname would be another node, which the cluster refuses.
      { name: "hostname-override", value: node.nodeName },
      // By default the kubelet uses the address of the default route.
      { name: "node-ip", value: node.privateIPs.join(",") },
      ...(definition.hooks.cloudProvider === undefined
        ? []
        : [{ name: "cloud-provider", value: definition.hooks.cloudProvider }]),
    ],
    // Always set, because without a list kubeadm taints control plane nodes.
    taints: firstTaints(definition, node, document).map(taintDocument),
    ...(ignorePreflightErrors.length > 0 ? { ignorePreflightErrors } : {}),
  };
}

function taintDocument({ key, value, effect }: Taint): JsonObject {
  return value === "" ? { key, effect } : { key, value, effect };
}

/** Includes values that are also kubeadm's defaults, so that the boot script shows them. */
const kubeletConfiguration: JsonObject = {
  apiVersion: "kubelet.config.k8s.io/v1beta1",
  kind: "KubeletConfiguration",
  cgroupDriver: "systemd",
  authentication: { anonymous: { enabled: false }, webhook: { enabled: true } },
  authorization: { mode: "Webhook" },
  readOnlyPort: 0,
  rotateCertificates: true,
  seccompDefault: true,
  tlsCipherSuites: tlsCiphers,
  // The kubelet fails instead of changing kernel settings. The host step sets them.
  protectKernelDefaults: true,
  // One pod cannot use up the process IDs of its node.
  podPidsLimit: 4096,
};

const kubeProxyConfiguration: JsonObject = {
  apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
  kind: "KubeProxyConfiguration",
  metricsBindAddress: "127.0.0.1:10249",
};
