import type { HostFile } from "../definition/host_file.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { mountUnitName } from "../definition/mount_unit.ts";
import { linesIf } from "../text.ts";
import { findNetworkProvider } from "./network/network_providers.ts";
import type { NodeSpec } from "./spec.ts";

/**
 * Finds entries of `host` that a running node survives, so that they pass its trial, and that break it at the next boot.
 */

/** What an entry does to a node. */
export interface Harm {
  /** The end of a sentence about the entry. */
  readonly message: string;
  /** False if that depends on what hakube does not know, such as whether anything runs a script. */
  readonly isCertain: boolean;
}

/** A harm that always happens. */
export function certain(message: string): Harm {
  return { message, isCertain: true };
}

/** What the nodes need from their kernel. */
export interface KernelNeeds {
  readonly modules: ReadonlySet<string>;
  readonly hasIpv6: boolean;
}

/** The kernel loads these by itself, for the interfaces of pods and the rules of Services. */
const loadedOnDemand = [
  "veth",
  "bridge",
  "llc",
  "stp",
  "nf_conntrack",
  "nf_nat",
  "nf_tables",
  "nft_compat",
  "x_tables",
  "xt_conntrack",
  "xt_comment",
];

/** Reads the needs from the files that hakube writes to these nodes. */
export function kernelNeeds(
  definition: ClusterDefinition,
  nodes: readonly NodeSpec[],
): KernelNeeds {
  const file = nodes[0]?.files.find(({ path, step }) =>
    step === "host" && path.startsWith("/etc/modules-load.d/")
  );
  const listed = file?.content.match(/^\w+/gm) ?? [];
  const own = nodes.flatMap(({ node }) => node.host?.modules ?? []);
  return {
    modules: new Set([
      ...loadedOnDemand,
      ...listed,
      ...own,
      ...findNetworkProvider(definition)?.kernelModules ?? [],
    ]),
    hasIpv6: definition.podNetworkCIDR.includes(":"),
  };
}

/** @returns undefined if the setting does no harm */
export function sysctlHarm(
  name: string,
  value: string | number,
  { hasIpv6 }: KernelNeeds,
): Harm | undefined {
  const isOff = parseInt(`${value}`) === 0;
  if (name.startsWith("net.ipv6.") && !hasIpv6) return undefined;
  if (isOff && /^net\.ipv[46]\.(?:ip_forward|conf\.(?!lo\.).+\.forwarding)$/.test(name)) {
    return {
      message: "turns forwarding off, so pods lose their network, at the next boot at the latest",
      // Pods may not use a single interface.
      isCertain: /\.(?:ip_forward|(?:all|default|\*)\.forwarding)$/.test(name),
    };
  }
  if (!isOff && /\.(?:all|default|\*)\.disable_ipv6$/.test(name)) {
    return certain("turns IPv6 off, which the pods of this cluster use");
  }
  return !isOff && name === "kernel.modules_disabled"
    ? certain("keeps the pod network from loading its modules after the next boot")
    : undefined;
}

/** Lists each harm of a file once. */
export function fileHarms({ path, text, restart }: HostFile, needs: KernelNeeds): Harm[] {
  const active = text.replaceAll("\\\n", "").replaceAll(/^[ \t]*[#;].*/gm, "");
  const ofKernel = [
    ...sysctlsIn(active).flatMap(([name, value]) => sysctlHarm(name, value, needs) ?? []),
    ...blockedModules(path, active).filter((name) => needs.modules.has(name))
      .map((name) =>
        certain(`blocks the module ${name}, which the node needs after its next boot`)
      ),
  ];
  const harms = [
    ...ofKernel.map((harm) => readAtBoot.test(path) ? harm : { ...harm, isCertain: false }),
    ...linesIf([
      restart === undefined && firewallFile.test(path),
      "could block logins at the next boot; name the firewall's service in restart, so that the node tries it",
    ]).map(certain),
    ...misnamedMount(path, active).map(certain),
  ];
  // Of equal messages, the last one stays.
  const sorted = harms.toSorted((one, other) => Number(one.isCertain) - Number(other.isCertain));
  return [...new Map(sorted.map((harm) => [harm.message, harm])).values()];
}

const readAtBoot =
  /\/(?:modprobe|tmpfiles)\.d\/.*\.conf$|^\/etc\/(?:ufw\/sysctl\.conf$|default\/grub|systemd\/networkd\.conf|rc\.local$)/;

const firewallFile =
  /^\/etc\/(?:(?:sysconfig\/)?(?:nftables|ip6?tables)\b|ufw\/.*\.rules$|firewalld\/)/;

function misnamedMount(path: string, text: string): string[] {
  const [, place] = /^ *Where *= *(\/[^%\n]*?)\/? *$/m.exec(text) ?? [];
  const name = place && path.endsWith(".mount") && mountUnitName(place);
  return name && !path.endsWith(`/${name}`)
    ? [`is refused by systemd unless its name is ${name}; host.mounts chooses that name`]
    : [];
}

/** Settings can also be in files for ufw, tmpfiles, networkd and GRUB, and in scripts. */
function sysctlsIn(text: string): (readonly [name: string, value: string])[] {
  const dotted = text.replaceAll("/", ".");
  return [
    ...dotted.matchAll(/\b(net\.ipv[46]\.[\w.*-]{1,100})(?: *= *|(?: +-){4} +)"?(\d\w*)/g).map((
      [, name = "", value = ""],
    ) => [name, value] as const),
    ...dotted.matchAll(/\becho +"?(\d)"? *> *\.proc\.sys\.([\w.*-]+)/g).map((
      [, value = "", name = ""],
    ) => [name, value] as const),
    ...text.matchAll(/^IPv([46])Forwarding *= *(?:no|false|off|0)/gm).map(([, version]) =>
      [`net.ipv${version}.conf.all.forwarding`, "0"] as const
    ),
  ];
}

function blockedModules(path: string, text: string): string[] {
  const pattern = /\/modprobe\.d\/.*\.conf$/.test(path)
    ? /^[ \t]*(?:blacklist|install(?!.*modprobe)|alias(?=\s+\S+\s+(?:off|null)\b))\s+(\S+)/gm
    : /\b(?:module_|modprobe\.)blacklist=([\w,-]+)/g;
  return [...text.matchAll(pattern)].flatMap(([, names = ""]) =>
    names.replaceAll("-", "_").split(",")
  );
}
