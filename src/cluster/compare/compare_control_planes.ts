import { type ClusterSettings, settingChanges } from "../../assets/cluster_settings.ts";
import type { SettingChange } from "../../assets/compare_setting.ts";
import { earlierFlags } from "../../earlier/defaults.ts";
import { isObject } from "../../json.ts";
import { knownOr } from "../observation.ts";
import {
  type ControlPlaneFlags,
  controlPlanePrograms,
  parseControlPlaneFlags,
  parseRunningFlags,
  programNames,
} from "../facts/control_plane_flags.ts";
import type { NodeInEffect } from "../facts/node_in_effect.ts";
import { parseYaml } from "../facts/parse_yaml.ts";
import {
  changedLines,
  configuredFlags,
  controlPlaneSettings,
  hasPatches,
  removedSettings,
  withFlagsOf,
} from "./control_plane_settings.ts";
import type { Difference, SettingDifference } from "./difference.ts";
import {
  type Comparison,
  inConfigMap,
  settingDifference,
  shorten,
  unchecked,
  unwanted,
  wrongValue,
} from "./setting_differences.ts";

const program = "controlPlane";

/** Compares the API servers, controller managers and schedulers, and what the cluster stores for new masters. */
export function compareControlPlanes(comparison: Comparison): SettingDifference[] {
  const { spec, observed, wanted } = comparison;
  const document = parseYaml(knownOr(observed.stored, undefined)?.cluster ?? "");
  const stored = isObject(document) ? document as ClusterSettings : undefined;
  return [
    ...(observed.stored.kind !== "known" ? [] : compareStored(stored, comparison)),
    ...spec.definition.masters.flatMap(({ nodeName }) => {
      const found = observed.nodes.get(nodeName)?.controlPlane;
      if (found === undefined) return [];
      return [
        ...compareMaster(found, stored ?? wanted, comparison),
        ...replacedLines(found, nodeName, comparison),
      ]
        .map((difference) => ({ ...difference, node: nodeName }));
    }),
  ];
}

/** Finds the masters on which kubeadm could not compare. It cannot without its ConfigMap or a manifest, which is reported. */
export function uncheckedManifests({ spec, observed }: Comparison): Difference[] {
  if (!knownOr(observed.stored, undefined)?.cluster || hasPatches(spec)) return [];
  return spec.definition.masters.flatMap(({ nodeName }) => {
    const found = observed.nodes.get(nodeName)?.controlPlane;
    if (found?.manifests !== "") return [];
    const programs = Object.keys(parseControlPlaneFlags(found.controlPlane));
    return programs.length < controlPlanePrograms.length ? [] : [
      unchecked("kubeadm upgrade diff failed, so its manifests are not fully compared", nodeName),
    ];
  });
}

function lacking(message: string): SettingDifference {
  return settingDifference(program, message);
}

function compareStored(
  stored: ClusterSettings | undefined,
  comparison: Comparison,
): SettingDifference[] {
  const { spec, wanted } = comparison;
  const place = inConfigMap(program);
  if (stored === undefined) return [lacking(`the settings${place} are missing`)];
  const flags = configuredFlags(stored);
  const present = controlPlaneSettings(stored);
  return [
    ...changedFlags(flags, comparison).map((change) => wrongValue(program, spec, place, change)),
    ...controlPlaneSettings(wanted)
      .filter((setting) => !setting.startsWith("--") && !present.includes(setting))
      .map((setting) => lacking(`${setting} is missing${place}`)),
    ...additional(present, flags, place, comparison),
  ];
}

