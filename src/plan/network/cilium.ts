import {
  allNodes,
  type ClusterDefinition,
  type JsonObject,
  type PodNetwork,
} from "../../definition/cluster_definition.ts";
import { helm } from "../helm.ts";
import { mergeConfiguration } from "../merge_configuration.ts";
import { type NetworkProvider, vxlanOverhead } from "./network_provider.ts";

/**
 * Cilium from its Helm chart, because the project publishes no manifest. Helm renders the chart on the master, without
 * access to the cluster.
 *
 * The supported Kubernetes releases are from Cilium 1.20, "Kubernetes Compatibility". Several other projects that
 * download the same file pin the same checksum for the chart.
 */
export const cilium: NetworkProvider = {
  name: "cilium",
  url,
  releases: [{
    version: "1.20.2",
    url: url("1.20.2"),
    sha256: "b2afd87b7f75f875f92a14559f14f59b7babbb479d968e3fd625a20bf30ec20e",
    kubernetes: ["1.33", "1.34", "1.35", "1.36"],
    // The released chart pins these digests, which are also in the release notes.
    images: [
      "quay.io/cilium/cilium:v1.20.2@sha256:2939231d0d3e3ebddcd80fffa168b7ddcc78fdf0dc864d1c8c126ff523c54f01",
      "quay.io/cilium/cilium-envoy:v1.37.6-1789133542-cbec91f666af0bf742da986d43832932dbb26b82@sha256:af7382699576b9e65e9184efa52eeca0b58aea70ad6e511bf260c91d9f740463",
      "quay.io/cilium/operator-generic:v1.20.2@sha256:64d8798350e8569b8e7622563fed6e44dce2625f311e4651b774816516c744fc",
    ],
  }],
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
    values: mergeConfiguration(ownValues(definition), definition.podNetwork?.values ?? {}),
  }),
};

function url(version: string): string {
  return `https://helm.cilium.io/cilium-${version}.tgz`;
}

function adapt({ encryption, values }: PodNetwork): Partial<NetworkProvider> {
  return {
    // Values can turn off the others.
    ...(values && { workloads: cilium.workloads.slice(0, 1) }),
    ...(encryption && {
      ports: [...cilium.ports, { port: "udp/51871", process: "" }],
      kernelModules: [...cilium.kernelModules, "wireguard"],
    }),
  };
}

function ownValues(definition: ClusterDefinition): JsonObject {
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
