import type { Release } from "../catalog/kubernetes.ts";
import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
  type PackageManager,
} from "../definition/cluster_definition.ts";
import { apiFailoverUnit, apiProxyConfiguration, apiProxyUnit } from "./api_proxy.ts";
import { apiServerFiles } from "./api_server_files.ts";
import { autoscalingFiles, newWorker } from "./autoscaling.ts";
import { cloudFiles } from "./cloud/cloud_files.ts";
import { containerdConfig, containerdProxy, registryHosts } from "./containerd_config.ts";
import { etcdEnvironment, etcdUnit } from "./etcd_environment.ts";
import { initDocuments, joinDocuments, upgradeDocuments } from "./kubeadm_documents.ts";
import { kubeletFiles } from "./kubelet_settings.ts";
import { directRouteFiles } from "./network/direct_routes.ts";
import { networkFiles } from "./network/network_files.ts";
import { nodePaths } from "./node_paths.ts";
import {
  auditPolicy,
  coreDNSPatch,
  kernelSettings,
  networkManagerSettings,
  staticPodPatches,
  trustedCAFiles,
} from "./node_settings.ts";
import type { ClusterPlan, NodePlan, PlannedFile } from "./plan.ts";
import { planCAs, planCertificates } from "./plan_certificates.ts";
import { isIssuedPerRun, planSecrets } from "./plan_secrets.ts";
import { findRelease } from "./release_catalog.ts";
import { snapshotFiles } from "./scheduled_snapshots.ts";
import { aptConfiguration } from "./site/apt_configuration.ts";
import { mirrorCAs } from "./site/mirror_access.ts";
import { mirrorFiles, mirrorSecrets } from "./site/pack_mirror.ts";
import { originalMirrors } from "./sources/original_mirrors.ts";
import { plannedSources } from "./sources/planned_sources.ts";
import { toYaml } from "./yaml_documents.ts";

/**
 * This folder decides which files, certificates and secrets each node gets. It uses no files, clock or random numbers,
 * so the same definition always gives the same plan.
 */

/**
 * Plans what each node gets.
 * @param checked its Kubernetes version must be in the release catalog
 * @throws Error if the version is not in the catalog
 */
export function planCluster(checked: ClusterDefinition): ClusterPlan {
  const definition = withNodeMirrors(checked);
  const release = getRelease(definition);
  const registries = packedRegistries(definition, release);
  const nodes = allNodes(definition);
  // Created once for all nodes with the same package manager, because there may be thousands.
  const shared = new Map(
    [...new Set(nodes.map(({ packageManager }) => packageManager))]
      .map((manager) => [manager, sharedFiles(definition, release, manager)]),
  );
  return {
    definition,
    release,
    cas: planCAs(definition),
    certificates: planCertificates(definition),
    nodes: nodes.map((node) =>
      withPack(definition, registries, {
        node,
        files: [...shared.get(node.packageManager) ?? [], ...nodeFiles(definition, release, node)],
        secrets: planSecrets(definition, node),
      })
    ),
  };
}

/** Plans what a machine gets that joins by itself. The masters give it its certificates. */
export function planNewWorker(definition: ClusterDefinition): NodePlan {
  const release = getRelease(definition);
  const node = newWorker(definition);
  return withPack(definition, packedRegistries(definition, release), {
    node,
    files: [
      ...sharedFiles(definition, release, node.packageManager),
      ...nodeFiles(definition, release, node),
    ],
    secrets: planSecrets(definition, node).filter(({ source }) => !isIssuedPerRun(source)),
  });
}

/** A pack has each file under the URL of its project, wherever it came from. */
function withNodeMirrors(definition: ClusterDefinition): ClusterDefinition {
  if (definition.pack === undefined) return definition;
  const { images } = definition.mirrors;
  return { ...definition, mirrors: { ...originalMirrors(definition), images } };
}

function packedRegistries(definition: ClusterDefinition, release: Release): string[] {
  if (definition.pack === undefined) return [];
  const { images } = plannedSources({ definition, release });
  return [...new Set(images.map(({ registry }) => registry))];
}

