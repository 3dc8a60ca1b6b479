import { configuredFlags } from "../../cluster/compare/control_plane_settings.ts";
import { storedDocuments } from "../../cluster/compare/correct_record.ts";
import type { KubernetesNode } from "../../cluster/facts/cluster_state.ts";
import { controlPlanePrograms } from "../../cluster/facts/control_plane_flags.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { formatEndpoint } from "../../definition/endpoint.ts";
import { valueAt } from "../../definition/json_path.ts";
import { coreDNSPatch } from "../../spec/core_dns.ts";
import { usesKubeProxy } from "../../spec/kubeadm_documents.ts";
import { apiServerSettings } from "../../spec/merged_settings.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { linesIf } from "../../text.ts";
import type { KubeadmCluster, Review } from "./review.ts";

/** Reviews what does not belong to a single node. */
export function reviewCluster(cluster: KubeadmCluster): Review {
  const { spec, nodes } = cluster;
  return {
    problems: nodes.length === 0 ? [] : [...nodeProblems(cluster), ...dnsProblems(cluster)],
    notes: [...storedSettingNotes(cluster), ...addonNotes(spec), ...fileNotes(spec)],
  };
}

/** API servers will accept a kubelet only if hakube has issued its certificate, for the address that it reports. */
function nodeProblems({ spec, nodes }: KubeadmCluster): string[] {
  const defined = allNodes(spec.definition);
  const byName = new Map(nodes.map((node) => [node.name, node]));
  const unknown = new Set(byName.keys()).difference(new Set(namesOf(defined)));
  return [
    ...defined.flatMap(({ nodeName, privateIP }) => {
      const node = byName.get(nodeName);
      if (node === undefined) return [`${nodeName} is in the definition, but not in the cluster`];
      return linesIf([node.ready !== "True", `${nodeName} is not Ready`], [
        node.address !== privateIP,
        `${nodeName}: its kubelet reports ${node.address || "no address"}, but its privateIP is ` +
        `${privateIP}; correct privateIP, or the kubelet's flag --node-ip`,
      ]);
    }),
    ...[...unknown].map((name) =>
      `${name} is in the cluster, but not in the definition; add it, then run: hakube render DEFINITION`
    ),
  ];
}

/** The scripts wait until CoreDNS runs on two nodes. */
function dnsProblems({ spec: { definition }, nodes, machines }: KubeadmCluster): string[] {
  if (coreDNSPatch(definition) === undefined) return [];
  const replicas = definition.masters.map(({ nodeName }) => machines.get(nodeName)?.dnsReplicas);
  return linesIf([
    replicas.some((count) => count === "0" || count === "1"),
    "CoreDNS needs two pods: kubectl --namespace=kube-system scale deployment coredns --replicas=2",
  ], [
    nodes.filter(acceptsDns).length < 2,
    "CoreDNS needs two nodes that are not cordoned, and that have no taint of your own",
  ]);
}

function acceptsDns({ isCordoned, taints }: KubernetesNode): boolean {
  // Kubernetes' own taints come with a problem that has its own line.
  const harmless =
    /^(?:node-role\.kubernetes\.io\/control-plane|CriticalAddonsOnly)\b|^node\.kubernetes\.io\/|:PreferNoSchedule$/;
  return !isCordoned && taints.every((taint) => harmless.test(taint));
}

/** Fields of kubeadm's ConfigMaps that hakube sets itself. They are not among the settings that it compares. */
function storedSettingNotes({ spec: { definition }, settings }: KubeadmCluster): string[] {
  const { cluster, kubeProxy } = storedDocuments(settings);
  if (cluster === undefined) return [];
  const { masterLoadBalancerAddress, podNetworkCIDR } = definition;
  const algorithm = `${valueAt(cluster, ["encryptionAlgorithm"]) ?? "RSA-2048"}`;
  const proxyRange = valueAt(kubeProxy, ["clusterCIDR"]) ?? podNetworkCIDR;
  const etcdNames = ["serverCertSANs", "peerCertSANs"]
    .flatMap((key) => valueAt(cluster, ["etcd", "local", key]) ?? []);
  return linesIf([
    !valueAt(cluster, ["controlPlaneEndpoint"]),
    `controlPlaneEndpoint: no value → ${formatEndpoint(masterLoadBalancerAddress)}`,
  ], [
    proxyRange !== podNetworkCIDR,
    `kube-proxy's clusterCIDR: ${proxyRange || "no value"} → ${podNetworkCIDR}`,
  ], [
    !["RSA-2048", "ECDSA-P256"].includes(algorithm),
    `encryptionAlgorithm, for new keys: ${algorithm} → ECDSA-P256`,
  ], [
    etcdNames.length > 0,
    `etcd's certificates lose the names ${[...new Set(etcdNames)].join(", ")}.`,
  ]);
}

function addonNotes({ definition }: ClusterSpec): string[] {
  const { reference, source } = definition.hooks.networkProvider;
  return linesIf([
    reference === "none",
    "hakube does not manage this pod network. It keeps running, and you update it yourself.",
  ], [
    source === "file",
    `Your script ${reference} runs once, although the cluster already has a pod network.`,
  ], [
    coreDNSPatch(definition) !== undefined,
    "CoreDNS restarts with a rule that spreads its pods over the nodes, and with a faster readiness probe.",
  ], [
    usesKubeProxy(definition),
    "kubeadm writes the DaemonSet kube-proxy again, without your own edits.",
  ]);
}

/** Files of the user that the control plane reads, such as the CA of an identity provider. */
function fileNotes(spec: ClusterSpec): string[] {
  const { definition } = spec;
  const own = definition.kubeadm.clusterConfiguration;
  const paths = controlPlanePrograms.flatMap((program) => {
    const volumes = valueAt(own, [program, "extraVolumes"]);
    return [
      ...(Array.isArray(volumes) ? volumes : []).map((one) => `${valueAt(one, ["hostPath"])}`),
      // kubeadm mounts this directory itself.
      ...configuredFlags(own)[program].map(({ value }) => value)
        .filter((value) => value.startsWith("/etc/kubernetes/pki/")),
    ];
  });
  return linesIf([
    paths.length > 0,
    `These stay on the masters, but hakube does not copy them to a new one: ${
      [...new Set(paths)].join(", ")
    }`,
  ], [
    apiServerSettings(definition).encryption === "own",
    "Secrets stay encrypted with your own keys. The assets do not have them, so back them up with your snapshots.",
  ]);
}
