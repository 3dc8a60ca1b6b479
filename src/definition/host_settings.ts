import type { HostFile, HostSecret } from "./host_file.ts";
import { sortKeys } from "../json.ts";
import { findMounts, type HostMount } from "./host_mounts.ts";
import { hostFileSchema, type HostInput, type MountInput } from "./keys/host_keys.ts";
import { defaultsOf } from "./keys/key.ts";
import { devicePath, mountUnitFile, mountUnitName } from "./mount_unit.ts";

/** What `host` asks of one machine. */
export interface HostSettings {
  readonly packages: readonly string[];
  /** Without `.service`, in the order in which they start. */
  readonly services: readonly string[];
  readonly modules: readonly string[];
  readonly sysctl: Readonly<Record<string, string | number>>;
  /** The user's files, sorted by path, and then the units for `host.mounts`. */
  readonly files: readonly HostFile[];
  /** Sorted by path. They are not among `files`. */
  readonly secretFiles: readonly HostSecret[];
  /** Their units are among `files` and `services`. */
  readonly mounts: readonly HostMount[];
}

/** Merges `host` of the cluster and of a node. The result has no key if they ask for nothing. */
export function completeHost(
  { fileText }: { readonly fileText: (reference: string) => string | undefined },
  shared: HostInput = {},
  own: HostInput = {},
): { readonly host?: HostSettings } {
  const both = (
    key: "packages" | "services" | "modules",
  ): string[] => [...shared[key] ?? [], ...own[key] ?? []];
  const mounts = inMountOrder([...shared.mounts ?? [], ...own.mounts ?? []]);
  const services = [
    ...new Set([
      ...mounts.map(({ path }) => mountUnitName(path)),
      ...both("services").map(shortUnitName),
    ]),
  ];
  const { userFiles, secretFiles } = completeFiles(
    { ...shared.files, ...own.files },
    services,
    fileText,
  );
  const files = [...userFiles, ...mounts.map((mount) => mountUnitFile(mount, mounts))];
  const host: HostSettings = {
    packages: [...new Set(both("packages"))],
    services,
    // The kernel makes no difference between the two characters.
    modules: [...new Set(both("modules").map((name) => name.replaceAll("-", "_")))],
    sysctl: sortKeys({ ...shared.sysctl, ...own.sysctl }),
    files,
    secretFiles,
    mounts: findMounts(files, services),
  };
  return Object.values(host).some((part) => Object.keys(part).length > 0) ? { host } : {};
}

/** Applies the defaults to the entries of `files`, and tells the secret ones from the others. */
function completeFiles(
  entries: NonNullable<HostInput["files"]>,
  services: readonly string[],
  fileText: (reference: string) => string | undefined,
): { readonly userFiles: HostFile[]; readonly secretFiles: HostSecret[] } {
  const [userFiles, secretFiles]: [HostFile[], HostSecret[]] = [[], []];
  for (const [path, written] of Object.entries(sortKeys(entries))) {
    const entry = typeof written === "string" ? { source: written } : written;
    const { source = "", secretFile } = entry;
    const defaultMode = secretFile === undefined ? defaultsOf(hostFileSchema).mode : "0600";
    const file = {
      path,
      reference: secretFile ?? source,
      mode: (entry.mode ?? defaultMode) as HostFile["mode"],
      restart: entry.restart ? shortUnitName(entry.restart) : readerOf(path, services),
    };
    if (secretFile !== undefined) {
      secretFiles.push(file);
      continue;
    }
    // Git may change line ends, and most programs on a node do not accept those of Windows.
    const text = (fileText(source) ?? "").replaceAll("\r\n", "\n").replace(/(?<=[^\n])$/, "\n");
    userFiles.push({ ...file, text });
  }
  return { userFiles, secretFiles };
}

/** All files that `host` puts on a machine, with and without secrets. */
export function allHostFiles(host: HostSettings | undefined): HostSecret[] {
  return host === undefined ? [] : [...host.files, ...host.secretFiles];
}

/** Keeps the last entry for each path, and sorts them so that each can be mounted in its turn. */
function inMountOrder(entries: readonly MountInput[]): MountInput[] {
  // Sorted by path, a disk comes before those inside it.
  const byPath = Object.values(
    sortKeys(
      Object.fromEntries(
        entries.map((mount) => [mount.path, mount]),
      ),
    ),
  );
  // A directory that is bound to another path may be on one of the disks, so it comes after them.
  const isBound = (mount: MountInput): boolean =>
    byPath.some(({ path }) =>
      path !== mount.path && `${devicePath(mount.device)}/`.startsWith(`${path}/`)
    );
  const isLate = ({ path }: MountInput): boolean =>
    byPath.some((other) => isBound(other) && `${path}/`.startsWith(`${other.path}/`));
  return [...byPath.filter((mount) => !isLate(mount)), ...byPath.filter(isLate)];
}

/** Leaves out `.service`, which systemd adds by itself. */
export function shortUnitName(unit: string): string {
  return unit.replace(/\.service$/, "");
}

/** Finds the service that a file belongs to by its path: as its unit, or as a drop-in. */
function readerOf(path: string, services: readonly string[]): string | undefined {
  if (path.startsWith("/etc/containerd/conf.d/")) return "containerd";
  const unit = /^\/etc\/systemd\/system\/([^/]+\.(?:service|timer))(?:$|\.d\/)/.exec(path)?.[1];
  return ["containerd", ...services].find((name) => name === shortUnitName(unit ?? ""));
}
