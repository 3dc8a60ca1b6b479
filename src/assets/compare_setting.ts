/**
 * The one comparison of settings. It decides whether two values are the same, and what counts as "no value". It does not
 * matter whether they come from the definition, the record in the assets, a ConfigMap, a snapshot or a node.
 */
import type { JsonObject, JsonValue } from "../definition/cluster_definition.ts";
import { valueAt } from "../definition/json_path.ts";
import { durationIn, goDurationPattern } from "../formats/duration.ts";
import { isObject } from "../json.ts";

/** A setting that differs. Both values are as their sources write them. */
export interface SettingChange {
  /** For example `apiServer.extraArgs.event-ttl`. */
  readonly name: string;
  /** What the cluster has. It is undefined if the document does not name the setting. */
  readonly from: JsonValue | undefined;
  /** What the cluster should have. It is undefined if the document does not name the setting. */
  readonly to: JsonValue | undefined;
}

/**
 * Compares objects key by key, and lists of arguments, volumes and variables by name.
 * @param name of the whole value, for example `kubelet` or `kubelet.maxPods`
 */
export function compareSetting(name: string, actual: unknown, wanted: unknown): SettingChange[] {
  const [from, to] = [entriesByName(actual), entriesByName(wanted)];
  const sides = [from, to];
  if (sides.some(isObject) && sides.every((one) => isObject(one) || hasNoValue(name, one))) {
    const keys = new Set(sides.filter(isObject).flatMap(Object.keys));
    return [...keys].flatMap((key) =>
      compareSetting(`${name}.${key}`, valueAt(from, [key]), valueAt(to, [key]))
    );
  }
  return isSameValue(name, from, to) ? [] : [{ name, from, to } as SettingChange];
}

/** Whether {@link compareSetting} finds no difference. */
export function isSameSetting(name: string, one: unknown, other: unknown): boolean {
  return compareSetting(name, one, other).length === 0;
}

/** Like {@link compareSetting}, for a document that kubeadm has written. What kubeadm adds itself is no difference. */
export function compareWritten(name: string, written: unknown, wanted: unknown): SettingChange[] {
  return compareSetting(name, written, wanted).filter(({ name, from, to }) => {
    const isAdded = addedByKubeadm.has(name) ||
      addedByKubeadm.has(`${name}=${formatSetting(from)}`);
    return !(isAdded && hasNoValue(name, to));
  });
}

/** Returns the part of a document from kubeadm that a definition needs in addition to the known settings. */
export function additionalSettings(name: string, written: unknown, known: unknown): JsonObject {
  const entries = Object.entries(isObject(written) ? written : {}).flatMap(([key, value]) => {
    const [field, other] = [`${name}.${key}`, valueAt(known, [key])];
    const differs = (one: unknown): boolean =>
      compareWritten(field, one, other).some((change) => !hasNoValue(change.name, change.from));
    if (!differs(value)) return [];
    if (isObject(value)) return [[key, additionalSettings(field, value, other)]];
    if (!Array.isArray(value) || !isObject(entriesByName(value))) return [[key, value]];
    // Arguments and volumes are added to those of hakube by name. Any other list replaces that of hakube.
    const groups = [...Map.groupBy(value, (entry) => valueAt(entry, ["name"])).values()];
    return [[key, groups.filter(differs).flat()]];
  });
  return Object.fromEntries(entries);
}

