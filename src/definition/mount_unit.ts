/**
 * Translates an entry of `host.mounts` into systemd's files. An entry is written as in `/etc/fstab`, but a unit does not
 * understand all of that. So this does what systemd's generator does with a line of that file.
 */

import type { HostFile } from "./host_file.ts";
import type { MountInput } from "./keys/host_keys.ts";

/** Where the administrator's units are. */
export const unitDirectory = "/etc/systemd/system/";

function escapeBytes(text: string): string {
  return new TextEncoder().encode(text).toHex().replaceAll(/../g, "\\x$&");
}

/** Writes a path as part of a unit's name, as `systemd-escape --path` does. */
export function escapePath(path: string): string {
  return path.slice(1).replaceAll(/^\.|[^\w:./]/gu, escapeBytes).replaceAll("/", "-");
}

/** Names the unit that mounts a path. */
export function mountUnitName(path: string): string {
  return `${escapePath(path)}.mount`;
}

/** Turns `LABEL=data` into the link that udev makes. Before release 256, systemd waits for a disk only by such a path. */
export function devicePath(written: string): string {
  // In fstab, this stands for a space. `blkid` prints the value of a tag in quotes.
  const device = written.replaceAll("\\040", " ");
  const [, tag, , value = ""] = /^((?:PART)?(?:LABEL|UUID)|ID)=(["']?)(.+)\2$/.exec(device) ?? [];
  if (tag === undefined) return device;
  const name = value.replaceAll(/[^\w#+.:=@\\\P{ASCII}-]/gu, escapeBytes);
  return `/dev/disk/by-${tag.toLowerCase()}/${name}`;
}

/** Splits `server:/export` and `//server/share`. @returns undefined for a local device */
export function parseExport(
  device: string,
): { readonly server: string; readonly path: string } | undefined {
  const [, server, path = ""] = /^\/\/([^/]+)(.*)$/.exec(device) ??
    /^(\[[^\]]+\]|[^/=]+?):(.*)$/.exec(device) ?? [];
  return server === undefined ? undefined : { server: server.toLowerCase(), path };
}

/** Lists the options one by one. A comma in quotes, as in a context of SELinux, does not end an option. */
export function mountOptions(options: MountInput["options"] = []): string[] {
  return [options].flat().join().match(/(?:"[^"]*"|[^,])+/g) ?? [];
}

/** Lists the values of each `NAME=VALUE` with this name. */
export function optionValues(options: readonly string[], name: string): string[] {
  return options.flatMap((option) =>
    option.startsWith(`${name}=`) ? option.slice(name.length + 1) : []
  );
}

/**
 * Writes the unit. A machine without the disk still boots, so that people can log in.
 * @param all the entries of the same node
 */
export function mountUnitFile(mount: MountInput, all: readonly MountInput[] = []): HostFile {
  const options = mountOptions(mount.options);
  const lines = [
    "# Written by hakube.",
    ...section("Unit", dependencies(options)),
    ...section("Mount", {
      What: [devicePath(mount.device)],
      Where: [mount.path],
      Type: [mount.type],
      Options: [[...options, ...needsNetworkOption(mount, all) ? ["_netdev"] : []].join()],
      TimeoutSec: optionValues(options, "x-systemd.mount-timeout"),
      ReadWriteOnly: options.includes("x-systemd.rw-only") ? ["yes"] : [],
    }),
    ...section("Install", { WantedBy: ["multi-user.target"] }),
  ];
  return {
    path: unitDirectory + mountUnitName(mount.path),
    reference: "host.mounts",
    text: lines.join("\n"),
    mode: "0644",
    restart: undefined,
    mount,
  };
}

type Settings = Readonly<Record<string, readonly (string | undefined)[]>>;

function section(name: string, settings: Settings): string[] {
  const lines = Object.entries(settings).flatMap(([key, values]) =>
    values.flatMap((value) => value ? `${key}=${value.replaceAll("%", "%%")}` : [])
  );
  return lines.length === 0 ? [] : [`[${name}]`, ...lines, ""];
}

function dependencies(options: readonly string[]): Settings {
  const units = (name: string): string[] => optionValues(options, `x-systemd.${name}`).map(unitFor);
  return {
    Requires: units("requires"),
    Wants: units("wants"),
    After: [...units("requires"), ...units("wants"), ...units("after")],
    Before: units("before"),
    RequiresMountsFor: optionValues(options, "x-systemd.requires-mounts-for"),
  };
}

/** Names the unit for a device or a mounted path. Any other text is the name of a unit already. */
export function unitFor(name: string): string {
  if (!name.startsWith("/")) return name;
  return name.startsWith("/dev/") ? `${escapePath(name)}.device` : mountUnitName(name);
}

/** systemd knows by the type that a mount needs the network. Without a type, or with iSCSI, only an option tells it. */
function isKnownAsRemote({ type = "", options }: MountInput): boolean {
  return mountOptions(options).includes("_netdev") ||
    /^(?:nfs4?|cifs|smb3|ceph|glusterfs)$/.test(type);
}

function needsNetworkOption(mount: MountInput, all: readonly MountInput[]): boolean {
  return !isKnownAsRemote(mount) && needsNetwork(mount, all);
}

/** That includes a mount from or into one that needs it. Otherwise the network and this mount would wait for each other. */
function needsNetwork(mount: MountInput, all: readonly MountInput[]): boolean {
  const [device, others] = [devicePath(mount.device), all.filter((other) => other !== mount)];
  const isUsed = ({ path }: MountInput): boolean =>
    [device, mount.path].some((place) => `${place}/`.startsWith(`${path}/`));
  return isKnownAsRemote(mount) || parseExport(device) !== undefined ||
    device.startsWith("/dev/disk/by-path/ip-") ||
    others.some((other) => isUsed(other) && needsNetwork(other, others));
}
