import { etcdSha256 } from "../../catalog/etcd.ts";
import type { JsonObject, JsonValue } from "../../definition/cluster_definition.ts";
import { compareVersions, minorVersion } from "../../definition/version.ts";
import { kubeProxyPhase } from "../../definition/checks/check_kubeadm.ts";
import { apiServerPort, parseEndpoint } from "../../definition/endpoint.ts";
import { valueAt } from "../../definition/json_path.ts";
import { goType } from "../../definition/checks/kubeadm_fields.ts";
import { knownFields } from "../../spec/known_settings.ts";
import { mergeConfiguration } from "../../spec/merge_configuration.ts";
import { argumentValues } from "../../spec/merged_settings.ts";
import { networkProviders } from "../../spec/network/network_providers.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import { linesIf } from "../../text.ts";
import { isObject } from "../../json.ts";
import { type KubernetesNode, parseNodes } from "../../cluster/facts/cluster_state.ts";
import { parseYaml } from "../../cluster/facts/parse_yaml.ts";
import type { StateAnswer } from "../../cluster/facts/state_protocol.ts";
import type { ClusterSettings } from "../../assets/cluster_settings.ts";
import { additionalSettings } from "../../assets/compare_setting.ts";
import { configuredFlags } from "../../cluster/compare/control_plane_settings.ts";
import {
  type ControlPlaneProgram,
  type Flag,
  parseControlPlaneFlags,
} from "../../cluster/facts/control_plane_flags.ts";
import { otherApiNames } from "./review_control_plane.ts";
import { etcdMembers, ownMember, runningEtcd, secondAddresses } from "./review_etcd.ts";

/** What a master reports about a cluster that kubeadm created. */
export interface KubeadmCluster {
  readonly settings: StateAnswer<"settings">;
  readonly versions: StateAnswer<"versions">;
  readonly adoption: StateAnswer<"adoption">;
  /** Version of the package containerd.io; empty if it is not installed. */
  readonly containerdVersion: string;
}

/** A definition as it is written in a file. */
export type WrittenDefinition = Readonly<Record<string, unknown>>;

/**
 * Adds the nodes, versions and networks of a running cluster to a definition that names at least one of its masters. Keeps
 * what the definition says about machines, for example how to log in.
 */
export function describeCluster(
  written: WrittenDefinition,
  cluster: KubeadmCluster,
): WrittenDefinition {
  const configuration = clusterConfiguration(cluster);
  const { controlPlaneEndpoint, clusterName } = configuration;
  const networking = objectAt(configuration, "networking");
  const { masterLoadBalancerAddress: _address, loadBalancer: _type, ...kept } = written;
  const names = apiNames(written, cluster);
  const isAudited = flagsOf(cluster, "apiServer").some(({ name }) => name.startsWith("audit-"));
  const { masters, workers } = describeNodes(written, cluster);
  return {
    ...kept,
    clusterName,
    // A kubeadm cluster without this address has a single master. Then the definition does not need the address either.
    ...(controlPlaneEndpoint ? { masterLoadBalancerAddress: controlPlaneEndpoint } : {}),
    ...(names.length > 0 ? { masterFQDNs: names } : {}),
    kubernetesVersion: cluster.versions.apiServer.trim(),
    etcdVersion: written["etcdVersion"] ?? etcdVersion(cluster),
    containerdVersion: cluster.containerdVersion,
    podNetworkCIDR: networking["podSubnet"] ?? written["podNetworkCIDR"],
    serviceCIDR: networking["serviceSubnet"],
    dnsDomain: networking["dnsDomain"],
    hooks: { ...objectAt(written, "hooks"), networkProvider: networkProvider(written, cluster) },
    encryptionAtRest: false,
    // The cluster has its own policy.
    ...(isAudited ? { audit: false } : {}),
    masters,
    workers,
  };
}

