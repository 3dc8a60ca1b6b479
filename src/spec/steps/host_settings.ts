import { allHostFiles, type HostSettings } from "../../definition/host_settings.ts";
import { nodePaths } from "../node_paths.ts";
import type { FileSpec } from "../spec.ts";
import { filesForMounts } from "./mounts_at_boot.ts";
import { fileSpec, type NodeStep } from "./node_step.ts";

export const hostSettings: NodeStep = {
  name: "host-settings",
  does:
    "Gives the machine the packages, files, kernel modules, sysctls, mounts and services of the key " +
    "host. It undoes the change if hakube cannot log in again, or if a node that has joined does not work afterwards.",
  decides: "In a running cluster, hakube lets one node try a change before the others get it.",
  appliesTo: (_, { host }) => host !== undefined,
  code: (_, { joinsItself }) =>
    joinsItself
      ? { seconds: 900, hook: "set_up_host" }
      : { seconds: 1800, probe: "host_has_settings", action: "apply_host_settings" },
  // The node puts back the files that it had before.
  keepsFilesAtReset: true,
  // On other nodes, the step `host` loads the library, because it also undoes the settings of an earlier definition.
  library: (_, { joinsItself, host }) =>
    joinsItself
      ? ["steps/host_settings_once", host?.mounts.length !== 0 && "steps/mounts shared/mount_state"]
      : [],
  files: (_, { host }) => host ? hostFiles(host) : [],
  packages: (_, { host }) => host?.packages ?? [],
};

/** One line of the list that a node follows, and that `status` compares it with. */
export interface HostEntry {
  readonly kind: "package" | "file" | "module" | "sysctl" | "service";
  readonly name: string;
  /** Its state, as `entry_state` in the library prints it. For a file, the service that it restarts. */
  readonly value: string;
}

/** Lists what a node has to have. */
export function hostEntries(host: HostSettings | undefined): HostEntry[] {
  if (host === undefined) return [];
  const entry = (kind: HostEntry["kind"], name: string, value = ""): HostEntry => ({
    kind,
    name,
    value,
  });
  return [
    ...host.packages.map((name) => entry("package", name, "installed")),
    ...allHostFiles(host).map(({ path, restart }) => entry("file", path, restart)),
    ...host.modules.map((name) => entry("module", name, "loaded")),
    ...Object.entries(host.sysctl).map(([name, value]) => entry("sysctl", name, `${value}`)),
    ...host.services.map((name) => entry("service", name, "active and enabled")),
  ];
}

function hostFiles(host: HostSettings): FileSpec[] {
  const step = hostSettings.name;
  const list = (path: string, lines: readonly string[]): FileSpec[] =>
    lines.length === 0
      ? []
      : [fileSpec(step, path, ["# Written by hakube.", ...lines, ""].join("\n"))];
  return [
    ...list(
      nodePaths.hostList,
      hostEntries(host).map(({ kind, name, value }) => `${kind} ${name} ${value}`.trim()),
    ),
    ...list(nodePaths.hostModules, host.modules),
    ...list(
      nodePaths.hostSysctls,
      Object.entries(host.sysctl).map((setting) => setting.join(" = ")),
    ),
    ...Object.entries(filesForMounts(host)).flatMap(([path, lines]) => list(path, lines)),
    ...host.files.map(({ path, mode, text, reference }) => ({
      step,
      path,
      mode,
      content: text,
      reference,
    })),
  ];
}
