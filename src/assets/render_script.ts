import { Eta } from "eta";
import { expandAddress, urlHost } from "../definition/address.ts";
import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import { formatEndpoint } from "../definition/endpoint.ts";
import { apiServiceIP } from "../plan/api_proxy.ts";
import { cloudConfigSecret } from "../plan/cloud/aws_cloud_controller_manager.ts";
import { apiServerNames, certificateNames, externalEtcd } from "../plan/cluster_configuration.ts";
import { autoscalingPermissions, autoscalingSigner, autoscalingUser } from "../plan/autoscaling.ts";
import { clusterRenewalDays, leafValidityHours } from "../plan/plan_certificates.ts";
import { planNewWorker } from "../plan/plan_cluster.ts";
import { clientUrl, initialCluster } from "../plan/etcd_environment.ts";
import { patchDirectory, usesKubeProxy } from "../plan/kubeadm_documents.ts";
import { nodePaths } from "../plan/node_paths.ts";
import { keepsSwap } from "../plan/node_settings.ts";
import {
  earlierNetworkFiles,
  helmDownload,
  networkFile,
} from "../plan/network/network_downloads.ts";
import { findNetworkProvider, needsKubeProxy } from "../plan/network/network_providers.ts";
import { type OperationName, operationSecrets } from "../plan/operations.ts";
import { etcdDownload, packageSources } from "../plan/package_sources.ts";
import {
  bundleDirectory,
  type ClusterPlan,
  type NodePlan,
  type PlannedFile,
  type PlannedSecret,
} from "../plan/plan.ts";
import { bucketLists, snapshotTurns } from "../plan/scheduled_snapshots.ts";
import { curlOptions, mirrorCAPath } from "../plan/site/mirror_access.ts";
import { removedNodeMessage, removedNodesPolicy } from "../plan/removed_nodes.ts";
import { proxyEnvironment } from "../plan/site/proxy.ts";
import { siteFiles, sitePatterns } from "../plan/site/site_files.ts";
import { kubernetesImages } from "../plan/sources/kubernetes_images.ts";
import { distributionPackages } from "../plan/sources/packages.ts";
import {
  verifyBytes,
  verifyDocuments,
  verifyNamespace,
  verifyNamespaceDocument,
  verifyPort,
} from "../plan/verify_documents.ts";
import { toYaml } from "../plan/yaml_documents.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import type { Templates } from "./templates.ts";
import { hakubeVersion } from "../version.ts";

/** Renders the boot script of a node. The same arguments give the same bytes. */
export type ScriptRenderer = (nodePlan: NodePlan, loginPublicKey: string) => string;

/** Renders the script of an operation on a node of a running cluster. The same arguments give the same bytes. */
export type OperationRenderer = (operation: OperationName, nodePlan: NodePlan) => string;

/** Compiles the templates once for all boot scripts of a plan. */
export function scriptRenderer(plan: ClusterPlan, templates: Templates): ScriptRenderer {
  const render = renderer(plan, templates);
  return (nodePlan, loginPublicKey) =>
    render(nodePlan.node.role, nodePlan, {
      steps: "node",
      loginPublicKey,
      ownHooks: ownHooks(plan.definition, nodePlan.node.role),
    });
}

/** Like {@link scriptRenderer}, but for operations. Their scripts share functions with the boot scripts. */
export function operationRenderer(plan: ClusterPlan, templates: Templates): OperationRenderer {
  let render: ReturnType<typeof renderer> | undefined;
  return (operation, nodePlan) => {
    // Compiling the templates takes time, and a command that finds nothing to change needs none.
    render ??= renderer(plan, templates);
    const secrets = operationSecrets(operation, nodePlan);
    return render(`operations/${operation}`, { ...nodePlan, secrets }, { steps: operation });
  };
}

/** What a machine needs to join by itself, in addition to its script. */
export interface UserDataSecrets {
  /** ISO 8601. */
  readonly expires: string;
  /** Texts by path below `secrets/`. */
  readonly files: ReadonlyMap<string, string>;
}

