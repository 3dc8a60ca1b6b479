import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { hasDirectRoutes } from "../../plan/network/direct_routes.ts";
import { helmDownload } from "../../plan/network/network_downloads.ts";
import { findNetworkProvider } from "../../plan/network/network_providers.ts";
import { coreDNSPatch, keepsSwap } from "../../plan/node_settings.ts";
import { acceptedExpiredKeys } from "../../plan/package_sources.ts";
import type { Files } from "../../ports.ts";
import { listBundled, readBundledText } from "../bundled_files.ts";
import { sha256 } from "../digest.ts";

/**
 * This folder puts the scripts for nodes together, from the shared library and the values of one cluster.
 */

/** The shell code that is the same for every cluster: the text of each part by its path in `lib/`, such as `steps/etcd.sh`. */
export type Library = ReadonlyMap<string, string>;

/** Reads the library that ships with hakube. @param parts by default all */
export async function readLibrary(
  files: Pick<Files, "read" | "list">,
  parts?: readonly string[],
): Promise<Library> {
  const texts = (parts ?? await listParts(files, "")).map(async (part) =>
    [part, await readBundledText(files, `templates/lib/${part}`)] as const
  );
  return new Map(await Promise.all(texts));
}

async function listParts(files: Pick<Files, "list">, folder: string): Promise<string[]> {
  const parts: string[] = [];
  for (const name of await listBundled(files, `templates/lib/${folder}`)) {
    if (/^\w+\.sh$/.test(name)) parts.push(folder + name);
    else if (/^\w+$/.test(name)) parts.push(...await listParts(files, `${folder}${name}/`));
  }
  return parts;
}

/** The text of a part. @throws Error if there is none */
export function partText(library: Library, part: string): string {
  const text = library.get(part);
  if (text === undefined) throw new Error(`the library has no part "${part}"`);
  return text;
}

/** What `sha256sum PART... | sha256sum` prints in `lib/`. */
export function libraryDigest(library: Library, parts: readonly string[]): string {
  return sha256(parts.map((part) => `${sha256(partText(library, part))}  ${part}\n`).join(""));
}

/** Programs that hakube starts as the command of an SSH session, with their parts in the order in which bash reads them. */
export const programParts = {
  launcher: ["sessions/shared_keys.sh", "launcher/facts.sh", "launcher/run.sh", "launcher/main.sh"],
  preflight: ["json", "facts", "disk", "sources", "reach", "firewall", "main"]
    .map((name) => `preflight/${name}.sh`),
  state: [
    "sessions/shared_keys.sh",
    ..."etcd master cluster certificates versions settings in_effect adoption recovery workloads"
      .split(" ")
      .map((name) => `sessions/state/${name}.sh`),
    "sessions/state.sh",
  ],
  addons: ["shared/etcd_client.sh", "shared/addon_objects.sh", "sessions/addons.sh"],
  render: ["shared/addon_errors.sh", "sessions/render.sh"],
  snapshot: ["sessions/snapshot.sh"],
  pack: ["shared/pack_store.sh", "sessions/pack.sh"],
  availability_probe: ["sessions/availability_probe.sh"],
  authorize_key: ["sessions/authorize_key.sh"],
} satisfies Readonly<Record<string, readonly string[]>>;

export type ProgramName = keyof typeof programParts;

/** The text of a program, as hakube sends it. */
export function programText(name: ProgramName, library: Library): string {
  return programParts[name].map((part) => partText(library, part)).join("");
}

/** Gives the texts of programs, from the assets or from the binary. */
export interface Programs {
  program(name: ProgramName): Promise<string>;
}

/** The programs that ship with hakube. Commands that only read use these. */
export function builtInPrograms(files: Pick<Files, "read" | "list">): Programs {
  return {
    program: async (name) => programText(name, await readLibrary(files, programParts[name])),
  };
}

/** The parts that a boot script names. @returns none for the script of an earlier hakube, which has all its functions */
export function partsOfScript(script: string): string[] {
  // Hooks and files come before it, and can contain any text.
  const list = [...script.matchAll(/^library_parts=\(([^)]*)\)/gm)].at(-1)?.[1];
  return list?.split(/\s+/).filter(isPart) ?? [];
}