/** People often give the certificate more names later, without telling kubeadm's configuration. */
function apiNames(written: WrittenDefinition, cluster: KubeadmCluster): unknown[] {
  const configuration = clusterConfiguration(cluster);
  const { dnsDomain, serviceSubnet } = objectAt(configuration, "networking");
  const listed = [valueAt(configuration, ["apiServer", "certSANs"]), written["masterFQDNs"]]
    .flatMap((names) => Array.isArray(names) ? names : []);
  const known = [
    ...listed.map(String),
    parseEndpoint(`${configuration["controlPlaneEndpoint"] ?? ""}`).host,
    ...parseNodes(cluster.versions.nodes).flatMap(({ name, address }) => [name, address]),
  ];
  const ranges = { dnsDomain: `${dnsDomain}`, serviceCIDR: `${serviceSubnet}` };
  return [...new Set([...listed, ...otherApiNames(cluster.adoption, known, ranges)])];
}

/** The nodes of the cluster, with what the definition says about them. */
function describeNodes(
  written: WrittenDefinition,
  { versions, adoption }: KubeadmCluster,
): { readonly masters: readonly unknown[]; readonly workers: readonly unknown[] } {
  const known = ["masters", "workers"].flatMap((key) => {
    const nodes = written[key];
    return Array.isArray(nodes) ? nodes.filter(isObject) : [];
  });
  const nodes = parseNodes(versions.nodes);
  const addresses = new Set(nodes.map(({ address }) => address));
  const order = ({ address, name }: KubernetesNode) => {
    const index = known.findIndex(({ nodeName, privateIP }) => {
      const own = `${privateIP}`.split(",");
      // Nodes that are written as addresses have invented names, which others may have.
      return own.includes(address) || (nodeName === name && !own.some((one) => addresses.has(one)));
    });
    if (index >= 0) return index;
    // hakube has logged in to the first master, at any of its addresses.
    return name === ownMember(adoption) ? 0 : known.length;
  };
  const describe = (node: KubernetesNode) => {
    const { address, name, taints } = node;
    const isMaster = masterNames(adoption).has(name);
    const { nodeName: _name, privateIP = address, ...written } = known[order(node)] ?? {};
    const [login = ""] = `${privateIP}`.split(",");
    const isOther = address !== "" && login !== address;
    return {
      nodeName: name,
      privateIP: isOther ? address : privateIP,
      ...(isOther && written["publicIP"] === undefined ? { sshHost: login } : {}),
      ...written,
      ...(isMaster && !taints.includes("node-role.kubernetes.io/control-plane:NoSchedule")
        ? { schedulable: true }
        : {}),
    };
  };
  const sorted = nodes.toSorted((one, other) => order(one) - order(other));
  const { masters = [], workers = [] } = Object.groupBy(
    sorted,
    ({ name }) => masterNames(adoption).has(name) ? "masters" : "workers",
  );
  return { masters: masters.map(describe), workers: workers.map(describe) };
}

function masterNames({ masters }: StateAnswer<"adoption">): ReadonlySet<string> {
  return new Set(masters.trim().split("\n").map((line) => line.replace("node/", "")));
}

/** The newest patch release that hakube can install. It is never older than the running one: etcd cannot be downgraded. */
function etcdVersion(cluster: KubeadmCluster): string {
  const running = runningEtcd(cluster.adoption);
  return Object.keys(etcdSha256).filter((version) =>
    minorVersion(version) === minorVersion(running) && compareVersions(version, running) >= 0
  ).toSorted(compareVersions).at(-1) ?? running;
}

/** `none` stands for a network that hakube does not know, and leaves alone. */
function networkProvider(written: WrittenDefinition, cluster: KubeadmCluster): string {
  // hakube's own networks need kube-proxy. If one workload is missing, a boot script installs the whole network.
  const found = networkProviders.find(({ namespace, workloads }) =>
    hasKubeProxy(cluster) &&
    workloads.every((workload) => runs(cluster, workload.replace(/^\w+/, namespace)))
  );
  const own = objectAt(written, "hooks")["networkProvider"];
  return found?.name ?? (typeof own === "string" && own.includes("/") ? own : "none");
}

function hasKubeProxy(cluster: KubeadmCluster): boolean {
  return valueAt(clusterConfiguration(cluster), ["proxy", "disabled"]) !== true &&
    runs(cluster, "kube-system/kube-proxy");
}