/** Adds the access to the masters' mirrors. It replaces the `hosts.toml` of these registries. */
function withPack(
  definition: ClusterDefinition,
  registries: readonly string[],
  plan: NodePlan,
): NodePlan {
  if (definition.pack === undefined) return plan;
  const { node, files, secrets } = plan;
  const added = mirrorSecrets(definition, node, registries);
  const replaced = new Set(added.flatMap(({ installAs }) => installAs?.path ?? []));
  return {
    node,
    files: [...files.filter(({ path }) => !replaced.has(path)), ...mirrorFiles(node)],
    secrets: [...secrets.filter(({ installAs }) => !replaced.has(installAs?.path ?? "")), ...added],
  };
}

function getRelease({ kubernetesVersion }: ClusterDefinition): Release {
  const release = findRelease(kubernetesVersion);
  if (release !== undefined) return release;
  throw new Error(`Kubernetes ${kubernetesVersion} is not in the release catalog`);
}

/** Files that are the same on every node with this package manager. */
function sharedFiles(
  definition: ClusterDefinition,
  release: Release,
  packageManager: PackageManager,
): PlannedFile[] {
  return [
    ...kernelSettings(definition),
    ...networkManagerSettings(packageManager),
    ...directRouteFiles(definition),
    file("containerd", nodePaths.containerdConfig, containerdConfig(release, packageManager)),
    ...registryHosts(definition),
    ...containerdProxy(definition),
    ...(packageManager === "apt" ? aptConfiguration(definition) : []),
    ...mirrorCAs(definition),
    ...trustedCAFiles(definition, packageManager),
  ];
}

function nodeFiles(
  definition: ClusterDefinition,
  release: Release,
  node: NodeDefinition,
): PlannedFile[] {
  const upgradeDocument = (): string => toYaml(upgradeDocuments(definition, release, node));
  const joinDocument = (): string => toYaml(joinDocuments(definition, release, node));
  const apiProxy = definition.loadBalancer.type !== "local" ? [] : [
    file("load-balancer", nodePaths.apiProxy, apiProxyConfiguration(definition, node)),
    file("load-balancer", nodePaths.apiProxyUnit, apiProxyUnit(node.packageManager)),
    file("load-balancer", nodePaths.apiFailoverUnit, apiFailoverUnit),
  ];
  if (node.role === "worker") {
    return [
      ...apiProxy,
      ...kubeletFiles(definition, node),
      file("join", nodePaths.kubeadmJoin, joinDocument),
      file("upgrade", nodePaths.kubeadmUpgrade, upgradeDocument),
    ];
  }
  return [
    ...apiProxy,
    ...kubeletFiles(definition, node),
    file("etcd", nodePaths.etcdEnvironment, etcdEnvironment(definition, node)),
    file("etcd", nodePaths.etcdUnit, etcdUnit()),
    // Also without audit: a master that joins before `hakube apply` has the settings of the others, which may need it.
    file("control-plane", nodePaths.auditPolicy, auditPolicy),
    // Both documents, because any master may initialize the cluster, and may have to rejoin it later.
    file(
      "control-plane",
      nodePaths.kubeadmInit,
      () => toYaml(initDocuments(definition, release, node)),
    ),
    file("control-plane", nodePaths.kubeadmJoin, joinDocument),
    ...apiServerFiles(definition),
    ...staticPodPatches(node.packageManager),
    file("upgrade", nodePaths.kubeadmUpgrade, upgradeDocument),
    ...snapshotFiles(definition),
    ...autoscalingFiles(definition),
    ...coreDNSFiles(definition),
    ...podNetworkFiles(definition),
    ...cloudFiles(definition),
  ];
}

function coreDNSFiles(definition: ClusterDefinition): PlannedFile[] {
  const patch = coreDNSPatch(definition);
  return patch === undefined ? [] : [file("control-plane", nodePaths.coreDNSPatch, patch)];
}

/** Files for a bundled pod network. A user's own script brings its own manifests. */
function podNetworkFiles(definition: ClusterDefinition): PlannedFile[] {
  return Object.entries(networkFiles(definition)).map(([name, text]) =>
    file("network", `${nodePaths.network}/${name}`, text)
  );
}

/** Formatting YAML takes most of the time of a plan, and most commands read few files. So it can wait until one does. */
function file(step: string, path: string, text: string | (() => string)): PlannedFile {
  let content = text;
  return {
    step,
    path,
    mode: "0644",
    get content(): string {
      return typeof content === "string" ? content : content = content();
    },
  };
}
