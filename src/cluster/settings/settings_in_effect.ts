import { isDeepStrictEqual } from "node:util";
import {
  type ClusterSettings,
  clusterSettings,
  isComplete,
  type RecordedSettings,
} from "../../assets/cluster_settings.ts";
import type { JsonObject, JsonValue } from "../../definition/cluster_definition.ts";
import { valueAt } from "../../definition/json_path.ts";
import { isObject } from "../../json.ts";
import { nodePaths } from "../../plan/node_paths.ts";
import type { ClusterPlan } from "../../plan/plan.ts";
import {
  type ControlPlaneFlags,
  controlPlanePrograms,
  type Flag,
  parseControlPlaneFlags,
} from "../state/control_plane_flags.ts";
import { parseYaml } from "../state/parse_yaml.ts";
import type { StateAnswer } from "../state/state_protocol.ts";
import { differentFields } from "./compare_fields.ts";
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

/** Whether kubeadm changes the manifests with files of the user. Then any flag in them may be intended. */
export function hasPatches({ definition }: ClusterPlan): boolean {
  return isObject(definition.kubeadm.initConfiguration["patches"]);
}

/**
 * Compares the recorded settings with the masters. The first release of hakube recorded none, and the second one
 * recorded those of the definition for such a cluster, without changing it.
 * @returns what the cluster has; undefined if the record is right, or if no master can tell
 */
export function correctedSettings(
  record: RecordedSettings,
  plan: ClusterPlan,
  answers: Answers,
): RecordedSettings | undefined {
  const { cluster, kubelet, kubeProxy } = storedDocuments(answers);
  // During a change, masters differ from each other, and the record has all their settings.
  if (!isObject(cluster) || (isComplete(record) && record.unfinished !== undefined)) {
    return undefined;
  }
  const assumed = { ...clusterSettings(plan), ...firstGiven(answers, plan), ...record.settings };
  const masters = [...answers.values()].map(({ controlPlane }) =>
    parseControlPlaneFlags(controlPlane)
  );
  const found = {
    ...withFlagsOf(hasPatches(plan) ? [configuredFlags(cluster)] : masters, assumed),
    // In hakube 0.1.0, an empty `extraArgs` removed the flag for the keys.
    ...(lacksKeys(masters) && { encryptionAtRest: false }),
  };
  if (isComplete(record) && isDeepStrictEqual(found, assumed)) return undefined;
  return {
    settings: {
      ...found,
      ...(record.settings?.["masterLoadBalancerAddress"] === undefined && addressAndKeys(cluster)),
      ...ranges(cluster),
      [fixedFields]: withFieldsOf(cluster, assumed[fixedFields]),
      kubelet: withFieldsOf(kubelet, assumed["kubelet"]),
      kubeProxy: withFieldsOf(kubeProxy, assumed["kubeProxy"]),
    },
    // Other things may differ too, so all nodes are checked.
    unfinished: record.unfinished ?? [],
  };
}

const fixedFields = "kubeadm.clusterConfiguration";

function firstGiven(answers: Answers, { definition }: ClusterPlan): ClusterSettings {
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

/** The flags in a ClusterConfiguration, or in settings. */
export function configuredFlags(configuration: unknown): Required<ControlPlaneFlags> {
  const flags = (program: string): Flag[] => {
    const list = valueAt(configuration, [program, "extraArgs"]);
    return (Array.isArray(list) ? list : []).filter(isObject)
      .map(({ name, value = "" }) => ({ name: `${name}`, value: `${value}` }));
  };
  return {
    apiServer: flags("apiServer"),
    controllerManager: flags("controllerManager"),
    scheduler: flags("scheduler"),
  };
}

/** Where a master has another value for a flag of these settings, or none, the result has it too. */
export function withFlagsOf(
  masters: readonly ControlPlaneFlags[],
  settings: ClusterSettings,
): ClusterSettings {
  const expected = configuredFlags(settings);
  const changed = controlPlanePrograms.flatMap((program) => {
    const known = masters.map((master) => master[program]).filter((flags) => flags !== undefined);
    const extraArgs = [...Map.groupBy(expected[program], ({ name }) => name)]
      .flatMap(([name, wanted]) =>
        known.map((flags) => flags.filter((flag) => flag.name === name))
          .find((found) => !isDeepStrictEqual(valuesOf(found), valuesOf(wanted))) ?? wanted
      );
    return isDeepStrictEqual(new Set(extraArgs), new Set(expected[program]))
      ? []
      : [[program, { ...settings[program] as JsonObject, extraArgs }]];
  });
  return { ...settings, ...Object.fromEntries(changed) };
}

function valuesOf(flags: readonly Flag[]): Set<string> {
  return new Set(flags.map(({ value }) => value));
}

/** Replaces the fields of a document that differ in the stored one. */
function withFieldsOf(stored: unknown, assumed: JsonValue = {}): JsonValue {
  if (!isObject(stored) || !isObject(assumed)) return assumed;
  return Object.fromEntries(
    Object.entries(assumed).map(([key, value]) =>
      [key, differentFields(value, stored[key]).length === 0 ? value : stored[key]] as const
    ).filter(([, value]) => value !== undefined),
  ) as JsonObject;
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