/** Formats a setting for people. */
export function formatSetting(value: unknown): string {
  if (value === undefined || value === null) return "no value";
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Programs in Go read these settings into structs, and write them again in their own way. */
const rewritten =
  /^(?:kubelet|kubeProxy|containerd|kubeadm\.clusterConfiguration|\w+\.extraVolumes)(?:\.|$)/;

/**
 * In a struct, `false`, `0` and an empty text are the same as no value, and the program uses its default. These fields
 * are pointers or maps, so there a zero is a choice. `tests/programs/kubernetes/kubeadm_fields_test.ts` checks the list.
 */
const fieldsWithZero = Object.entries({
  "kubelet": `
    authentication.anonymous.enabled authentication.webhook.enabled cgroupsPerQOS containerLogMaxFiles
    containerLogMaxWorkers containerLogMonitorInterval cpuCFSQuota cpuCFSQuotaPeriod cpuManagerPolicyOptions
    crashLoopBackOff.maxContainerRestartPeriod defaultPodSysctls enableControllerAttachDetach
    enableDebugFlagsHandler enableDebuggingHandlers enableProfilingHandler enableServer enableSystemLogHandler
    enableSystemLogQuery eventRecordQPS evictionHard evictionMinimumReclaim evictionSoft evictionSoftGracePeriod
    failCgroupV1 failSwapOn featureGates healthzPort imageGCHighThresholdPercent imageGCLowThresholdPercent
    iptablesDropBit iptablesMasqueradeBit kubeAPIQPS kubeReserved localStorageCapacityIsolation
    makeIPTablesUtilChains maxParallelImagePulls memoryThrottlingFactor mergeDefaultEvictionSettings
    nodeStatusMaxImages oomScoreAdj podPidsLimit qosReserved registerNode registryPullQPS resolvConf
    seccompDefault serializeImagePulls singleProcessOOMKill staticPodURLHeader systemReserved
    topologyManagerPolicyOptions tracing.endpoint tracing.samplingRatePerMillion userNamespaces.idsPerPod
  `,
  "kubeProxy": `
    conntrack.maxPerCore conntrack.min conntrack.tcpCloseWaitTimeout conntrack.tcpEstablishedTimeout featureGates
    iptables.localhostNodePorts iptables.masqueradeBit nftables.masqueradeBit oomScoreAdj
  `,
  "kubeadm.clusterConfiguration": "featureGates",
}).flatMap(([document, fields]) => fields.trim().split(/\s+/).map((one) => `${document}.${one}.`));

/** What kubeadm fills in. A name without a value stands for any value, because kubeadm derives it. */
const addedByKubeadm: ReadonlySet<string> = new Set([
  ...["kubelet", "kubeProxy", "kubeadm.clusterConfiguration"]
    .flatMap((document) => [`${document}.apiVersion`, `${document}.kind`]),
  "kubelet.authentication.anonymous.enabled=false",
  "kubelet.authentication.x509.clientCAFile=/etc/kubernetes/pki/ca.crt",
  "kubelet.clusterDNS",
  "kubelet.clusterDomain",
  "kubelet.healthzBindAddress=127.0.0.1",
  "kubelet.healthzPort=10248",
  "kubelet.resolvConf=/run/systemd/resolve/resolv.conf",
  "kubelet.staticPodPath=/etc/kubernetes/manifests",
  "kubeProxy.bindAddress=0.0.0.0",
  "kubeProxy.bindAddress=::",
  "kubeProxy.clientConnection.kubeconfig=/var/lib/kube-proxy/kubeconfig.conf",
  "kubeProxy.clusterCIDR",
  "kubeProxy.mode=iptables",
  "kubeadm.clusterConfiguration.imageRepository=registry.k8s.io",
  "kubeadm.clusterConfiguration.caCertificateValidityPeriod=87600h0m0s",
  "kubeadm.clusterConfiguration.certificateValidityPeriod=8760h0m0s",
]);

function hasNoValue(name: string, value: unknown): boolean {
  if (value === undefined || value === null) return true;
  // Helm is the only reader for which an empty list differs from none.
  if (Array.isArray(value)) return value.length === 0 && !name.startsWith("podNetwork.");
  const isZero = value === false || value === 0 || value === "" || parseDuration(value) === 0;
  return isZero && rewritten.test(name) &&
    !fieldsWithZero.some((field) => `${name}.`.startsWith(field));
}

function isSameValue(name: string, one: unknown, other: unknown): boolean {
  if (one === other || (hasNoValue(name, one) && hasNoValue(name, other))) return true;
  if (Array.isArray(one) && Array.isArray(other)) {
    return one.length === other.length &&
      one.every((item, index) => isSameSetting(name, item, other[index]));
  }
  return rewritten.test(name) &&
    [parseDuration, parseBytes].some((parse) =>
      parse(one) !== undefined && parse(one) === parse(other)
    );
}

/** Turns `[{ name: "v", value: "2" }]` into `{ v: "2" }`. An argument may occur more than once. */
function entriesByName(value: unknown): unknown {
  if (!Array.isArray(value) || value.length === 0) return value;
  if (!value.every((entry) => isObject(entry) && typeof entry["name"] === "string")) return value;
  const groups = Map.groupBy(value, ({ name }) => name);
  return Object.fromEntries([...groups].map(([name, group]) => {
    const values = group.map(({ name: _name, ...others }) =>
      Object.keys(others).join() === "value" ? others.value : others
    );
    return [name, values.length === 1 ? values[0] : values];
  }));
}

/** Go writes `1h` as `1h0m0s`. @returns nanoseconds, or undefined if the value is not a duration */
function parseDuration(value: unknown): number | undefined {
  if (typeof value !== "string" || !goDurationPattern.test(value)) return undefined;
  return Math.round(durationIn("ns", value)) * (value.startsWith("-") ? -1 : 1);
}

/** Kubernetes writes `1024Mi` as `1Gi`, and `1` as `"1"`. @returns undefined if the value is not such a quantity */
function parseBytes(value: unknown): number | undefined {
  if (typeof value !== "string") return typeof value === "number" ? value : undefined;
  const [, number, prefix, binary] = /^(\d+(?:\.\d+)?)(?:([kKMGT])(i?))?$/.exec(value) ?? [];
  if (number === undefined) return undefined;
  const power = prefix === undefined ? 0 : "KMGT".indexOf(prefix.toUpperCase()) + 1;
  return Number(number) * (binary ? 1024 : 1000) ** power;
}