/** The parts that a text loads with `use`. */
export function usedParts(text: string): string[] {
  return [...text.matchAll(/^use (.+)$/gm)].flatMap(([, words = ""]) => words.split(" "))
    .filter(isPart);
}

function isPart(word: string): boolean {
  return /^(?:\w+\/)*\w+\.sh$/.test(word);
}

/** The parts that the boot script of a node needs. @param joinsItself the script is for user data */
export function bootParts(
  definition: ClusterDefinition,
  { role, packageManager }: Pick<NodeDefinition, "role" | "packageManager">,
  joinsItself = false,
  hasKubeletFiles = false,
): string[] {
  const { hooks, trustedCAs, pack, loadBalancer: { type } } = definition;
  const isMaster = role === "master";
  return [
    !joinsItself && "load",
    "environment run shared/wait shared/files",
    `shared/download${pack === undefined ? "" : "_from_pack"} shared/hooks shared/kubectl`,
    hooks.preinstall?.source === "bundled" && `steps/${hooks.preinstall.reference}`,
    "steps/host",
    !keepsSwap(definition) && "steps/swap",
    pack !== undefined && "steps/mirror",
    pack !== undefined && packageManager === "apt" && "steps/mirror_apt",
    pack !== undefined && isMaster && "steps/mirror_server shared/pack_store steps/old_packs",
    trustedCAs.length > 0 && "steps/trust",
    `steps/packages steps/${packageManager} steps/signing_keys steps/containerd steps/images`,
    acceptedExpiredKeys(definition, packageManager).length > 0 &&
    `steps/expired_keys_${packageManager}`,
    hasKubeletFiles && "steps/kubelet",
    !joinsItself && "steps/containerd_update shared/watch shared/host_process",
    type === "local" && "steps/haproxy services/api_failover steps/known_masters",
    type === "keepalived" && isMaster && "steps/keepalived steps/known_masters",
    ...(isMaster ? masterParts(definition) : [joinsItself && "steps/identity", "steps/join"]),
    hasDirectRoutes(definition) && "steps/routes services/routes",
    "steps/node_certificate steps/file_modes",
    !joinsItself && "steps/access shared/authorized_keys shared/user_home",
    "steps/ready",
    // A new machine has no earlier definition, and clouds accept little user data.
    !joinsItself && "repair/leftovers",
    isMaster && "repair/etcd_join repair/etcd_quorum repair/etcd_old_data",
    isMaster && "repair/kubeadm repair/api_certificate",
  ].flatMap((names) => names === false ? [] : names.split(" ")).map((name) => `${name}.sh`);
}

function masterParts(definition: ClusterDefinition): (string | false)[] {
  const { hooks, snapshots, autoscaling, masters, workers } = definition;
  const network = findNetworkProvider(definition) === undefined ? "hook" : "bundled";
  return [
    "shared/etcd_client shared/members shared/kubeadm_certificates shared/cluster_configuration",
    "steps/pki steps/etcd steps/quorum steps/control_plane steps/control_plane_join",
    "steps/api_certificate steps/administrator",
    hasNetwork(definition) && `steps/network steps/network_${network}`,
    hasCloud(hooks) && "steps/cloud",
    helmDownload(definition) !== undefined && "shared/helm",
    snapshots !== undefined && "steps/snapshots services/scheduled_snapshot",
    autoscaling !== undefined && "steps/autoscaling services/autoscaling",
    [...masters, ...workers].some(({ labels }) => Object.keys(labels).length > 0) && "steps/labels",
    coreDNSPatch(definition) !== undefined && "steps/dns_rules",
    "steps/dns steps/join_tokens",
  ];
}

/** Whether there is a pod network to install. Otherwise nodes do not become Ready until the user installs one. */
export function hasNetwork({ hooks }: ClusterDefinition): boolean {
  return hooks.networkProvider.reference !== "none";
}

/** Whether there is something to install for a cloud. */
export function hasCloud(hooks: ClusterDefinition["hooks"]): boolean {
  return hooks.cloudControllerManager !== undefined || hooks.cloudProviderConfig !== undefined;
}
