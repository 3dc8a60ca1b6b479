/** Checks the entries of `host.mounts`: each by itself, and then together with those of its node and of other nodes. */

import { posix } from "node:path";
import type { LocatedHost } from "../definition/definition_draft.ts";
import { errorAt, type FindingAt } from "../definition/finding.ts";
import { emptiedDirectories, type HostMount } from "../definition/host_mounts.ts";
import {
  devicePath,
  mountOptions,
  mountUnitName,
  optionValues,
  parseExport,
} from "../definition/mount_unit.ts";
import { linesIf } from "../text.ts";
import { findMountRisks, type MountEntry } from "./mount_risks.ts";
import type { NodeSpec } from "./spec.ts";

/** @param affected the nodes that get these entries */
export function checkMountEntries(
  { path, host }: LocatedHost,
  affected: readonly NodeSpec[],
  all: readonly NodeSpec[],
): FindingAt[] {
  const targets = (host.mounts ?? []).map((mount) => mount?.path ?? "");
  return (host.mounts ?? []).flatMap((mount, index) => {
    const { path: target = "", device = "", type = "" } = mount ?? {};
    const options = mountOptions([mount?.options ?? []].flat().map((option) => option ?? ""));
    const entry = { at: [...path, "mounts", index], target, device, type, options };
    const ofPath = checkPath(entry, targets.indexOf(target) < index, affected);
    if (ofPath.length > 0) return ofPath;
    return [
      ...checkOptions(entry),
      ...checkLogin(entry),
      ...checkSharing(entry, affected, all),
      ...findMountRisks(entry),
    ];
  });
}

/** hakube keeps a copy of the unit under a longer name, and a file name has at most 255 bytes. */
const maxUnitLength = 230;

/** The system or hakube writes there before a disk could be mounted. */
const usedEarly =
  /^\/(?:(?:etc|proc|sys|dev|run|(?:usr\/)?(?:s?bin|lib(?:64|exec)?))(?:\/|$)|(?:usr|var|var\/lib|root)$|var\/(?:lib|log)\/hakube)/;

function checkPath(
  { at, target }: MountEntry,
  isRepeated: boolean,
  nodes: readonly NodeSpec[],
): FindingAt[] {
  const unit = mountUnitName(target);
  const hasFile = nodes.some(({ node }) =>
    (node.host?.files ?? []).filter((file) => file.path.endsWith(`/${unit}`)).length > 1
  );
  return linesIf(
    [isRepeated, "an earlier entry has the same path"],
    [hasFile, `remove ${unit} from host.files`],
    [unit.length > maxUnitLength, "the path is too long for the name of a systemd unit"],
    [
      target.startsWith("/var/lib/etcd/"),
      "a restore renames what is in /var/lib/etcd, so mount the disk there",
    ],
    [
      usedEarly.test(target),
      "it is in use before hakube mounts disks, so set it up with the machine",
    ],
  ).slice(0, 1).map((hint) =>
    errorAt([...at, "path"], "reserved-on-host", `host cannot mount a disk at ${target}`, hint)
  );
}

/** A unit would ignore these options. Each has what to do instead. */
const onlyInFstab: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:noauto|bg|(?:x-systemd|comment=systemd)\.automount|x-systemd\.idle-timeout=.*)$/,
    "write nofail instead: pods then start without this mount, and the node keeps trying it",
  ],
  [
    /^x-systemd\.(?:makefs|growfs|pcrfs|validatefs)$/,
    "prepare the file system yourself, or in the hook preinstall",
  ],
  [
    /^x-systemd\.(?:wanted|required)-by=/,
    "give that unit a drop-in with RequiresMountsFor, in host.files",
  ],
  [/^x-systemd\.wants-mounts-for=|^x-initrd\.mount$/, "remove it"],
];

function checkOptions({ at, options }: MountEntry): FindingAt[] {
  return options.flatMap((option) =>
    onlyInFstab.filter(([pattern]) => pattern.test(option)).map(([, hint]) =>
      errorAt(
        [...at, "options"],
        "mount-option",
        `the option ${option} works only in /etc/fstab`,
        hint,
      )
    )
  );
}

/**
 * mount.cifs takes a password after the name of the user. The format of the key allows that, because stored definitions
 * have it, and commands that change nothing must still open them.
 */
function checkLogin({ at, options }: MountEntry): FindingAt[] {
  if (!options.some((option) => /^user(?:name)?=.*%/.test(option))) return [];
  return [errorAt(
    [...at, "options"],
    "mount-option",
    "the name of the user is followed by a password",
    "boot scripts must not contain secrets: name a file on the node, with credentials=",
  )];
}

