import { releaseHas } from "../definition/checks/kubernetes_names.ts";
import type { JsonObject, JsonValue } from "../definition/cluster_definition.ts";
import { formatEndpoint, localEndpoint } from "../definition/endpoint.ts";
import { valueAt } from "../definition/json_path.ts";
import { listKeys } from "../definition/keys/list_keys.ts";
import { writtenDefinition } from "../definition/written_definition.ts";
import { AssetsError } from "../errors.ts";
import { isObject } from "../json.ts";
import { knownSettings } from "../spec/known_settings.ts";
import { isUsableLifetime, lifetimeHint } from "../spec/certificate_specs.ts";
import { initDocuments, usesKubeProxy } from "../spec/kubeadm_documents.ts";
import { argumentValues } from "../spec/merged_settings.ts";
import { nodePaths } from "../spec/node_paths.ts";
import { releaseCatalog } from "../spec/release_catalog.ts";
import { assetPaths, type ClusterSpec } from "../spec/spec.ts";
import { compareSetting, formatSetting, type SettingChange } from "./compare_setting.ts";

/** Settings that all nodes of a running cluster share, by their path in the definition. */
export type ClusterSettings = Readonly<Record<string, JsonValue>>;

/** The part of the cluster's record with its settings. There are none before its control plane runs. */
export interface RecordedSettings {
  readonly settings?: ClusterSettings | undefined;
  /** Some nodes may have these settings, because `hakube apply` was interrupted. */
  readonly unfinished?: readonly ClusterSettings[] | undefined;
}

const apiAddress = "masterLoadBalancerAddress";

/** Settings that `hakube apply` can change in a running cluster. They include those that hakube adds itself. */
const changeable = ["apiServer", "controllerManager", "scheduler", "kubelet", "kubeProxy"] as const;

/** It can change the flags of kubelets too. But the masters of a cluster with a cloud provider keep that one. */
const kubeletFlag =
  /^kubeadm\.(?!init.*\.cloud-provider$)\w+\.nodeRegistration\.kubeletExtraArgs\./;

/** How long new certificates are valid. kubeadm reads it from the cluster when a master joins or is upgraded. */
export const lifetimeSetting = "kubeadm.clusterConfiguration.certificateValidityPeriod";

/** Settings for one run of kubeadm, which the cluster does not keep. */
const notKept = ["timeouts"] as const;

/** Masters got these once, so the user can replace them with `schedulable` and `taints` of the nodes. */
const firstTaints = "kubeadm.initConfiguration.nodeRegistration.taints";

/** The second one is recorded under its other name. */
const notRecorded: readonly string[] = ["clusterName", "podNetwork.provider"];

/** Earlier versions of hakube did not have these. */
const laterKeys = {
  podNetworkMTU: null,
  "podNetwork.encryption": null,
  "podNetwork.replaceKubeProxy": null,
};

/** `clusterName` and nodes have their own checks. Directories and names of CAs are checked together with the CAs. */
const fixedKeys = listKeys(releaseCatalog).flatMap(({ path, fixed }) =>
  fixed === undefined || notRecorded.includes(path) || path.includes("[]") ? [] : [path]
);

/**
 * The settings that Kubernetes, kubeadm and the kubelets keep. `cluster.json` records them, so that hakube notices
 * changes.
 */
