import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { toYamlValue } from "../yaml_documents.ts";
import { environment, type NetworkProvider, type NetworkRelease } from "./network_provider.ts";

const file = "calico.yaml";

/**
 * Calico from its manifest, with VXLAN and without BGP. The manifest's default, IP in IP, does not work in clouds that
 * only forward TCP, UDP and ICMP. VXLAN is UDP and works wherever flannel does.
 *
 * The supported Kubernetes releases are from docs.tigera.io, "System requirements". Several other projects that
 * download the same files pin the same checksums.
 */
export const calico: NetworkProvider = {
  name: "calico",
  url,
  releases: [
    release({
      version: "3.33.0",
      sha256: "2de8f47595fb9c41b3f47d7b767a1f8e72ecf84057af834738ff12689a234da5",
      kubernetes: ["1.35", "1.36", "1.37"],
      images: ["calico", "node", "third-party-cni-plugins"],
    }),
    release({
      version: "3.32.2",
      sha256: "a8c828a06a87c629a282ebbc424895b77f3a030251993e41ea400a743675bb02",
      kubernetes: ["1.34", "1.35", "1.36"],
      images: ["cni", "kube-controllers", "node"],
    }),
  ],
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
  customize: (definition) => ({
    manifest: file,
    patches: [
      { patch: toYamlValue(settingsPatch(definition)) },
      { patch: toYamlValue(nodePatch(definition)) },
    ],
  }),
};

function url(version: string): string {
  return `https://raw.githubusercontent.com/projectcalico/calico/v${version}/manifests/${file}`;
}

/** @param release images without registry and tag, because all have the release's tag */
function release(release: Omit<NetworkRelease, "url">): NetworkRelease {
  return {
    ...release,
    url: url(release.version),
    images: release.images.map((name) => `quay.io/calico/${name}:v${release.version}`),
  };
}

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