/** Renders the user data for cloud-init with which a machine joins by itself. */
export function renderUserData(
  plan: ClusterPlan,
  templates: Templates,
  { expires, files }: UserDataSecrets,
): string {
  // Clouds accept 16 KiB or more, so the comments of the templates are left out. Files on the nodes keep their first line.
  const texts = [...templates.texts].map(([name, text]) =>
    [name, text.replaceAll(/^ *#(?: (?!Written by hakube).*)?\n/gm, "")] as const
  );
  texts.push(["user_data", templates.texts.get("user_data") ?? ""]);
  const render = renderer(plan, { ...templates, texts: new Map(texts) });
  const worker = planNewWorker(plan.definition);
  const script = render("worker", worker, {
    steps: "node",
    joinsItself: true,
    ownHooks: ownHooks(plan.definition, "worker"),
  });
  return render("user_data", worker, { script, expires, hakubeVersion, secretFiles: [...files] });
}

function renderer(
  plan: ClusterPlan,
  templates: Templates,
): (template: string, nodePlan: NodePlan, data: object) => string {
  const eta = new Eta({ autoEscape: false, autoTrim: false, varName: "it" });
  for (const [name, text] of templates.texts) eta.loadTemplate(`@${name}`, text);
  const shared = {
    definition: plan.definition,
    bundleDirectory,
    sh: quoteForShell,
    lines: endWithLineFeed,
    delimiter: hereDocumentDelimiter,
    endpoint: formatEndpoint(plan.definition.masterLoadBalancerAddress),
    serviceIP: apiServiceIP(plan.definition),
    urlHost,
    nodePaths,
    validityDays: Math.ceil(leafValidityHours(plan.definition) / 24),
    renewalDays: clusterRenewalDays(plan.definition),
    keepsSwap: keepsSwap(plan.definition),
    needsKubeProxy: needsKubeProxy(plan.definition),
    usesKubeProxy: usesKubeProxy(plan.definition),
    etcd: etcdDownload(plan.definition),
    network: networkData(plan.definition),
    cloud: cloudData(plan.definition),
    initialCluster: initialCluster(plan.definition),
    clusterNames: certificateNames(plan.definition),
    externalEtcd,
    labels: nodeLabels(plan),
    proxy: proxyEnvironment(plan.definition),
    verify: verifyData(plan),
    removedNodesPolicy: toYaml([...removedNodesPolicy]),
    removedNodeMessage,
    bucketLists: bucketLists(plan.definition),
    autoscalingPermissions: toYaml([...autoscalingPermissions]),
    autoscalingSigner,
    autoscalingUser,
    curlOptions: (name: string): string => curlArguments(plan.definition, name),
    mirrorCAPath,
  };
  return (template, nodePlan, data) =>
    eta.render(`@${template}`, { ...shared, ...nodeData(plan, nodePlan), ...data });
}

function nodeData(plan: ClusterPlan, { node, files, secrets }: NodePlan): object {
  return {
    node,
    isMaster: node.role === "master",
    sources: packageSources(plan.definition, node.packageManager),
    distributionPackages: distributionPackages[node.packageManager],
    bundledFiles: secrets.map(({ bundlePath }) => bundlePath),
    sitePatterns: sitePatterns[node.packageManager],
    siteFiles: siteFiles({ node, files, secrets }),
    secretsOf: (step: string): PlannedSecret[] =>
      secrets.filter(({ installAs }) => installAs?.step === step),
    clusterPaths: clusterPaths(files),
    apiServerNames: apiServerNames(plan.definition, node).map(expandAddress),
    filesOf: (step: string): PlannedFile[] => files.filter((file) => file.step === step),
    hasDnsRules: files.some(({ path }) => path === nodePaths.coreDNSPatch),
    patchDirectory: patchDirectory(plan.definition, node),
    snapshotTurns: snapshotTurns(plan.definition, node.nodeName),
    otherEtcdEndpoints: plan.definition.masters
      .filter((master) => master !== node)
      .map(clientUrl).join(","),
    // Pulled in advance. The kubelet pulls missing images itself.
    images: kubernetesImages(plan, node.role),
  };
}

/**
 * Files to delete when the machine leaves the cluster. Those of installed packages stay, because the packages do too.
 */
function clusterPaths(files: readonly PlannedFile[]): string[] {
  const kept = ["trust", "packages", "containerd"];
  return files.filter(({ step }) => !kept.includes(step)).map(({ path }) => path);
}

function verifyData({ release }: ClusterPlan): object {
  return {
    namespace: verifyNamespace,
    port: verifyPort,
    bytes: verifyBytes,
    namespaceDocument: toYaml([verifyNamespaceDocument]),
    documents: toYaml(verifyDocuments(release)),
  };
}

/**
 * @returns undefined if there is no pod network to install; then nodes do not become Ready until the user installs one
 */
function networkData(definition: ClusterDefinition): object | undefined {
  const { networkProvider } = definition.hooks;
  if (networkProvider.reference === "none") return undefined;
  const provider = findNetworkProvider(definition);
  if (provider === undefined) return { kind: "file" };
  const { name, file, namespace, workloads, policy } = provider;
  return {
    kind: "bundled",
    name,
    file,
    namespace,
    workloads,
    policy,
    proof: provider.expectedText(definition),
    ...networkFile(definition),
    earlier: earlierNetworkFiles(definition),
    helm: helmDownload(definition),
  };
}

/** @returns undefined if there is nothing to install for a cloud */
function cloudData({ hooks }: ClusterDefinition): object | undefined {
  const { cloudControllerManager: manager, cloudProviderConfig } = hooks;
  if (manager === undefined && cloudProviderConfig === undefined) return undefined;
  return {
    manager,
    secret: cloudProviderConfig === undefined ? undefined : cloudConfigSecret,
  };
}

/** Functions in the boot script that run a script of the user. */
function ownHooks({ hooks }: ClusterDefinition, role: NodeDefinition["role"]): string[] {
  const all = {
    preinstall_hook: hooks.preinstall,
    network_provider: role === "master" ? hooks.networkProvider : undefined,
    cloud_manager: role === "master" ? hooks.cloudControllerManager : undefined,
    postinstall_hook: hooks.postinstall,
  };
  return Object.entries(all).flatMap(([name, hook]) => hook?.source === "file" ? [name] : []);
}

/** The nodes with labels, in the definition's order. Labels are sorted. */
function nodeLabels({ nodes }: ClusterPlan): { nodeName: string; labels: [string, string][] }[] {
  return nodes
    .map(({ node: { nodeName, labels } }) => ({ nodeName, labels: Object.entries(labels).sort() }))
    .filter(({ labels }) => labels.length > 0);
}

/** Further arguments for a download from a mirror, such as ` --cacert …`; empty for most mirrors. */
function curlArguments(definition: ClusterDefinition, name: string): string {
  return curlOptions(definition, name).map((word) => ` ${quoteForShell(word)}`).join("");
}

function endWithLineFeed(text: string): string {
  return text.endsWith("\n") ? text : `${text}\n`;
}

/** A delimiter for a here-document that does not occur as a line of its content. */
function hereDocumentDelimiter(content: string): string {
  const lines = `\n${content}\n`;
  let delimiter = "END_OF_FILE";
  while (lines.includes(`\n${delimiter}\n`)) delimiter += "_";
  return delimiter;
}