export function clusterSettings({ definition, release }: ClusterSpec): ClusterSettings {
  const { masterLoadBalancerAddress: endpoint, hooks, masters } = definition;
  const { reference, source } = hooks.networkProvider;
  const [, cluster, kubelet, kubeProxy] = masters.slice(0, 1)
    .flatMap((master) => initDocuments(definition, release, master));
  const written = writtenDefinition(definition);
  const join = knownSettings(definition, "joinConfiguration");
  const joinFlags = valueAt(join, ["nodeRegistration", "kubeletExtraArgs"]) ?? [];
  return {
    [apiAddress]: formatEndpoint(endpoint),
    ...Object.fromEntries(fixedKeys.map((key) => [key, valueAt(written, key.split(".")) ?? null])),
    // The path of a custom script may change.
    "hooks.networkProvider": source === "file" ? "custom" : reference,
    "kubeadm.clusterConfiguration": without(
      knownSettings(definition, "clusterConfiguration"),
      ...changeable,
    ),
    "kubeadm.initConfiguration": without(
      knownSettings(definition, "initConfiguration"),
      ...notKept,
    ),
    // The rest of this document counts only when a node joins.
    "kubeadm.joinConfiguration": { nodeRegistration: { kubeletExtraArgs: joinFlags as JsonValue } },
    // `hakube install` updates the names in certificates.
    apiServer: without(cluster?.["apiServer"], "certSANs"),
    controllerManager: without(cluster?.["controllerManager"]),
    scheduler: without(cluster?.["scheduler"]),
    kubelet: without(kubelet, "apiVersion", "kind"),
    kubeProxy: without(kubeProxy, "apiVersion", "kind"),
  };
}

function without(value: JsonValue | undefined, ...keys: readonly string[]): JsonObject {
  if (!isObject(value)) return {};
  return Object.fromEntries(
    Object.entries(value as JsonObject).filter(([key]) => !keys.includes(key)),
  );
}

const encryptionFlag = "encryption-provider-config";

/** Whether the API servers get the keys for Secrets from a file of the user. */
function hasUserKeys(settings: ClusterSettings | undefined): boolean {
  const files = argumentValues(valueAt(settings, ["apiServer", "extraArgs"]), encryptionFlag);
  const isHakubes = (file: string) =>
    file === nodePaths.encryptionConfig && settings?.["encryptionAtRest"] !== false;
  return files.some((file) => file !== "" && !isHakubes(file));
}

function isChangeable(
  { name, to }: SettingChange,
  { settings }: RecordedSettings,
  spec: ClusterSpec,
): boolean {
  // Without their key, API servers could not read the Secrets any more.
  if (name === "encryptionAtRest") {
    return hasUserKeys(settings) ? to === false : to !== false;
  }
  if (name === `apiServer.extraArgs.${encryptionFlag}` && hasUserKeys(settings)) {
    return hasUserKeys(clusterSettings(spec));
  }
  if (name === lifetimeSetting) return true;
  // CoreDNS keeps running until the user replaces it. Only an installation could bring it back.
  if (name === "kubeadm.clusterConfiguration.dns.disabled") return to === true;
  // A network that replaces kube-proxy is the user's own, even if hakube has one with its name.
  if (name === "hooks.networkProvider") return to === "none" && !usesKubeProxy(spec.definition);
  const [, gate] = name.split("kubeadm.clusterConfiguration.featureGates.");
  // The new kubeadm would not read the cluster's settings with a gate that it has lost.
  if (gate !== undefined) return !releaseHas(spec.release.minor, "kubeadmGates", gate);
  return name === apiAddress || kubeletFlag.test(name) ||
    changeable.some((path) => name.startsWith(`${path}.`));
}

/** All settings that nodes may have. */
export function appliedSettings(
  { settings = {}, unfinished = [] }: RecordedSettings,
): ClusterSettings[] {
  return [settings, ...unfinished];
}

/** Addresses at which nodes may reach the API, although the definition has another one. */
export function oldAddresses(record: RecordedSettings, spec: ClusterSpec): string[] {
  const current = formatEndpoint(spec.definition.masterLoadBalancerAddress);
  const known = appliedSettings(record).map((settings) => settings[apiAddress]);
  return [...new Set(known)].flatMap((address) =>
    typeof address === "string" && address !== current ? [address] : []
  );
}

/**
 * The boot scripts remove the load balancer of an earlier definition, so nodes must not need it any more.
 * @throws AssetsError if `hakube apply` has to change the address of the API first
 */