/** Settings that keep hakube from turning on what the cluster does without. */
function omissions(written: WrittenDefinition, cluster: KubeadmCluster): JsonObject {
  const configuration = clusterConfiguration(cluster);
  const flag = "allocate-node-cidrs";
  // With a podSubnet, kubeadm gives each node a range. flannel needs that, but this network has its own plan.
  const networkAssignsRanges = valueAt(configuration, ["networking", "podSubnet"]) === undefined &&
    networkProvider(written, cluster) !== "flannel" &&
    !flagsOf(cluster, "controllerManager").some(({ name }) => name === flag);
  const controllerManager = { extraArgs: [{ name: flag, value: "false" }] };
  const isSkipped = !runs(cluster, "kube-system/kube-proxy") &&
    valueAt(configuration, ["proxy", "disabled"]) !== true;
  return {
    ...(networkAssignsRanges ? { clusterConfiguration: { controllerManager } } : {}),
    ...(isSkipped ? { initConfiguration: { skipPhases: [kubeProxyPhase] } } : {}),
  };
}

/**
 * Adds the Kubernetes settings of a running cluster that differ from hakube's.
 * @param defaults hakube's settings for the same definition
 */
export function addUserSettings(
  written: WrittenDefinition,
  cluster: KubeadmCluster,
  defaults: ClusterSettings,
): WrittenDefinition {
  const running = runningSettings(cluster);
  const own = (key: string) => additionalSettings(key, running[key], defaults[key]);
  const components = ["apiServer", "controllerManager", "scheduler"]
    .map((key) => [key, own(key)] as const);
  const documents: Record<string, JsonObject> = {
    clusterConfiguration: Object.fromEntries(withoutEmpty([
      ...Object.entries(
        additionalSettings("kubeadm.clusterConfiguration", generalSettings(cluster), {}),
      ),
      ...components,
    ])),
    kubeletConfiguration: own("kubelet"),
    kubeProxyConfiguration: own("kubeProxy"),
  };
  // kubeadm ignores a misspelled key in its ConfigMaps, but a definition must not have one.
  const known = Object.entries(documents)
    .map(([name, document]) => [name, knownFields(document, goType(name))] as const);
  const kubeadm = [
    Object.fromEntries(withoutEmpty(known)),
    omissions(written, cluster),
    objectAt(written, "kubeadm") as JsonObject,
  ].reduce((base, added) => mergeConfiguration(base, added));
  return Object.keys(kubeadm).length === 0 ? written : { ...written, kubeadm };
}

function withoutEmpty(
  entries: readonly (readonly [string, JsonValue])[],
): (readonly [string, JsonValue])[] {
  return entries.filter(([, value]) => !isObject(value) || Object.keys(value).length > 0);
}

/** The settings that `hakube apply` will compare with the definition, as the cluster has them now. */
export function runningSettings(cluster: KubeadmCluster): ClusterSettings {
  const configuration = clusterConfiguration(cluster);
  const component = (name: string): JsonObject => {
    const { certSANs: _names, extraArgs: _arguments, ...others } = objectAt(configuration, name);
    const extraArgs = argumentsOf(configuration, name);
    return { ...others, ...(extraArgs.length > 0 ? { extraArgs } : {}) } as JsonObject;
  };
  return {
    apiServer: component("apiServer"),
    controllerManager: component("controllerManager"),
    scheduler: component("scheduler"),
    kubelet: additionalSettings("kubelet", parseYaml(cluster.settings.kubelet), {}),
    kubeProxy: additionalSettings("kubeProxy", parseYaml(cluster.settings.kubeProxy), {}),
  };
}

/** The arguments of a program. Before Kubernetes 1.31, kubeadm stored them as an object. */
function argumentsOf(configuration: WrittenDefinition, component: string): JsonObject[] {
  const list = objectAt(configuration, component)["extraArgs"];
  if (Array.isArray(list)) return list.filter(isObject) as JsonObject[];
  return Object.entries(isObject(list) ? list : {}).map(([name, value]) => ({
    name,
    value: `${value}`,
  }));
}

