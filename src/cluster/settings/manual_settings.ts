import { isDeepStrictEqual } from "node:util";
import { type ClusterSettings, clusterSettings } from "../../assets/cluster_settings.ts";
import { earlierFlags } from "../../assets/earlier_releases/defaults.ts";
import type { JsonObject, JsonValue } from "../../definition/cluster_definition.ts";
import { valueAt } from "../../definition/json_path.ts";
import { PreconditionError } from "../../errors.ts";
import { isObject } from "../../json.ts";
import type { ClusterPlan } from "../../plan/plan.ts";
import type { StateAnswer } from "../state/state_protocol.ts";
import { isSameValue } from "./compare_fields.ts";
import { givenSettings } from "./given_settings.ts";
import { hasPatches, storedDocuments } from "./settings_in_effect.ts";

export interface ManualSettingsOptions {
  /** What each master answered, by name. */
  readonly answers: ReadonlyMap<string, StateAnswer<"settings">>;
  readonly plan: ClusterPlan;
  /** The settings that hakube has given to nodes before, as far as it knows. */
  readonly applied: readonly ClusterSettings[];
}

/**
 * Finds settings that a person changed in the cluster or on a master, and that hakube would replace.
 * @returns one line each
 */
export function manualSettings({ answers, plan, applied }: ManualSettingsOptions): string[] {
  const known = [clusterSettings(plan), ...applied, ...[...answers.values()].map(givenSettings)];
  const knownSettings = new Set([...known.flatMap(controlPlaneSettings), ...earlierFlags]);
  const { cluster, kubelet, kubeProxy } = storedDocuments(answers);
  return [
    // kubeadm would also list the patches.
    ...(hasPatches(plan) ? [] : [...answers]).flatMap(([name, { manifests }]) =>
      removedSettings(manifests).filter((setting) => !knownSettings.has(setting))
        .map((setting) => `${name}: ${setting} in /etc/kubernetes/manifests`)
        .concat(manifests === "" ? [`${name}: unknown, because kubeadm upgrade diff failed`] : [])
    ),
    ...(isObject(cluster) ? controlPlaneSettings(cluster) : [])
      .filter((setting) => !knownSettings.has(setting))
      .map((setting) => `${setting} in the ConfigMap kubeadm-config`),
    ...unknownFields(kubelet, known.map(({ kubelet }) => kubelet))
      .map((field) => `${field} in the ConfigMap kubelet-config`),
    ...unknownFields(kubeProxy, known.map(({ kubeProxy }) => kubeProxy))
      .map((field) => `${field} in the ConfigMap kube-proxy`),
  ];
}

/** @throws PreconditionError if a person has changed settings that hakube would replace */
export function assertNoManualSettings(clusterName: string, options: ManualSettingsOptions): void {
  const found = manualSettings(options);
  if (found.length === 0) return;
  throw lostSettingsError(
    clusterName,
    found,
    "to remove them, delete them in the files and ConfigMaps above",
  );
}

/** @param found one line per setting @param removal the hint that says how to remove them */
export function lostSettingsError(
  clusterName: string,
  found: readonly string[],
  removal: string,
): PreconditionError {
  return new PreconditionError(
    `"${clusterName}" has settings that are not in the definition, and would be lost`,
    [
      ...found,
      "to keep them, add them to kubeadm in the definition, then run: hakube render DEFINITION",
      removal,
    ],
  );
}

/** Returns the arguments, volumes and variables in a ClusterConfiguration, as they look in a manifest. */
export function controlPlaneSettings(configuration: Readonly<Record<string, unknown>>): string[] {
  return ["apiServer", "controllerManager", "scheduler"].flatMap((component) => {
    const settings = configuration[component];
    const entries = (key: string): Record<string, unknown>[] => {
      const list: unknown = isObject(settings) ? settings[key] : undefined;
      return Array.isArray(list) ? list.filter(isObject) : [];
    };
    return [
      ...entries("extraArgs").map(({ name, value }) => `--${name}=${value}`),
      ...entries("extraVolumes").map(({ mountPath }) => `mountPath: ${mountPath}`),
      ...entries("extraEnvs").map(({ name }) => `environment variable ${name}`),
    ];
  });
}

/** Returns the arguments and volumes that a diff removes, and does not add in another place. */
export function removedSettings(diff: string): string[] {
  return changedLines(diff, "-").filter((line) => /^(?:--|mountPath: )/.test(line));
}