export function assertSameAddress(record: RecordedSettings, spec: ClusterSpec): void {
  const { clusterName, masterLoadBalancerAddress } = spec.definition;
  const [old] = oldAddresses(record, spec);
  if (old === undefined) return;
  const line = old === localEndpoint
    ? 'loadBalancer: { "type": "local" }'
    : `masterLoadBalancerAddress: ${JSON.stringify(old)}`;
  throw new AssetsError(
    `the nodes of "${clusterName}" reach the API at ${old}, but the definition has ${
      formatEndpoint(masterLoadBalancerAddress)
    }`,
    [
      "to change the address of the API: hakube apply DEFINITION",
      `to keep it, write ${line}, then run: hakube render DEFINITION`,
    ],
  );
}

/** Returns the settings that differ from those of the running cluster, if it has recorded them. */
export function settingChanges(
  { settings }: RecordedSettings,
  spec: ClusterSpec,
): SettingChange[] {
  const current = clusterSettings(spec);
  const known: ClusterSettings = settings === undefined ? {} : { ...laterKeys, ...settings };
  return Object.entries(known).flatMap(([name, recorded]) => {
    if (!(name in current)) return [];
    // Earlier versions of hakube also recorded the settings of the API server and the timeouts here.
    const own = name.startsWith("kubeadm.")
      ? without(recorded, ...changeable, ...notKept)
      : recorded;
    return compareSetting(name, own, current[name]);
  }).filter(({ name }) => name !== firstTaints);
}

/** Whether nodes may have other settings than the definition. */
export function hasOtherSettings(record: RecordedSettings, spec: ClusterSpec): boolean {
  return !isComplete(record) || record.unfinished !== undefined ||
    settingChanges(record, spec).length > 0;
}

/** Whether the cluster may have stored another lifetime for certificates than the definition has. */
export function changesLifetime(record: RecordedSettings, spec: ClusterSpec): boolean {
  return appliedSettings(record).flatMap((settings) => settingChanges({ settings }, spec))
    .some(({ name }) => name === lifetimeSetting);
}

/** `certs renew` stores the lifetime too, although the checks of a definition only warn that command. */
function assertUsableLifetime(record: RecordedSettings, spec: ClusterSpec): void {
  const period = valueAt(spec.definition, lifetimeSetting.split(".")) ?? undefined;
  if (period === undefined || isUsableLifetime(period) || !changesLifetime(record, spec)) return;
  throw new AssetsError(
    `the running cluster would stop with certificateValidityPeriod ${formatSetting(period)}`,
    [lifetimeHint],
  );
}

/** Whether the record has all settings that `hakube apply` can change. */
export function isComplete({ settings = {} }: RecordedSettings): boolean {
  return changeable.every((name) => name in settings);
}

/**
 * @param cluster undefined if there is no cluster yet
 * @throws AssetsError with one line for each setting that differs, and that cannot change in a running cluster
 */
export function assertFixedSettings(
  cluster: RecordedSettings & { readonly clusterName: string } | undefined,
  spec: ClusterSpec,
  directory: string,
): void {
  if (cluster !== undefined) assertUsableLifetime(cluster, spec);
  const changes = cluster === undefined ? [] : settingChanges(cluster, spec)
    .filter((change) => !isChangeable(change, cluster, spec));
  if (changes.length === 0) return;
  const path = `${directory}/${assetPaths.cluster}`;
  throw new AssetsError(
    `the definition changes settings that are fixed in the running cluster "${cluster?.clusterName}"`,
    [
      ...changes.map(({ name, from, to }) =>
        `${name}: the cluster has ${formatSetting(from)}, the definition has ${formatSetting(to)}`
      ),
      "undo these changes, or create a new cluster: hakube render --assets-dir DIRECTORY DEFINITION",
      `if you have changed the cluster itself, write its new settings into ${path}`,
    ],
  );
}
