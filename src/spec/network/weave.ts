import { podNetworks } from "../../catalog/pod_networks.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { toYamlValue } from "../yaml_documents.ts";
import { environment, type NetworkProvider } from "./network_provider.ts";

const file = "weave-daemonset-k8s.yaml";

/** Weave Net from its maintained fork, github.com/rajch/weave, because Weaveworks closed in 2024. */
export const weave: NetworkProvider = {
  name: "weave",
  ...podNetworks.weave,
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
