import type { HostFile } from "./host_file.ts";
import type { MountInput } from "./keys/host_keys.ts";

/** An entry of `host.mounts`, or a mount unit in `host.files` or `host.services`. What hakube does not know is empty. */
export interface HostMount {
  readonly unit: string;
  readonly path: string;
  readonly device: string;
  readonly type: string;
  readonly options: string;
}

const unitDirectory = "/etc/systemd/system/";

/** Names the unit for a path, as `systemd-escape --path --suffix=mount` does. */
export function mountUnitName(path: string): string {
  const escape = (text: string): string =>
    new TextEncoder().encode(text).toHex().replaceAll(/../g, "\\x$&");
  return `${path.slice(1).replaceAll(/^\.|[^\w:./]/gu, escape).replaceAll("/", "-")}.mount`;
}

function pathOf(unit: string): string {
  const unescape = (text: string): string =>
    new TextDecoder().decode(Uint8Array.fromHex(text.replaceAll("\\x", "")));
  return `/${
    unit.replace(/\.mount$/, "").replaceAll("-", "/").replaceAll(/(?:\\x[\da-f]{2})+/g, unescape)
  }`;
}

/** Writes the unit for an entry of `host.mounts`. A machine without the disk still boots, so that people can log in. */
export function mountUnitFile({ device, path, type, options = [] }: MountInput): HostFile {
  const settings = Object.entries({
    What: device,
    Where: path,
    Type: type,
    Options: [options].flat().join(),
  })
    .flatMap(([key, value]) => value ? `${key}=${value.replaceAll("%", "%%")}` : []);
  return {
    path: unitDirectory + mountUnitName(path),
    reference: "host.mounts",
    text: [
      "# Written by hakube.",
      "[Mount]",
      ...settings,
      "",
      "[Install]",
      "WantedBy=multi-user.target",
      "",
    ].join("\n"),
    mode: "0644",
    restart: undefined,
  };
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
