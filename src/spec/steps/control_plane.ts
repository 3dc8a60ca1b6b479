import { expandAddress } from "../../definition/address.ts";
import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { apiServerPort } from "../../definition/endpoint.ts";
import { apiServerFiles } from "../api_server_files.ts";
import { apiServerNames, certificateNames } from "../cluster_configuration.ts";
import { coreDNSPatch, usesCoreDNS } from "../core_dns.ts";
import { clientUrl, initialCluster } from "../etcd_environment.ts";
import { initDocuments, usesKubeProxy } from "../kubeadm_documents.ts";
import { nodePaths } from "../node_paths.ts";
import { auditPolicy, staticPodPatches } from "../node_settings.ts";
import { etcdDownload } from "../package_sources.ts";
import { getRelease } from "../release_catalog.ts";
import { curlOptions } from "../site/mirror_access.ts";
import type { FileSpec } from "../spec.ts";
import { group, type ValueGroup, yesOrNo } from "../value_group.ts";
import { toYaml } from "../yaml_documents.ts";
import { joinAndUpgradeFiles, kubernetesPaths, kubernetesPorts } from "./kubelet.ts";
import { fileSpec, type NodeStep } from "./node_step.ts";

export const controlPlane: NodeStep = {
  name: "control-plane",
  does: "Runs kubeadm init on all masters of a new cluster at the same time. Later masters run " +
    "kubeadm join. If an earlier attempt was interrupted, its remains are removed first.",
  decides:
    "The first master that finishes kubeadm init also stores the settings of the cluster and " +
    "installs CoreDNS and kube-proxy, under a lock in etcd. A key in etcd, written last, shows " +
    "that the cluster is initialized.",
  code: {
    seconds: 2400,
    probe: "control_plane_is_running",
    action: "start_control_plane",
    report: "report_control_plane",
  },
  library: [
    "shared/kubeadm_certificates shared/cluster_configuration",
    "steps/control_plane steps/control_plane_join repair/kubeadm",
  ],
  files: controlPlaneFiles,
  values: masterValues,
  sharedValues: controlPlaneValues,
  otherPaths: ({ audit }) => [...kubernetesPaths, audit && `${nodePaths.auditLogs}/`],
  services: [{ name: "kubelet" }],
  ports: (definition) => [
    { port: `tcp/${apiServerPort}`, process: "kube-apiserver" },
    { port: "tcp/10257", process: "kube-controller" },
    { port: "tcp/10259", process: "kube-scheduler" },
    ...kubernetesPorts(definition),
  ],
};

export const apiCertificate: NodeStep = {
  name: "api-certificate",
  does: "Renews the API server's certificate if the cluster definition has a name or address " +
    "that the certificate lacks.",
  code: { seconds: 900, probe: "api_certificate_has_all_names", action: "renew_api_certificate" },
  library: ["steps/api_certificate repair/api_certificate"],
};

export const administrator: NodeStep = {
  name: "administrator",
  does: "Makes `sudo kubectl` work. Removes super-admin.conf, which kubeadm init leaves, and " +
    "which bypasses RBAC.",
  code: { seconds: 60, probe: "root_is_administrator", action: "make_root_administrator" },
  library: ["steps/administrator"],
  otherPaths: ["~root/.kube/config"],
};

function controlPlaneFiles(definition: ClusterDefinition, node: NodeDefinition): FileSpec[] {
  const step = controlPlane.name;
  const init = (): string => toYaml(initDocuments(definition, getRelease(definition), node));
  const dnsPatch = coreDNSPatch(definition);
  return [
    // Also without audit: a master that joins before `hakube apply` has the settings of the others, which may need it.
    fileSpec(step, nodePaths.auditPolicy, auditPolicy),
    // Both documents, because any master may initialize the cluster, and may have to rejoin it later.
    fileSpec(step, nodePaths.kubeadmInit, init),
    ...joinAndUpgradeFiles(step, definition, node),
    ...apiServerFiles(definition),
    ...staticPodPatches(node.packageManager),
    ...dnsPatch === undefined ? [] : [fileSpec(step, nodePaths.coreDNSPatch, dnsPatch)],
  ];
}

function masterValues(definition: ClusterDefinition, node: NodeDefinition): ValueGroup[] {
  const others = definition.masters.filter(({ nodeName }) => nodeName !== node.nodeName);
  const names = apiServerNames(definition, node).map(expandAddress);
  return [group("The members of etcd, and the names in the certificates of the API servers", {
    other_endpoints: others.map(clientUrl).join(","),
    initial_cluster: initialCluster(definition),
    api_names: [...new Set([...names, expandAddress(node.privateIP)])],
    cluster_names_patch: JSON.stringify({ apiServer: { certSANs: certificateNames(definition) } }),
  })];
}

function controlPlaneValues(definition: ClusterDefinition): ValueGroup[] {
  const { url, sha256 } = etcdDownload(definition);
  return [group("etcd and the control plane", {
    etcd_releases: url,
    etcd_sha256: new Map(Object.entries(sha256)),
    etcd_curl: curlOptions(definition, "etcdReleases"),
    uses_kube_proxy: yesOrNo(usesKubeProxy(definition)),
    uses_coredns: yesOrNo(usesCoreDNS(definition)),
    spreads_dns: yesOrNo(coreDNSPatch(definition) !== undefined),
    has_cloud_provider: yesOrNo(definition.hooks.cloudProvider !== undefined),
  })];
}