/** Returns the lines of YAML that a diff only removes or only adds, without indentation, list marks and outer quotes. */
export function changedLines(diff: string, sign: "-" | "+"): string[] {
  const lines = (wanted: string): string[] =>
    [...diff.matchAll(/^([-+]) +(?:- )?(["']?)(.*?)\2$/gm)]
      .flatMap(([, found, , text = ""]) => found === wanted ? [text] : []);
  const moved = new Set(lines(sign === "-" ? "+" : "-"));
  return lines(sign).filter((line) => !moved.has(line));
}

/** What kubeadm itself adds to the documents of the kubelet and of kube-proxy. */
const kubeadmFields: ReadonlySet<string> = new Set([
  "apiVersion",
  "kind",
  "authentication.x509.clientCAFile=/etc/kubernetes/pki/ca.crt",
  "clusterDNS",
  "clusterDomain",
  "healthzBindAddress=127.0.0.1",
  "healthzPort=10248",
  "resolvConf=/run/systemd/resolve/resolv.conf",
  "staticPodPath=/etc/kubernetes/manifests",
  "bindAddress=0.0.0.0",
  "bindAddress=::",
  "clientConnection.kubeconfig=/var/lib/kube-proxy/kubeconfig.conf",
  "clusterCIDR",
  "mode=iptables",
  "imageRepository=registry.k8s.io",
  "caCertificateValidityPeriod=87600h0m0s",
  "certificateValidityPeriod=8760h0m0s",
]);

function isSetByKubeadm(path: string, value: unknown): boolean {
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return kubeadmFields.has(path) || kubeadmFields.has(`${path}=${text}`) ||
    isSameValue(undefined, value);
}

/** For the kubelet, kubeadm writes only durations and these fields without a value. It leaves out all others. */
const alwaysWritten = /^(?:logging\.|containerRuntimeEndpoint$)/;

/** For kube-proxy, it writes all fields. Only these are null without a value, so that zero and false mean something. */
const nullByDefault =
  /^(?:featureGates\.|conntrack\.(?:maxPerCore|min|tcp\w+Timeout)$|oomScoreAdj$|\w+\.(?:localhostNodePorts|masqueradeBit)$)/;

/** Whether a value such as false or 0 was chosen, and does not stand for the default. */
function isChosenZero(path: string, value: JsonValue, isKubelet: boolean): boolean {
  if (value === null || !isSameValue(undefined, value)) return false;
  return isKubelet ? value !== "0s" && !alwaysWritten.test(path) : nullByDefault.test(path);
}

/**
 * Returns the part of a document that was set by a person, and that differs from the known document.
 * @param isKubelet whether it is a KubeletConfiguration
 */
export function ownSettings(
  actual: unknown,
  known: unknown,
  isKubelet = false,
  path = "",
): JsonObject {
  if (!isObject(actual)) return {};
  return Object.fromEntries(
    Object.entries(actual as JsonObject).flatMap(([key, value]): [string, JsonValue][] => {
      const field = path === "" ? key : `${path}.${key}`;
      const other = isObject(known) ? known[key] : undefined;
      if (isObject(value)) {
        const own = ownSettings(value, other, isKubelet, field);
        return Object.keys(own).length === 0 ? [] : [[key, own]];
      }
      if (Array.isArray(value) && Array.isArray(other)) {
        // A list of values, such as cipher suites, replaces that of hakube.
        if (value.some((item) => !isObject(item))) {
          return isDeepStrictEqual(other, value) ? [] : [[key, value]];
        }
        const own = value.filter((item) => !other.some((one) => isDeepStrictEqual(one, item)));
        return own.length === 0 ? [] : [[key, own]];
      }
      if (isChosenZero(field, value, isKubelet)) return other === value ? [] : [[key, value]];
      return isSetByKubeadm(field, value) || isSameValue(other, value) ? [] : [[key, value]];
    }),
  );
}

/**
 * Returns the switches that a person has turned off, and that none of the known documents turns off. `unknownFields()`
 * cannot tell them from those without a value.
 */
export function unknownSwitches(
  program: "kubelet" | "kubeProxy",
  actual: unknown,
  known: readonly unknown[],
  path: readonly string[] = [],
): string[] {
  if (isObject(actual)) {
    return Object.entries(actual)
      .flatMap(([key, value]) => unknownSwitches(program, value, known, [...path, key]));
  }
  const field = path.join(".");
  const isChosen = actual === false && field !== "authentication.anonymous.enabled" &&
    isChosenZero(field, actual, program === "kubelet");
  return isChosen && !known.some((one) => valueAt(one, path) === false) ? [`${field}=false`] : [];
}

/** Returns the fields of a document that have a value, but none of the known documents has the same. */
export function unknownFields(actual: unknown, known: readonly unknown[], path = ""): string[] {
  if (isObject(actual)) {
    return Object.entries(actual).flatMap(([key, value]) =>
      unknownFields(
        value,
        known.map((document) => isObject(document) ? document[key] : undefined),
        path === "" ? key : `${path}.${key}`,
      )
    );
  }
  if (isSetByKubeadm(path, actual)) return [];
  const isKnown = known.some((value) =>
    Array.isArray(value)
      ? JSON.stringify(value) === JSON.stringify(actual)
      : isSameValue(value, actual)
  );
  return isKnown ? [] : [`${path}=${typeof actual === "string" ? actual : JSON.stringify(actual)}`];
}
