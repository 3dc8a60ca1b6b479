import { cloudControllerManagers } from "../plan/cloud/cloud_files.ts";
import { networkProviders } from "../plan/network/network_providers.ts";
import { operationNames } from "../plan/operations.ts";
import type { Files } from "../ports.ts";
import { readBundledText } from "./bundled_files.ts";

export interface Templates {
  /** The text of each template by its name in `templates/`, without extensions: `master`, `steps/etcd`. */
  readonly texts: ReadonlyMap<string, string>;
  /** The text of `templates/launcher.sh` with its parts. They need no rendering. */
  readonly launcher: string;
}

/** Names of the bundled hooks, by key in the definition. */
export const bundledHooks = {
  preinstall: ["aws"],
  networkProvider: [...networkProviders.map(({ name }) => name), "none"],
  cloudControllerManager: cloudControllerManagers,
  postinstall: [] as string[],
};

const names = [
  "master",
  "worker",
  "api_failover",
  "scheduled_snapshot",
  "autoscaling",
  "user_data",
  ...[
    "access",
    "administrator",
    "api_certificate",
    "apt",
    "authorized_keys",
    "autoscaling",
    "cloud",
    "cluster",
    "containerd",
    "control_plane",
    "dnf",
    "dns_rules",
    "etcd",
    "etcd_client",
    "etcd_join",
    "etcd_quorum",
    "file_modes",
    "files",
    "hook_text",
    "hooks",
    "host",
    "host_process",
    "identity",
    "join",
    "join_tokens",
    "cluster_configuration",
    "kubeadm_certificates",
    "kubectl",
    "load_balancer",
    "network",
    "node_certificate",
    "packages",
    "pki",
    "ready",
    "run",
    "secrets",
    "settings",
    "snapshots",
    "trust",
    "user_home",
    "watch",
  ].map((name) => `steps/${name}`),
  "hooks/network/bundled",
  ...[
    "checks",
    "clean_kubernetes",
    "clean_network",
    "cluster_info",
    "configmaps",
    "control_plane_stop",
    "cordon",
    "etcd_data",
    "etcd_new_data",
    "head",
    "kube_proxy",
    "members",
    "pods",
    "remove_keys",
    "removed_nodes",
    "report_fact",
    "restart",
    "restart_flannel",
    "running",
    "store_settings",
    "verify_api",
    "verify_lock",
    ...operationNames,
  ].map((name) => `operations/${name}`),
  ...bundledHooks.preinstall.map((name) => `hooks/preinstall/${name}`),
];

/** In the order in which bash reads them. */
const launcherParts = ["shared_keys.sh", "launcher/facts.sh", "launcher/run.sh", "launcher.sh"];

/** Reads all templates. */
export async function readTemplates(files: Files): Promise<Templates> {
  const texts = await Promise.all(
    names.map(async (name) => [name, await readText(files, `${name}.sh.eta`)] as const),
  );
  return { texts: new Map(texts), launcher: await readLauncher(files) };
}

/** Reads the launcher, `templates/launcher.sh`. */
export async function readLauncher(files: Files): Promise<string> {
  return await readParts(files, launcherParts);
}

/** In the order in which bash reads them. */
const preflightParts = [
  "preflight/json.sh",
  "preflight/facts.sh",
  "preflight/disk.sh",
  "preflight/sources.sh",
  "preflight/reach.sh",
  "preflight/firewall.sh",
  "preflight.sh",
];

/** Reads the script that preflight runs on nodes, `templates/preflight.sh`. */
export async function readPreflightScript(files: Files): Promise<string> {
  return await readParts(files, preflightParts);
}

/** Reads the script that reports the state of a node and its cluster, `templates/state.sh`. */
export async function readStateScript(files: Files): Promise<string> {
  return await readParts(files, ["shared_keys.sh", "workloads.sh", "state.sh"]);
}

/** Reads the script that authorizes an SSH key, `templates/login/authorize_key.sh`. */
export async function readAuthorizeKeyScript(files: Files): Promise<string> {
  return await readText(files, "login/authorize_key.sh");
}

/** Reads the script that sends and receives etcd snapshots, `templates/snapshot.sh`. */
export async function readSnapshotScript(files: Files): Promise<string> {
  return await readText(files, "snapshot.sh");
}

/** Reads the script that writes to the API while a master is down, `templates/availability_probe.sh`. */
export async function readAvailabilityProbe(files: Files): Promise<string> {
  return await readText(files, "availability_probe.sh");
}

async function readParts(files: Files, parts: readonly string[]): Promise<string> {
  return (await Promise.all(parts.map((path) => readText(files, path)))).join("\n");
}

async function readText(files: Files, path: string): Promise<string> {
  const name = path.replace(/\.sh(\.eta)?$/, "");
  for (const place of [path, ...placesInLibrary(name).map((place) => `lib/${place}.sh`)]) {
    const text = await readBundledText(files, `templates/${place}`).catch(() => undefined);
    if (text !== undefined) return text;
  }
  throw new Error(`the template "${path}" is missing`);
}

/** Where a template may be in `templates/lib/`. */
function placesInLibrary(name: string): string[] {
  const base = name.replace(/.*\//, "");
  const renamed: Readonly<Record<string, string>> = {
    "steps/cluster": "steps/dns",
    "steps/load_balancer": "steps/keepalived",
    "steps/run": "run",
    "hooks/network/bundled": "steps/network_bundled",
    "hooks/preinstall/aws": "steps/aws",
  };
  const folders = ["shared", "repair", "services", "sessions", "operations/parts"];
  return [renamed[name] ?? name, `${name}/main`, ...folders.map((folder) => `${folder}/${base}`)];
}
