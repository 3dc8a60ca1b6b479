import type { ClusterSettings } from "../../assets/cluster_settings.ts";
import { formatSetting, type SettingChange } from "../../assets/compare_setting.ts";
import { isNewDefault } from "../../earlier/defaults.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import type { ObservedState } from "../facts/facts.ts";
import type { Difference, SettingDifference } from "./difference.ts";

/** What all comparisons of settings need. */
export interface Comparison {
  readonly spec: ClusterSpec;
  readonly observed: ObservedState;
  /** The settings of the definition. */
  readonly wanted: ClusterSettings;
  /** Those that hakube has given to nodes before. No person has added them to the cluster. */
  readonly earlier: readonly ClusterSettings[];
}

type Program = SettingDifference["program"];

const programs = {
  controlPlane: { rule: "control-plane-configuration", configMap: "kubeadm-config" },
  kubelet: { rule: "kubelet-configuration", configMap: "kubelet-config" },
  kubeProxy: { rule: "kube-proxy-configuration", configMap: "kube-proxy" },
} as const;

/** Something in the settings of a program differs. */
export function settingDifference(program: Program, message: string): SettingDifference {
  return { rule: programs[program].rule, message, fixedBy: "settings", program };
}

/** The rule of a setting that differs only because hakube has a new default. */
export const newDefaultRule = "new-defaults";

/** Says where the cluster stores the settings of a program. It starts with a space. */
export function inConfigMap(program: Program): string {
  return ` in the ConfigMap ${programs[program].configMap}`;
}

/**
 * A setting of the definition has another value, or none.
 * @param place empty, or words after a space
 * @param isStored the cluster stores the right value, so no earlier default explains the wrong one
 */
export function wrongValue(
  program: Program,
  spec: ClusterSpec,
  place: string,
  change: SettingChange,
  isStored = false,
): SettingDifference {
  const { name, from, to } = change;
  const isNote = !isStored && isNewDefault(change, spec);
  return {
    rule: isNote ? newDefaultRule : programs[program].rule,
    message: `${name}${place} has ${shorten(formatSetting(from))} instead of ${formatSetting(to)}`,
    fixedBy: "settings",
    program,
    setting: name,
    isNote,
  };
}

/** The definition does not have this setting. @param isManual whether it never had it */
export function unwanted(
  program: Program,
  setting: string,
  place: string,
  isManual: boolean,
): SettingDifference {
  return {
    rule: isManual ? "manual-setting" : programs[program].rule,
    message: `${shorten(setting)}${place} is not in the definition`,
    fixedBy: "settings",
    program,
    isManual,
  };
}

/** The rule of settings that hakube could not read. They may differ, and a change may lose them. */
export const uncheckedRule = "settings-unchecked";

/** A request has failed, so hakube knows nothing about these settings. */
export function unchecked(message: string, node?: string): Difference {
  return { rule: uncheckedRule, node, message, fixedBy: "none" };
}

/** Limits a text from a node. */
export function shorten(text: string): string {
  return text.length > 200 ? `${text.slice(0, 200)}…` : text;
}
