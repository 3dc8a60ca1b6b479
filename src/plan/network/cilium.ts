import { allNodes, type ClusterDefinition } from "../../definition/cluster_definition.ts";
import { helm } from "../helm.ts";
import { toYaml } from "../yaml_documents.ts";
import { kustomization, type NetworkProvider, vxlanOverhead } from "./network_provider.ts";

/**
 * Cilium from its Helm chart, because the project publishes no manifest. Helm renders the chart on the master, without
 * access to the cluster.
 *
 * The supported Kubernetes releases are from Cilium 1.20, "Kubernetes Compatibility". Several other projects that
 * download the same file pin the same checksum for the chart.
 */
export const cilium: NetworkProvider = {
  name: "cilium",
  releases: [{
    version: "1.20.2",
    url: "https://helm.cilium.io/cilium-1.20.2.tgz",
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
  files: (definition) => ({
    "values.yaml": values(definition),
    // Helm writes cilium.yaml, because kustomize only accepts manifests.
    "kustomization.yaml": kustomization("cilium.yaml", []),
  }),
};

function values(definition: ClusterDefinition): string {
  const nodes = allNodes(definition).length;
  const { podNetworkMTU: mtu } = definition;
  return toYaml([{
    // Use the /24 that the controller manager assigns to each node from podNetworkCIDR. Cilium's default is 10.0.0.0/8,
    // which often includes the nodes' own addresses.
    ipam: { mode: "kubernetes" },
    k8s: { requireIPv4PodCIDR: true },
    // This MTU includes the headers of VXLAN.
    ...(mtu !== undefined && { MTU: mtu + vxlanOverhead }),
    routingMode: "tunnel",
    tunnelProtocol: "vxlan",
    // Keep kubeadm's kube-proxy.
    kubeProxyReplacement: false,
    // Two replicas must run on different nodes. With only one node, the second replica would stay pending.
    operator: { replicas: Math.min(nodes, 2) },
    // Otherwise Helm would generate new keys at each run and write them to a file.
    hubble: { enabled: false },
  }]);
}
