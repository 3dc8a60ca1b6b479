import type { HostFile } from "./host_file.ts";
import { unitDirectory } from "./mount_unit.ts";

/** An entry of `host.mounts`, or a mount unit in `host.files` or `host.services`. What hakube does not know is empty. */
export interface HostMount {
  readonly unit: string;
  readonly path: string;
  readonly device: string;
  readonly type: string;
  readonly options: string;
}

function pathOf(unit: string): string {
  const unescape = (text: string): string =>
    new TextDecoder().decode(Uint8Array.fromHex(text.replaceAll("\\x", "")));
  return `/${
    unit.replace(/\.mount$/, "").replaceAll("-", "/").replaceAll(/(?:\\x[\da-f]{2})+/g, unescape)
  }`;
}

/** Finds the mounts among the files and services of a node. */
export function findMounts(files: readonly HostFile[], services: readonly string[]): HostMount[] {
  const texts = new Map(files.map(({ path, text }) => [path.replace(unitDirectory, ""), text]));
  return [...new Set([...services, ...texts.keys()])].filter((name) => /^[^/]+\.mount$/.test(name))
    .map((unit) => {
      const setting = (key: string): string =>
        new RegExp(`^ *${key} *=(.*)`, "m").exec(texts.get(unit) ?? "")?.[1]?.trim().replaceAll(
          "%%",
          "%",
        ) ?? "";
      return {
        unit,
        path: pathOf(unit),
        device: setting("What"),
        type: setting("Type"),
        options: setting("Options"),
      };
    });
}

/** Names the programs that must not run without this mount. Pods can use any path, so the kubelet stands for them. */
export function programsUsing({ path, options }: HostMount): string[] {
  const owners = ["kubelet", "containerd", "etcd"].filter((program) => {
    const directory = `/var/lib/${program}/`;
    return directory.startsWith(`${path}/`) || path.startsWith(directory);
  });
  return owners.length > 0 || options.split(",").includes("nofail") ? owners : ["kubelet"];
}

/** `hakube reset` deletes everything in these, also on a disk that is mounted there. */
export const emptiedDirectories: readonly string[] = [
  "/var/lib/kubelet",
  "/var/lib/hakube-mirror",
  "/var/log/pods",
  "/var/log/containers",
];

/** Whether the packages of Kubernetes put files below this path. A node installs them before it mounts disks. */
export function hidesPackages(path: string): boolean {
  return "/opt/cni/bin/".startsWith(`${path}/`);
}
