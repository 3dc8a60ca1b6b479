import { expandAddress } from "../../definition/address.ts";
import {
  allNodes,
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import { formatEndpoint, urlHost } from "../../definition/endpoint.ts";
import { apiServiceIP } from "../../plan/api_proxy.ts";
import { autoscalingSigner, autoscalingUser } from "../../plan/autoscaling.ts";
import { cloudConfigSecret } from "../../plan/cloud/aws_cloud_controller_manager.ts";
import {
  apiServerNames,
  certificateNames,
  externalEtcd,
} from "../../plan/cluster_configuration.ts";
import { clientUrl, initialCluster } from "../../plan/etcd_environment.ts";
import { patchDirectory, usesKubeProxy } from "../../plan/kubeadm_documents.ts";
import {
  earlierNetworkFiles,
  helmDownload,
  networkFile,
} from "../../plan/network/network_downloads.ts";
import { findNetworkProvider, needsKubeProxy } from "../../plan/network/network_providers.ts";
import { nodePaths } from "../../plan/node_paths.ts";
import { coreDNSPatch, keepsSwap } from "../../plan/node_settings.ts";
import { acceptedExpiredKeys, etcdDownload, packageSources } from "../../plan/package_sources.ts";
import type { ClusterPlan, NodePlan } from "../../plan/plan.ts";
import { clusterRenewalDays, leafValidityHours } from "../../plan/plan_certificates.ts";
import { removedNodeMessage } from "../../plan/removed_nodes.ts";
import { bucketLists, snapshotTurns } from "../../plan/scheduled_snapshots.ts";
import { curlOptions, mirrorCAPath } from "../../plan/site/mirror_access.ts";
import { dnfOptionsPath, mirrorUrls } from "../../plan/site/pack_mirror.ts";
import { proxyEnvironment } from "../../plan/site/proxy.ts";
import { kubernetesImages } from "../../plan/sources/kubernetes_images.ts";
import { verifyBytes, verifyNamespace, verifyPort } from "../../plan/verify_documents.ts";
import type { ValueGroup } from "./assignments.ts";
import { hasCloud, hasNetwork } from "./library.ts";
import { helmValues } from "../../plan/helm.ts";

/** The variables that the library reads. A script has only those that its node needs, so that it changes less often. */

/** The values that are particular to one node. They come first in its script. */
export function nodeValues(
  { definition }: ClusterPlan,
  { node, secrets }: NodePlan,
  loginPublicKey: string,
): ValueGroup[] {
  const { nodeName, privateIP, privateIPs, role } = node;
  const identity = {
    cluster_name: definition.clusterName,
    node_name: nodeName,
    private_ip: urlHost(privateIP),
  };
  const transient = secrets.filter(({ installAs }) => installAs === undefined);
  return [
    { comment: [], values: identity, isReadonly: true },
    group("This node. It gets some secrets only for a run, and does not install them.", {
      role,
      node_addresses: privateIPs,
      login_key: loginPublicKey,
      transient_secrets: transient.map(({ bundlePath }) => bundlePath),
    }),
    ...(role === "master" ? masterValues(definition, node) : []),
    ...packValues(definition, node),
  ];
}

function packValues(definition: ClusterDefinition, node: NodeDefinition): ValueGroup[] {
  const { pack, mirrors: { images } } = definition;
  if (pack === undefined) return [];
  return [
    group("The pack, the masters that serve it, and where containerd looks for other images", {
      pack_sha256: pack.sha256,
      pack_mirrors: mirrorUrls(definition, node),
      other_registries: Object.entries(images).map(([registry, { url }]) => `${registry}=${url}`),
    }),
  ];
}

function masterValues(definition: ClusterDefinition, node: NodeDefinition): ValueGroup[] {
  const { masters, loadBalancer, masterLoadBalancerAddress } = definition;
  const others = masters.filter(({ nodeName }) => nodeName !== node.nodeName);
  const names = apiServerNames(definition, node).map(expandAddress);
  return [
    group("The members of etcd, and the names in the certificates of the API servers", {
      other_endpoints: others.map(clientUrl).join(","),
      initial_cluster: initialCluster(definition),
      api_names: [...new Set([...names, expandAddress(node.privateIP)])],
      cluster_names_patch: JSON.stringify({
        apiServer: { certSANs: certificateNames(definition) },
      }),
    }),
    ...(loadBalancer.type !== "keepalived" ? [] : [group("keepalived", {
      virtual_address: masterLoadBalancerAddress.host,
      virtual_router_id: `${loadBalancer.virtualRouterId}`,
      chosen_interface: loadBalancer.interface ?? "",
      other_masters: others.map(({ privateIP }) => privateIP),
    })]),
    ...snapshotValues(definition, node),
  ];
}

function snapshotValues(definition: ClusterDefinition, { nodeName }: NodeDefinition): ValueGroup[] {
  const { snapshots } = definition;
  if (snapshots === undefined) return [];
  const turns = snapshotTurns(definition, nodeName);
  return [group("Snapshots of etcd; see lib/services/scheduled_snapshot.sh", {
    bucket: snapshots.s3.url,
    bucket_lists: bucketLists(definition).flatMap(({ url, folder }) => [url, folder]),
    snapshots_kept: `${snapshots.keep}`,
    snapshot_seconds: `${snapshots.everySeconds}`,
    snapshot_recipient: snapshots.recipient,
    snapshot_patience: new Map(turns.map(([last, minutes]) => [last, `${minutes}`])),
  })];
}

/** The values that are the same for all nodes with the role and the package manager of this one. */
export function sharedValues(plan: ClusterPlan, node: NodeDefinition): ValueGroup[] {
  const { definition } = plan;
  const { kubernetesVersion, containerdVersion, etcdVersion } = definition;
  const isMaster = node.role === "master";
  // Lines that all nodes have are the same for all, so that `diff` shows a new version once.
  const images = kubernetesImages(plan, "worker");
  const ownImages = kubernetesImages(plan, node.role).others;
  const fixed = {
    kubernetes_version: kubernetesVersion,
    containerd_version: containerdVersion,
  };
  const endpoint = {
    control_plane_endpoint: formatEndpoint(definition.masterLoadBalancerAddress),
  };
  return [
    { comment: ["Versions, and the address of the API"], values: fixed, isReadonly: true },
    ...(isMaster ? [{ comment: [], values: { etcd_version: etcdVersion }, isReadonly: true }] : []),
    { comment: [], values: endpoint, isReadonly: true },
    clusterValues(definition, node),
    repositoryValues(definition, node),
    group("Images to pull in advance. The kubelet pulls missing ones itself.", {
      pause_image: images.pause,
      master_images: ownImages.filter((image) => !images.others.includes(image)),
      other_images: images.others,
    }),
    ...(isMaster ? [...controlPlaneValues(definition), ...networkValues(definition)] : []),
  ];
}

function clusterValues(definition: ClusterDefinition, node: NodeDefinition): ValueGroup {
  const { masters, loadBalancer: { type }, podNetworkCIDR } = definition;
  const network = hasNetwork(definition) ? findNetworkProvider(definition)?.name ?? "hook" : "";
  return group("The cluster. A certificate is renewed if it ends within renewal_days.", {
    load_balancer: type,
    ...((type === "local" || node.role === "master") && {
      master_names: namesOf(masters),
      master_addresses: masters.map(({ privateIP }) => privateIP),
    }),
    ...(type === "local" && { service_ip: apiServiceIP(definition) }),
    service_endpoint: `${urlHost(apiServiceIP(definition))}:443`,
    pod_network: podNetworkCIDR,
    network_name: network,
    keeps_swap: yesOrNo(keepsSwap(definition)),
    patch_directory: patchDirectory(definition, node) ?? "",
    renewal_days: `${clusterRenewalDays(definition)}`,
  });
}

function repositoryValues(definition: ClusterDefinition, node: NodeDefinition): ValueGroup {
  const { kubernetes, containerd } = packageSources(definition, node.packageManager);
  const proxy = proxyEnvironment(definition).map(([name, value]) => `${name}=${value}`);
  const forDnf = (name: "kubernetes" | "containerd"): Record<string, string> => {
    const mirror = definition.mirrors[`${name}Packages`];
    if (node.packageManager !== "dnf") return {};
    if (definition.pack) {
      return { [`${name}_ca`]: nodePaths.mirrorCA, [`${name}_login`]: dnfOptionsPath };
    }
    return {
      [`${name}_ca`]: mirror?.ca === undefined ? "" : mirrorCAPath(`${name}Packages`),
      [`${name}_login`]: mirror?.credentialsFile === undefined ? "" : `mirrors/${name}.dnf`,
    };
  };
  return group(
    "Packages, and the fingerprints of their signing keys. NAME_curl has options for a mirror.",
    {
      package_manager: node.packageManager,
      through_proxy: proxy.length === 0 ? [] : ["env", ...proxy],
      kubernetes_repository: kubernetes.url,
      kubernetes_key_url: kubernetes.keyUrl,
      kubernetes_fingerprint: kubernetes.fingerprint,
      kubernetes_curl: curlOptions(definition, "kubernetesPackages"),
      ...forDnf("kubernetes"),
      containerd_repository: containerd.url,
      containerd_fingerprint: containerd.fingerprint,
      containerd_curl: curlOptions(definition, "containerdPackages"),
      ...forDnf("containerd"),
      accepted_expired_keys: acceptedExpiredKeys(definition, node.packageManager),
    },
  );
}

function controlPlaneValues(definition: ClusterDefinition): ValueGroup[] {
  const { hooks, autoscaling } = definition;
  const { url, sha256 } = etcdDownload(definition);
  const manager = hooks.cloudControllerManager;
  const managerName = manager?.source === "bundled"
    ? `${manager.reference}-cloud-controller-manager`
    : manager && "hook";
  return [
    group("etcd and the control plane", {
      etcd_releases: url,
      etcd_sha256: new Map(Object.entries(sha256)),
      etcd_curl: curlOptions(definition, "etcdReleases"),
      uses_kube_proxy: yesOrNo(usesKubeProxy(definition)),
      spreads_dns: yesOrNo(coreDNSPatch(definition) !== undefined),
      has_cloud_provider: yesOrNo(hooks.cloudProvider !== undefined),
    }),
    ...(!hasCloud(hooks) ? [] : [group("The cloud", {
      cloud_manager_name: managerName ?? "",
      cloud_secret: hooks.cloudProviderConfig === undefined ? "" : cloudConfigSecret.name,
      cloud_secret_key: cloudConfigSecret.key,
    })]),
    ...(autoscaling === undefined ? [] : [group("Machines that join by themselves", {
      autoscaling_prefix: autoscaling.namePrefix,
      autoscaling_signer: autoscalingSigner,
      autoscaling_user: autoscalingUser,
      validity_days: `${Math.ceil(leafValidityHours(definition) / 24)}`,
    })]),
  ];
}

function networkValues(definition: ClusterDefinition): ValueGroup[] {
  if (!hasNetwork(definition)) return [];
  // lib/sessions/state/settings.sh finds the pod network of a master by these two lines.
  const comment = [
    "network: the pod network",
    `Provider: ${definition.hooks.networkProvider.reference}`,
  ];
  const provider = findNetworkProvider(definition);
  const file = networkFile(definition);
  if (provider === undefined || file === undefined) return [{ comment, values: {} }];
  const helm = helmDownload(definition);
  const values = {
    network_url: file.url,
    network_sha256: [file, ...earlierNetworkFiles(definition)].map(({ sha256 }) => sha256),
    network_curl: curlOptions(definition, `manifests-${provider.name}`),
    network_file: provider.file,
    network_namespace: provider.namespace,
    network_workloads: provider.workloads,
    network_policy: provider.policy?.name ?? "",
    network_policy_file: provider.policy?.file ?? "",
    network_proof: provider.expectedText(definition),
    ...(helm === undefined ? { helm_version: "" } : helmValues(definition, helm)),
  };
  return [{ comment, values }];
}

/** The values that only operations need. In a boot script, a new node would change the scripts of all others. */
export function operationValues({ definition }: ClusterPlan): ValueGroup[] {
  const { masters, kubeadm, dnsDomain } = definition;
  return [
    group("The cluster", {
      defined_nodes: namesOf(allNodes(definition)),
      etcd_endpoints: masters.map(clientUrl).join(","),
      needs_kube_proxy: yesOrNo(needsKubeProxy(definition)),
      dns_domain: dnsDomain,
      has_own_patches: yesOrNo(Boolean(kubeadm.initConfiguration["patches"])),
      external_etcd_patch: JSON.stringify({ etcd: { local: null, external: externalEtcd } }),
      removed_node_message: removedNodeMessage,
    }),
    group("hakube verify", {
      verify_namespace: verifyNamespace,
      verify_port: `${verifyPort}`,
      verify_bytes: `${verifyBytes}`,
    }),
  ];
}

function group(comment: string, values: ValueGroup["values"]): ValueGroup {
  return { comment: [comment], values };
}

function yesOrNo(condition: boolean): string {
  return condition ? "yes" : "no";
}
