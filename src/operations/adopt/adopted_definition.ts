import type { JsonObject, JsonValue } from "../../definition/cluster_definition.ts";
import { compareVersions, minorVersion } from "../../definition/version.ts";
import { isObject, parseJson } from "../../json.ts";
import { mergeConfiguration } from "../../plan/merge_configuration.ts";
import { networkProviders } from "../../plan/network/network_providers.ts";
import { nodePaths } from "../../plan/node_paths.ts";
import { etcdSha256 } from "../../plan/etcd_checksums.ts";
import { ownSettings } from "../../cluster/settings/manual_settings.ts";
import { type KubernetesNode, parseNodes } from "../../cluster/state/cluster_state.ts";
import { parseYaml } from "../../cluster/state/parse_yaml.ts";
import type { StateAnswer } from "../../cluster/state/state_protocol.ts";
import type { ClusterSettings } from "../../assets/cluster_settings.ts";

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
  const names = objectAt(configuration, "apiServer")["certSANs"];
  const isAudited = argumentsOf(configuration, "apiServer")
    .some(({ name }) => `${name}`.startsWith("audit-"));
  const { masters, workers } = describeNodes(written, cluster);
  return {
    ...kept,
    clusterName,
    // A kubeadm cluster without this address has a single master. Then the definition does not need the address either.
    ...(controlPlaneEndpoint === undefined
      ? {}
      : { masterLoadBalancerAddress: controlPlaneEndpoint }),
    ...(Array.isArray(names) && names.length > 0 ? { masterFQDNs: names } : {}),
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
    return index < 0 ? known.length : index;
  };
  const describe = (node: KubernetesNode) => {
    const { address, name, taints } = node;
    const isMaster = masterNames(adoption).has(name);
    const { nodeName: _name, ...written } = known[order(node)] ?? {};
    return {
      nodeName: name,
      privateIP: address,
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
  return new Set(masters.split("\n").map((line) => line.replace("node/", "")));
}

/** The newest patch release that hakube can install. It is never older than the running one: etcd cannot be downgraded. */
function etcdVersion(cluster: KubeadmCluster): string {
  const running = runningEtcd(cluster.adoption);
  return Object.keys(etcdSha256).filter((version) =>
    minorVersion(version) === minorVersion(running) && compareVersions(version, running) >= 0
  ).toSorted(compareVersions).at(-1) ?? running;
}

/** The version of etcd in the static pod; empty if it does not answer. */
export function runningEtcd({ etcdVersion }: StateAnswer<"adoption">): string {
  const answer = parseJson(etcdVersion);
  const version = isObject(answer) ? answer["etcdserver"] : undefined;
  return typeof version === "string" && /^\d+\.\d+\.\d+$/.test(version) ? version : "";
}

/** `none` stands for a network that hakube does not know, and leaves alone. */
function networkProvider(written: WrittenDefinition, cluster: KubeadmCluster): string {
  const running = new Set(cluster.adoption.workloads.split("\n"));
  // hakube's own networks need kube-proxy.
  const hasKubeProxy = objectAt(clusterConfiguration(cluster), "proxy")["disabled"] !== true;
  const found = networkProviders.find(({ namespace, workloads }) =>
    hasKubeProxy &&
    workloads.filter((workload) => workload.startsWith("daemonset/"))
      .every((workload) => running.has(`${namespace}/${workload.replace("daemonset/", "")}`))
  );
  const own = objectAt(written, "hooks")["networkProvider"];
  return found?.name ?? (typeof own === "string" && own.includes("/") ? own : "none");
}

/**
 * Adds the Kubernetes settings of a running cluster that differ from hakube's.
 * @param defaults hakube's settings for the same definition
 */
export function addOwnSettings(
  written: WrittenDefinition,
  cluster: KubeadmCluster,
  defaults: ClusterSettings,
): WrittenDefinition {
  const running = runningSettings(cluster);
  const own = (key: string) => ownSettings(running[key], defaults[key], key === "kubelet");
  const components = ["apiServer", "controllerManager", "scheduler"]
    .map((key) => [key, own(key)] as const);
  const documents: JsonObject = {
    clusterConfiguration: Object.fromEntries(withoutEmpty([
      ...Object.entries(ownSettings(generalSettings(cluster), {})),
      ...components,
    ])),
    kubeletConfiguration: own("kubelet"),
    kubeProxyConfiguration: own("kubeProxy"),
  };
  const kubeadm = mergeConfiguration(
    Object.fromEntries(withoutEmpty(Object.entries(documents))),
    objectAt(written, "kubeadm") as JsonObject,
  );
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
    kubelet: ownSettings(parseYaml(cluster.settings.kubelet), {}, true),
    kubeProxy: ownSettings(parseYaml(cluster.settings.kubeProxy), {}),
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
export function clusterObstacles(cluster: KubeadmCluster): string[] {
  const configuration = clusterConfiguration(cluster);
  const { certificatesDir = nodePaths.kubernetesPKI } = configuration;
  const kubelet = parseYaml(cluster.settings.kubelet);
  const cgroupDriver = isObject(kubelet) ? kubelet["cgroupDriver"] : undefined;
  const { podSubnet, serviceSubnet } = objectAt(configuration, "networking");
  const encrypts = argumentsOf(configuration, "apiServer")
    .some(({ name }) => name === "encryption-provider-config");
  return [
    Object.keys(configuration).length === 0 &&
    "it has no ConfigMap kubeadm-config, so kubeadm did not create it",
    isObject(objectAt(configuration, "etcd")["external"]) &&
    "its etcd is external; hakube takes over only the etcd that kubeadm runs on the masters",
    certificatesDir !== nodePaths.kubernetesPKI && `its certificates are in ${certificatesDir}`,
    `${podSubnet},${serviceSubnet}`.includes(":") && "it uses IPv6",
    encrypts && "it encrypts Secrets with its own configuration (encryption-provider-config)",
    cgroupDriver !== "systemd" &&
    `its kubelets use the cgroup driver ${cgroupDriver ?? "cgroupfs"}`,
    !cluster.adoption.workloads.split("\n").includes("kube-system/coredns") &&
    "it has no Deployment coredns in the namespace kube-system",
    cluster.containerdVersion === "" &&
    "its masters do not have the package containerd.io; hakube supports no other container runtime",
  ].filter((reason) => reason !== false);
}

/** Flags that kubeadm gives to etcd. hakube's service has the same settings. */
const etcdFlags =
  /^--(name|data-dir=\/var\/lib\/etcd$|(initial-)?advertise-|initial-cluster|listen-(client|peer)-|listen-metrics-urls=http:\/\/127\.0\.0\.1:2381$|(peer-)?(cert-file|key-file|client-cert-auth|trusted-ca-file)|snapshot-count=10000$|feature-gates=InitialCorruptCheck=true$|(experimental-)?watch-progress-notify-interval=5s$|experimental-initial-corrupt-check=true$)/;

/** Flags and environment variables of a master's etcd that hakube cannot keep: `--quota-backend-bytes=8589934592`. */
export function foreignEtcdFlags({ etcd }: StateAnswer<"adoption">): string[] {
  return [...etcd.matchAll(/^ +- (?:name: (?=ETCD_))?((?:--|ETCD_).*)$/gm)].map(([, flag = ""]) =>
    flag
  )
    .filter((flag) => !etcdFlags.test(flag));
}

function clusterConfiguration({ settings }: KubeadmCluster): Record<string, unknown> {
  const document = parseYaml(settings.cluster);
  return isObject(document) ? document : {};
}

function objectAt(value: WrittenDefinition, key: string): Record<string, unknown> {
  const found = value[key];
  return isObject(found) ? found : {};
}
