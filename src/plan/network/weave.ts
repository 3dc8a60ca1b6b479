import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { toYamlValue } from "../yaml_documents.ts";
import { environment, type NetworkProvider } from "./network_provider.ts";

const file = "weave-daemonset-k8s.yaml";

/**
 * Weave Net from its maintained fork, github.com/rajch/weave, because Weaveworks closed in 2024. The manifest is the
 * one for Kubernetes 1.11 and newer. Another project's Nix configuration pins the same checksum.
 */
export const weave: NetworkProvider = {
  name: "weave",
  url,
  releases: [{
    version: "2.9.0",
    url: url("2.9.0"),
    sha256: "28a24c8c45f64f09e40842b08680a438f7d18274d1ea9e52cb09d691690739a9",
    kubernetes: [],
    images: ["docker.io/rajchaudhuri/weave-kube:2.9.0", "docker.io/rajchaudhuri/weave-npc:2.9.0"],
  }],
  file,
  helm: undefined,
  registries: ["docker.io"],
  // Control traffic, then the two ways for pod traffic. The kernel handles the second one.
  ports: [
    { port: "tcp/6783", process: "weaver" },
    { port: "udp/6783", process: "weaver" },
    { port: "udp/6784", process: "" },
  ],
  kernelModules: ["vxlan"],
  cniFiles: ["10-weave.conflist"],
  // The nodes share the whole range dynamically.
  podsPerNode: undefined,
  namespace: "kube-system",
  workloads: ["daemonset/weave-net"],
  expectedText: ({ podNetworkCIDR }) => podNetworkCIDR,
  features: [],
  reservedValues: {
    IPALLOC_RANGE: "use podNetworkCIDR",
    WEAVE_MTU: "use podNetworkMTU",
    WEAVE_PASSWORD: "boot scripts are not kept secret",
  },
  customize: (definition) => ({
    manifest: file,
    patches: [{ patch: toYamlValue(rangePatch(definition)) }],
  }),
};

function url(version: string): string {
  return `https://github.com/rajch/weave/releases/download/v${version}/weave-daemonset-k8s-1.11.yaml`;
}

function rangePatch(definition: ClusterDefinition): unknown {
  const { podNetworkCIDR, podNetworkMTU: mtu } = definition;
  const env = environment(definition, {
    IPALLOC_RANGE: podNetworkCIDR,
    ...(mtu !== undefined && { WEAVE_MTU: `${mtu}` }),
  });
  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name: "weave-net", namespace: "kube-system" },
    spec: { template: { spec: { containers: [{ name: "weave", env }] } } },
  };
}
