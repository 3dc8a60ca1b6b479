import { helm } from "../../catalog/helm.ts";
import { podNetworks } from "../../catalog/pod_networks.ts";
import {
  allNodes,
  type ClusterDefinition,
  type JsonObject,
  type PodNetwork,
} from "../../definition/cluster_definition.ts";
import { mergeConfiguration } from "../merge_configuration.ts";
import { type NetworkProvider, vxlanOverhead } from "./network_provider.ts";

/**
 * Cilium from its Helm chart, because the project publishes no manifest. Helm renders the chart on the master, without
 * access to the cluster.
 */
export const cilium: NetworkProvider = {
  name: "cilium",
  ...podNetworks.cilium,
  file: "cilium.tgz",
  helm,
  registries: ["quay.io"],
  // VXLAN, and the health checks between nodes.
  ports: [{ port: "udp/8472", process: "" }, { port: "tcp/4240", process: "cilium-agent" }],
  kernelModules: ["vxlan"],
  cniFiles: ["05-cilium.conflist"],
  podsPerNode: 253,
  namespace: "kube-system",
  workloads: ["daemonset/cilium", "daemonset/cilium-envoy", "deployment/cilium-operator"],
  expectedText: () => "ipam: kubernetes",
  features: ["encryption", "replaceKubeProxy", "nestedValues"],
  reservedValues: {
    "ipam.mode": "nodes get their addresses from podNetworkCIDR",
    MTU: "use podNetworkMTU",
    kubeProxyReplacement: "use podNetwork.replaceKubeProxy",
    "encryption.enabled": "use podNetwork.encryption",
    "encryption.type": "use podNetwork.encryption",
    namespaceOverride: "hakube installs it into kube-system",
  },
  adapt,
  customize: (definition) => ({
    // Helm writes this file, because kustomize only accepts manifests.
    manifest: "cilium.yaml",
    patches: [],
    values: mergeConfiguration(hakubeValues(definition), definition.podNetwork?.values ?? {}),
  }),
};

function adapt({ encryption, values }: PodNetwork): Partial<NetworkProvider> {
  return {
    hasDirectRoutes: `${values?.["autoDirectNodeRoutes"]}` === "true",
    // Values can turn off the others.
    ...(values && { workloads: cilium.workloads.slice(0, 1) }),
    ...(encryption && {
      ports: [...cilium.ports, { port: "udp/51871", process: "" }],
      kernelModules: [...cilium.kernelModules, "wireguard"],
    }),
  };
}

function hakubeValues(definition: ClusterDefinition): JsonObject {
  const nodes = allNodes(definition).length;
  const { podNetworkMTU: mtu, podNetwork, masterLoadBalancerAddress: api } = definition;
  return {
    // Use the /24 that the controller manager assigns to each node from podNetworkCIDR. Cilium's default is 10.0.0.0/8,
    // which often includes the nodes' own addresses.
    ipam: { mode: "kubernetes" },
    k8s: { requireIPv4PodCIDR: true },
    // This MTU includes the headers of VXLAN.
    ...(mtu !== undefined && { MTU: mtu + vxlanOverhead }),
    routingMode: "tunnel",
    tunnelProtocol: "vxlan",
    kubeProxyReplacement: podNetwork?.replaceKubeProxy ?? false,
    ...(podNetwork?.replaceKubeProxy && {
      // The Service of the API does not work before Cilium does.
      k8sServiceHost: api.host,
      k8sServicePort: api.port,
      // Sockets of pods keep the address of a Service, by which lib/services/api_failover.sh finds them.
      socketLB: { hostNamespaceOnly: true },
    }),
    ...(podNetwork?.encryption && { encryption: { enabled: true, type: "wireguard" } }),
    // Two replicas must run on different nodes. With only one node, the second replica would stay pending.
    operator: { replicas: Math.min(nodes, 2) },
    // Otherwise Helm would generate new keys at each run and write them to a file.
    hubble: { enabled: false },
  };
}