/** @param stored the settings that all masters should have until the next change */
function compareMaster(
  found: NodeInEffect["controlPlane"],
  stored: ClusterSettings,
  comparison: Comparison,
): SettingDifference[] {
  const { spec } = comparison;
  const written = parseControlPlaneFlags(found.controlPlane);
  const missing = controlPlanePrograms.filter((one) => written[one] === undefined)
    .map((one) => lacking(`its manifest of ${programNames[one]} is missing or damaged`));
  const own = (one: SettingDifference): SettingDifference => ({ ...one, isOwn: true });
  if (hasPatches(spec)) return missing.map(own);
  const common = changedFlags(configuredFlags(stored), comparison);
  // A program can run with other flags than its manifest has, for example from a copy of that file.
  const changes = [parseRunningFlags(found.running), written]
    .flatMap((flags) => changedFlags(flags, comparison));
  const place = " in /etc/kubernetes/manifests";
  const storedSettings = controlPlaneSettings(stored);
  const removed = removedSettings(found.manifests);
  return [
    ...new Map(changes.toReversed().map((change) => [change.name, change])).values()
      .map((change) => {
        const inCluster = common.find(({ name }) => name === change.name);
        const difference = wrongValue(program, spec, "", change, inCluster === undefined);
        const isShared = inCluster !== undefined &&
          (difference.isNote || inCluster.from === change.from);
        return { ...difference, isOwn: !isShared, isEdit: isHandSet(change, removed, comparison) };
      }),
    ...[
      ...missing,
      ...additional(removed, written, place, comparison),
      ...deletedSettings(found.manifests)
        .filter((setting) => !setting.startsWith("--") || !storedSettings.includes(setting))
        .map((setting) => ({ ...lacking(`${shorten(setting)} is missing${place}`), isEdit: true })),
    ].map(own),
  ];
}

/** Whether a person has written this value of a flag into a manifest. Neither kubeadm nor hakube would have. */
function isHandSet(
  { name, from = [] }: SettingChange,
  removed: readonly string[],
  { earlier }: Comparison,
): boolean {
  const known = [...earlier.flatMap(controlPlaneSettings), ...earlierFlags];
  return [from].flat().map((value) => `--${name.split(".extraArgs.")[1]}=${value}`)
    .some((flag) => removed.includes(flag) && !known.includes(flag));
}

/** Finds another image, or another path of a volume or a probe, than kubeadm would write. */
function replacedLines(
  { manifests, controlPlane }: NodeInEffect["controlPlane"],
  nodeName: string,
  { spec, observed }: Comparison,
): SettingDifference[] {
  // An upgrade replaces the manifests one by one, and the kubelet last.
  const kubelet = knownOr(observed.kubernetesNodes, []).find(({ name }) => name === nodeName)
    ?.version;
  if (hasPatches(spec) || !controlPlane.includes(`kube-apiserver:v${kubelet}\n`)) return [];
  const added = changedLines(manifests, "+");
  return ["image: ", "path: "].filter((key) => added.some((line) => line.startsWith(key)))
    .flatMap((key) => changedLines(manifests, "-").filter((line) => line.startsWith(key)))
    .map((line) => ({
      ...lacking(`${shorten(line)} in /etc/kubernetes/manifests is not what kubeadm would write`),
      isOwn: true,
      isEdit: true,
    }));
}

/** The flags of the definition that have other values. */
function changedFlags(flags: ControlPlaneFlags, { spec, wanted }: Comparison): SettingChange[] {
  return settingChanges({ settings: withFlagsOf([flags], wanted) }, spec);
}

/** The settings that the definition does not have. Another value for one of its flags does not count. */
function additional(
  settings: readonly string[],
  flags: ControlPlaneFlags,
  place: string,
  { wanted, earlier }: Comparison,
): SettingDifference[] {
  const defined = [wanted, withFlagsOf([flags], wanted)].flatMap(controlPlaneSettings);
  const known = earlier.flatMap(controlPlaneSettings);
  return settings.filter((setting) => ![...defined, ...earlierFlags].includes(setting))
    .map((setting) => unwanted(program, setting, place, !known.includes(setting)));
}

/** The flags and volumes that kubeadm would add to a manifest. It mounts some directories only if they exist. */
function deletedSettings(diff: string): string[] {
  const nameOf = (setting: string): string => setting.replace(/=.*/s, "");
  const replaced = removedSettings(diff).map(nameOf);
  return changedLines(diff, "+").filter((line) =>
    /^(--|mountPath: \/(etc\/kubernetes|var\/log)\/)/.test(line) && !replaced.includes(nameOf(line))
  );
}