/** Two mounts that show the same files would overwrite each other's data, and a reset of one would empty the other. */
function checkSharing(
  { at, target, device }: MountEntry,
  affected: readonly NodeSpec[],
  all: readonly NodeSpec[],
): FindingAt[] {
  const isThis = (mount: HostMount): boolean =>
    mount.path === target && mount.device === devicePath(device);
  const users = affected.filter((spec) => mountsOf(spec).some(isThis));
  for (const user of users) {
    const mounts = mountsOf(user);
    const [mount] = mounts.filter(isThis);
    if (mount === undefined) continue;
    const other = mounts.find((other) => other !== mount && covers(mount, other, mounts));
    if (other !== undefined) {
      return [errorAt(
        [...at, "device"],
        "shared-mount",
        `${target} would have the same files as ${other.path}, because both come from ${
          sourceOf(other, mounts).disk
        }`,
        "mount the disk once, such as at /srv/disk, and give each path its own directory of it with the option bind",
      )];
    }
    const source = sourceOf(mount, mounts);
    if (!source.isOnServer || !belongsToOneNode(target)) continue;
    const isShared = all.some((spec) =>
      spec !== user &&
      mountsOf(spec).some((theirs) =>
        theirs.path === target && isInside(sourceOf(theirs, mountsOf(spec)), source)
      )
    );
    if (isShared) {
      return [errorAt(
        [...at, "device"],
        "shared-mount",
        `several nodes would share ${device} as their ${target}`,
        "give each node its own export, in the key host of that node",
      )];
    }
  }
  return [];
}

function mountsOf({ node }: NodeSpec): readonly HostMount[] {
  return node.host?.mounts ?? [];
}

function belongsToOneNode(path: string): boolean {
  return ["/var/lib/etcd", "/var/lib/containerd", ...emptiedDirectories].includes(path);
}

/** A directory inside another mount is normal, unless that mount belongs to the cluster or it is the same disk again. */
function covers(mount: HostMount, other: HostMount, mounts: readonly HostMount[]): boolean {
  const [outer, inner] = [sourceOf(mount, mounts), sourceOf(other, mounts)];
  if (!isInside(inner, outer)) return false;
  if (belongsToOneNode(mount.path)) return !other.path.startsWith(`${mount.path}/`);
  const isTwice = outer.directory === inner.directory && !isBind(mount) && !isBind(other);
  // Only the later of two entries is reported, and a directory of the cluster before any other.
  return isTwice && !outer.isOnServer && !belongsToOneNode(other.path) && mount.path > other.path;
}

/** Where the files of a mount really are. */
interface Source {
  readonly disk: string;
  /** Starts and ends with a slash. */
  readonly directory: string;
  readonly isOnServer: boolean;
}

function isInside(inner: Source, outer: Source): boolean {
  return inner.disk === outer.disk && inner.directory.startsWith(outer.directory);
}

function isBind({ options }: HostMount): boolean {
  return mountOptions(options).some((option) => /^r?bind$/.test(option));
}

function sourceOf(mount: HostMount, mounts: readonly HostMount[]): Source {
  const { device, path, options } = mount;
  const directory = (...parts: string[]): string => posix.join("/", ...parts, "/");
  if (isBind(mount)) {
    const others = mounts.filter((other) => other !== mount);
    const [parent] = others.filter((other) => directory(device).startsWith(`${other.path}/`))
      .sort((a, b) => b.path.length - a.path.length);
    if (parent === undefined) {
      return { disk: "the system's disk", directory: directory(device), isOnServer: false };
    }
    const source = sourceOf(parent, others);
    return {
      ...source,
      directory: directory(source.directory, directory(device).slice(parent.path.length)),
    };
  }
  const exported = parseExport(device);
  if (exported) {
    return { disk: exported.server, directory: directory(exported.path), isOnServer: true };
  }
  const subvolume = ["subvol", "subvolid"].flatMap((name) =>
    optionValues(mountOptions(options), name)
  );
  // A name such as tmpfs is a new file system each time.
  const disk = device.startsWith("/") ? diskName(device) : `${device} at ${path}`;
  return { disk, directory: directory(...subvolume), isOnServer: false };
}

/** Gives one name to the spellings that mean the same disk on every node. */
function diskName(device: string): string {
  const path = posix.resolve(device);
  if (/^\/dev\/disk\/by-(?:part)?uuid\//.test(path)) return path.toLowerCase();
  const [, group, volume] = /^\/dev\/(?!mapper\/|md\/|shm\/)([^/]+)\/([^/]+)$/.exec(path) ?? [];
  if (group === undefined || volume === undefined) return path;
  // LVM doubles each dash in these two names.
  return `/dev/mapper/${[group, volume].map((name) => name.replaceAll("-", "--")).join("-")}`;
}
