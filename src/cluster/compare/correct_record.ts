import { isDeepStrictEqual } from "node:util";
import {
  type ClusterSettings,
  clusterSettings,
  isComplete,
  type RecordedSettings,
} from "../../assets/cluster_settings.ts";
import { compareWritten } from "../../assets/compare_setting.ts";
import type { JsonValue } from "../../definition/cluster_definition.ts";
import { valueAt } from "../../definition/json_path.ts";
import { isObject } from "../../json.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import {
  type ControlPlaneFlags,
  type Flag,
  parseControlPlaneFlags,
} from "../facts/control_plane_flags.ts";
import { parseYaml } from "../facts/parse_yaml.ts";
import type { StateAnswer } from "../facts/state_protocol.ts";
import { configuredFlags, hasPatches, withFlagsOf } from "./control_plane_settings.ts";
import { givenSettings } from "./given_settings.ts";

/** What each master answered, by name. */
type Answers = ReadonlyMap<string, StateAnswer<"settings">>;

/** The documents in kubeadm's ConfigMaps. One is undefined if no master could read it. */
export function storedDocuments(
  answers: Answers,
): Readonly<Record<"cluster" | "kubelet" | "kubeProxy", unknown>> {
  const stored = (key: "cluster" | "kubelet" | "kubeProxy"): unknown =>
    parseYaml([...answers.values()].map((answer) => answer[key]).find((text) => text !== "") ?? "");
  return { cluster: stored("cluster"), kubelet: stored("kubelet"), kubeProxy: stored("kubeProxy") };
}

/**
 * Compares the recorded settings with the masters. The first release of hakube recorded none, and the second one
 * recorded those of the definition for such a cluster, without changing it.
 * @returns what the cluster has; undefined if the record is right, or if no master can tell
 */
export function correctedSettings(
  record: RecordedSettings,
  spec: ClusterSpec,
  answers: Answers,
): RecordedSettings | undefined {
  const { cluster, kubelet, kubeProxy } = storedDocuments(answers);
  // During a change, masters differ from each other, and the record has all their settings.
  if (!isObject(cluster) || (isComplete(record) && record.unfinished !== undefined)) {
    return undefined;
  }
  const assumed = { ...clusterSettings(spec), ...firstGiven(answers, spec), ...record.settings };
  const masters = [...answers.values()].map(({ controlPlane }) =>
    parseControlPlaneFlags(controlPlane)
  );
  const found = {
    ...withFlagsOf(hasPatches(spec) ? [configuredFlags(cluster)] : masters, assumed),
    // In the first release, an empty `extraArgs` removed the flag for the keys.
    ...(lacksKeys(masters) && { encryptionAtRest: false }),
  };
  if (isComplete(record) && isDeepStrictEqual(found, assumed)) return undefined;
  return {
    settings: {
      ...found,
      ...(record.settings?.["masterLoadBalancerAddress"] === undefined && addressAndKeys(cluster)),
      ...ranges(cluster),
      [fixedFields]: withFieldsOf(fixedFields, cluster, assumed),
      kubelet: withFieldsOf("kubelet", kubelet, assumed),
      kubeProxy: withFieldsOf("kubeProxy", kubeProxy, assumed),
    },
    // Other things may differ too, so all nodes are checked.
    unfinished: record.unfinished ?? [],
  };
}

const fixedFields = "kubeadm.clusterConfiguration";

function firstGiven(answers: Answers, { definition }: ClusterSpec): ClusterSettings {
  const { "hooks.cloudProvider": cloud, ...others } = [...answers.values()].map(givenSettings)
    .find((settings) => "apiServer" in settings) ?? {};
  // The flag for a cloud may also be one of the user's own.
  const own = valueAt(definition.kubeadm.initConfiguration, [
    "nodeRegistration",
    "kubeletExtraArgs",
  ]);
  return cloud === undefined || own !== undefined
    ? others
    : { ...others, "hooks.cloudProvider": cloud };
}

function keyFiles(flags: readonly Flag[]): string[] {
  return flags.filter(({ name, value }) => name === "encryption-provider-config" && value !== "")
    .map(({ value }) => value);
}

/** Only the masters can tell: a restore may have brought back a ConfigMap from before the encryption. */
function lacksKeys(masters: readonly ControlPlaneFlags[]): boolean {
  const known = masters.map(({ apiServer }) => apiServer).filter((flags) => flags !== undefined);
  return known.length > 0 && known.every((flags) => keyFiles(flags).length === 0);
}

/** Replaces the fields of an assumed document that have another value in the stored one. */
function withFieldsOf(name: string, stored: unknown, settings: ClusterSettings): JsonValue {
  const assumed = settings[name] ?? {};
  if (!isObject(stored) || !isObject(assumed)) return assumed;
  const differs = (key: string, value: unknown): boolean =>
    compareWritten(`${name}.${key}`, stored[key], value).some(({ to }) => to !== undefined);
  return Object.fromEntries(
    Object.entries(assumed).map(([key, value]) => [key, differs(key, value) ? stored[key] : value])
      .filter(([, value]) => value !== undefined),
  );
}

function ranges(cluster: unknown): ClusterSettings {
  return onlyTexts({
    podNetworkCIDR: valueAt(cluster, ["networking", "podSubnet"]),
    serviceCIDR: valueAt(cluster, ["networking", "serviceSubnet"]),
    dnsDomain: valueAt(cluster, ["networking", "dnsDomain"]),
  });
}

function addressAndKeys(cluster: unknown): ClusterSettings {
  return {
    ...onlyTexts({ masterLoadBalancerAddress: valueAt(cluster, ["controlPlaneEndpoint"]) }),
    encryptionAtRest: keyFiles(configuredFlags(cluster).apiServer).includes(
      nodePaths.encryptionConfig,
    ),
  };
}

function onlyTexts(values: Readonly<Record<string, unknown>>): ClusterSettings {
  return Object.fromEntries(
    Object.entries(values).filter((entry): entry is [string, string] =>
      typeof entry[1] === "string"
    ),
  );
}
