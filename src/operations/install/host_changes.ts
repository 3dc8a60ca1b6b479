import { sha256 } from "../../assets/digest.ts";
import { findEntry } from "../../cluster/compare/compare_host.ts";
import type { NodeInEffect } from "../../cluster/facts/node_in_effect.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { allHostFiles, type HostSettings } from "../../definition/host_settings.ts";
import type { UserSecrets } from "../../runs/bundle.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import type { NodeSpec } from "../../spec/spec.ts";
import { hostEntries, type HostEntry } from "../../spec/steps/host_settings.ts";

/** Describes what the key `host` and the hooks will change on a node that has joined. One node tries these first. */
export function hostChanges(
  definition: ClusterDefinition,
  { node: { host } }: NodeSpec,
  found: NodeInEffect,
  { hostFiles }: UserSecrets,
): string[] {
  const wanted = hostEntries(host);
  const isDone = (entry: HostEntry): boolean => {
    const last = findEntry(found.host, entry);
    const file = allHostFiles(host).find(({ path }) => path === entry.name);
    if (file === undefined) return last?.value === entry.value;
    const { sha256: digest, mode } = found.files.get(file.path) ?? {};
    const content = host?.files.find((one) => one === file)?.text ?? hostFiles?.get(file.reference);
    return last !== undefined && digest === sha256(content ?? "") && mode === file.mode;
  };
  return [
    ...wanted.filter((entry) => !isDone(entry)).map((entry) =>
      describeMount(entry, host) ?? describeNew(entry)
    ),
    ...found.host.filter((entry) => !findEntry(wanted, entry)).map((entry) =>
      describeDropped(entry, found.host, wanted)
    ),
    ...found.files.has(nodePaths.hostChange) ? ["tries an interrupted change of host again"] : [],
    ...changedHooks(definition, found).map((kind) => `tries the changed hook ${kind}`),
  ];
}

function describeMount({ name }: HostEntry, host: HostSettings | undefined): string | undefined {
  const mount = host?.mounts.find(({ unit }) => unit === name);
  return mount && `mounts ${mount.device || "a disk"} at ${mount.path}`;
}

function describeNew({ kind, name, value }: HostEntry): string {
  return {
    package: `installs the package ${name}`,
    file: `writes ${name}${value && `, and restarts ${value}`}`,
    module: `loads the module ${name}`,
    sysctl: `sets ${name} to ${value}`,
    service: `starts the service ${name}`,
  }[kind];
}

function describeDropped(
  { kind, name, value }: HostEntry,
  last: readonly HostEntry[],
  wanted: readonly HostEntry[],
): string {
  const isUnit = (entry: HostEntry): boolean =>
    entry.name.replace(/\.service$/, "") === `/etc/systemd/system/${name}`;
  return {
    package: `the package ${name} is no longer listed, but stays installed`,
    file: `removes ${name}, or puts back the file that it replaced${
      value && `, and restarts ${value}`
    }`,
    module: `the module ${name} is no longer listed, but stays loaded until the next boot`,
    sysctl: `sets ${name} back to the value that it had before`,
    service: last.some(isUnit) && !wanted.some(isUnit)
      ? `turns off the service ${name}`
      : `the service ${name} is no longer listed, but keeps running`,
  }[kind];
}

/** bash keeps the text of a hook with exactly one line feed at its end. */
function changedHooks({ hooks }: ClusterDefinition, { files }: NodeInEffect): string[] {
  return (["preinstall", "postinstall"] as const).filter((kind) => {
    const hook = hooks[kind];
    return hook?.source === "file" &&
      files.get(`${nodePaths.lastHooks}/${kind}`)?.sha256 !==
        sha256(hook.text.replace(/(?<!\n)\n*$/, "\n"));
  });
}
