import { podNetworks } from "../../catalog/pod_networks.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { toYamlValue } from "../yaml_documents.ts";
import { environment, type NetworkProvider } from "./network_provider.ts";

const file = "calico.yaml";

/**
 * Calico from its manifest, with VXLAN and without BGP. The manifest's default, IP in IP, does not work in clouds that
 * only forward TCP, UDP and ICMP. VXLAN is UDP and works wherever flannel does.
 */
export const calico: NetworkProvider = {
  name: "calico",
  ...podNetworks.calico,
  file,
  helm: undefined,
  registries: ["quay.io"],
  ports: [{ port: "udp/4789", process: "" }],
  kernelModules: ["vxlan"],
  cniFiles: ["10-calico.conflist", "calico-kubeconfig"],
  // A node gets as many blocks of 64 addresses as it needs.
  podsPerNode: undefined,
  namespace: "kube-system",
  workloads: ["daemonset/calico-node", "deployment/calico-kube-controllers"],
  expectedText: ({ podNetworkCIDR }) => podNetworkCIDR,
  features: [],
  reservedValues: { CALICO_IPV4POOL_CIDR: "use podNetworkCIDR" },
  adapt: ({ values: { CALICO_IPV4POOL_VXLAN: tunnel = "Always" } = {} }) => ({
    hasDirectRoutes: `${tunnel}`.toLowerCase() !== "always",
  }),
  customize: (definition) => ({
    manifest: file,
    patches: [
      { patch: toYamlValue(settingsPatch(definition)) },
      { patch: toYamlValue(nodePatch(definition)) },
    ],
  }),
};

/** Turns BGP off, and sets the MTU. */
function settingsPatch({ podNetworkMTU: mtu }: ClusterDefinition): unknown {
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "calico-config", namespace: "kube-system" },
    data: { calico_backend: "vxlan", ...(mtu !== undefined && { veth_mtu: `${mtu}` }) },
  };
}

/** Sets environment variables of calico/node (Calico, "Customize the manifests"). */
function nodePatch(definition: ClusterDefinition): unknown {
  const env = {
    CALICO_IPV4POOL_CIDR: definition.podNetworkCIDR,
    CALICO_IPV4POOL_IPIP: "Never",
    CALICO_IPV4POOL_VXLAN: "Always",
    // Use privateIP, which is the kubelet's `node-ip`. By default calico uses the first interface.
    IP_AUTODETECTION_METHOD: "kubernetes-internal-ip",
  };
  const container = {
    name: "calico-node",
    env: environment(definition, env),
    livenessProbe: felixProbe("/liveness"),
    readinessProbe: felixProbe("/readiness"),
  };
  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name: "calico-node", namespace: "kube-system" },
    spec: { template: { spec: { containers: [container] } } },
  };
}

/**
 * The manifest's probes also check BIRD, which does not run without BGP. These probes only check Felix, and do not
 * depend on the name of the program in a release.
 */
function felixProbe(path: string): unknown {
  return { exec: null, httpGet: { host: "localhost", path, port: 9099 } };
}
