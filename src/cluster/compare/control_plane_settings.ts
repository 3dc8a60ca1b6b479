/** Reads the settings of the control plane from a ClusterConfiguration, and from the output of `kubeadm upgrade diff`. */
import { isDeepStrictEqual } from "node:util";
import type { ClusterSettings } from "../../assets/cluster_settings.ts";
import type { JsonObject } from "../../definition/cluster_definition.ts";
import { valueAt } from "../../definition/json_path.ts";
import { isObject } from "../../json.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import {
  type ControlPlaneFlags,
  controlPlanePrograms,
  type Flag,
} from "../facts/control_plane_flags.ts";

/** Whether kubeadm changes the manifests with files of the user. Then any flag in them may be intended. */
export function hasPatches({ definition }: ClusterSpec): boolean {
  return isObject(definition.kubeadm.initConfiguration["patches"]);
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