/** Settings that have their own keys in a definition, or that hakube does not need. */
const replacedSettings: readonly string[] = [
  "apiServer",
  "controllerManager",
  "scheduler",
  "etcd",
  "networking",
  "clusterName",
  "controlPlaneEndpoint",
  "kubernetesVersion",
  "certificatesDir",
  "encryptionAlgorithm",
];

function generalSettings(cluster: KubeadmCluster): JsonObject {
  const entries = Object.entries(clusterConfiguration(cluster));
  return Object.fromEntries(
    entries.filter(([key]) => !replacedSettings.includes(key)),
  ) as JsonObject;
}

/** Reasons why hakube cannot take over the cluster. One sentence each. */
export function clusterProblems(cluster: KubeadmCluster): string[] {
  const configuration = clusterConfiguration(cluster);
  const port = apiServerValues(cluster, "secure-port").find((one) => one !== `${apiServerPort}`);
  if (port !== undefined) return [`its API servers use port ${port}, and not ${apiServerPort}`];
  if (Object.keys(configuration).length === 0) {
    return [
      "its API server is down, or has no ConfigMap kubeadm-config: then kubeadm did not create it",
    ];
  }
  const { certificatesDir = nodePaths.kubernetesPKI, controlPlaneEndpoint } = configuration;
  const cgroupDriver = valueAt(parseYaml(cluster.settings.kubelet), ["cgroupDriver"]);
  const { podSubnet, serviceSubnet } = objectAt(configuration, "networking");
  const { encryptionConfig } = nodePaths;
  return [
    ...linesIf(
      [
        isObject(objectAt(configuration, "etcd")["external"]),
        "its etcd is external; hakube takes over only the etcd that kubeadm runs on the masters",
      ],
      [certificatesDir !== nodePaths.kubernetesPKI, `its certificates are in ${certificatesDir}`],
      [`${podSubnet},${serviceSubnet}`.includes(":"), "it uses IPv6"],
      [
        !controlPlaneEndpoint && masterNames(cluster.adoption).size > 1,
        "it has several masters, but the ConfigMap kubeadm-config has no controlPlaneEndpoint; add it there",
      ],
      [
        apiServerValues(cluster, "encryption-provider-config").includes(encryptionConfig),
        `hakube needs the path ${encryptionConfig} for itself; move your file, and change encryption-provider-config`,
      ],
      [
        cgroupDriver !== "systemd",
        `its kubelets use the cgroup driver ${cgroupDriver ?? "cgroupfs"}`,
      ],
      [
        !runs(cluster, "kube-system/coredns"),
        "it has no Deployment coredns in the namespace kube-system",
      ],
      [
        cluster.containerdVersion === "",
        "its masters do not have the package containerd.io; hakube supports no other container runtime",
      ],
    ),
    ...secondAddresses(parseNodes(cluster.versions.nodes), etcdMembers(cluster.adoption)),
  ];
}

/** The flags of a program in kubeadm's configuration, and in the manifest, which people also edit by hand. */
function flagsOf(cluster: KubeadmCluster, program: ControlPlaneProgram): Flag[] {
  return [
    ...configuredFlags(runningSettings(cluster))[program],
    ...parseControlPlaneFlags(cluster.settings.controlPlane)[program] ?? [],
  ];
}

function apiServerValues(cluster: KubeadmCluster, name: string): string[] {
  return argumentValues(flagsOf(cluster, "apiServer"), name);
}

/** @param workload `NAMESPACE/NAME` */
function runs({ adoption }: KubeadmCluster, workload: string): boolean {
  return adoption.workloads.split("\n").includes(workload);
}

function clusterConfiguration({ settings }: KubeadmCluster): Record<string, unknown> {
  const document = parseYaml(settings.cluster);
  return isObject(document) ? document : {};
}

function objectAt(value: WrittenDefinition, key: string): Record<string, unknown> {
  const found = value[key];
  return isObject(found) ? found : {};
}
