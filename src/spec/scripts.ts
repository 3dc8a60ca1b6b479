import {
  isCertificateFile,
  isIssuedPerRun,
  isKubernetesCA,
  isLeafFile,
  isSharedKey,
} from "./secret_specs.ts";
import type { NodeSpec, SecretSpec } from "./spec.ts";

/** The keys for Secrets and service accounts, and the Kubernetes CA, by which a node recognizes its cluster. */
const sharedKeys = (secret: SecretSpec): boolean => isSharedKey(secret) || isKubernetesCA(secret);

/** The certificates of the CAs whose keys are on no node: those of etcd and of the front proxy. */
const lostCAs = (secret: SecretSpec): boolean =>
  isCertificateFile(secret) && !isKubernetesCA(secret) && !isLeafFile(secret) &&
  secret.installAs?.step === "pki";

/** The certificates that hakube issues for the node in each run. */
const ownCertificates = ({ source }: SecretSpec): boolean => isIssuedPerRun(source);

/** What a node needs to download, and a master to serve the pack. */
const mirrorLogins = ({ source: { kind }, installAs }: SecretSpec): boolean =>
  kind.endsWith("-login") || kind === "mirror-certificate" || installAs?.step === "mirror";

/** The logins for the downloads of an upgrade, and the certificates that it renews. */
const upgradeSecrets = (secret: SecretSpec): boolean =>
  mirrorLogins(secret) || ownCertificates(secret) || isCertificateFile(secret);

/** The certificates and keys of a master, the logins for what it downloads, and its secret files of `host`. */
const masterSecrets = (secret: SecretSpec): boolean =>
  secret.installAs?.step === "pki" || mirrorLogins(secret) || secret.source.kind === "host-file";

/**
 * What a script can do to a cluster. The rules say in which state a cluster allows each:
 * - `compare`: it reads and changes objects through the API
 * - `restart`: it restarts programs on nodes, one node after another
 * - `new-keys`: it gives nodes keys that none of them may miss
 * - `boot-script`: it runs the boot script on nodes that are in the cluster
 * - `remove-cas`: it removes old CAs, which locks out each node that has missed the new ones
 * - `renew`: it restarts masters with new certificates, and those that are broken first
 * - `remove`: it takes nodes out of the cluster
 * - `stop`: it stops each master for a while
 * - `defrag`: it pauses each member of etcd
 * - `adopt`: it takes over masters whose etcd hakube cannot read yet
 */
export type WorkKind =
  | "compare"
  | "restart"
  | "new-keys"
  | "boot-script"
  | "remove-cas"
  | "renew"
  | "remove"
  | "stop"
  | "defrag"
  | "adopt";

interface ScriptEntry {
  /**
   * No rule applies to two more kinds:
   * - `harmless`: it stops nothing, and needs neither etcd nor the API
   * - `rescue`: it brings back a master or the cluster, so it has to work while they are down
   */
  readonly work: WorkKind | "harmless" | "rescue";
  /** Selects the node's secrets that are sent with the script. Default: none. */
  readonly secrets?: (secret: SecretSpec) => boolean;
}

/**
 * The scripts that change a running cluster. Each is a file `lib/operations/NAME.sh`, where the function `NAME_steps`
 * lists the steps.
 */
const scripts = {
  adopt: {
    work: "adopt",
    secrets: (secret) => secret.installAs !== undefined || mirrorLogins(secret),
  },
  addons: { work: "compare", secrets: mirrorLogins },
  leave: { work: "remove" },
  stop_control_plane: { work: "remove" },
  remove_member: { work: "remove" },
  drain_nodes: { work: "compare" },
  uncordon_nodes: { work: "compare" },
  check_applications: { work: "compare" },
  plan_reboot: { work: "compare" },
  reboot_node: { work: "restart" },
  start_mirror: { work: "harmless", secrets: mirrorLogins },
  upgrade_etcd: { work: "restart", secrets: upgradeSecrets },
  rehearse: { work: "harmless", secrets: mirrorLogins },
  pull_images: { work: "harmless", secrets: mirrorLogins },
  upgrade_node: { work: "restart", secrets: upgradeSecrets },
  fetch_old_versions: { work: "harmless", secrets: mirrorLogins },
  roll_back_node: { work: "restart", secrets: mirrorLogins },
  roll_back_cluster: { work: "compare" },
  load_balancer: { work: "rescue" },
  release_address: { work: "rescue" },
  api_address: { work: "restart" },
  apply_settings: { work: "restart", secrets: sharedKeys },
  undo_settings: { work: "restart" },
  apply_network: { work: "compare", secrets: mirrorLogins },
  apply_taints: { work: "compare" },
  defrag_etcd: { work: "defrag" },
  start_services: { work: "harmless" },
  renew: { work: "renew", secrets: isCertificateFile },
  renew_kubelet: { work: "renew", secrets: ownCertificates },
  remove_old_cas: { work: "compare" },
  trust_cas: { work: "new-keys", secrets: lostCAs },
  use_cas: { work: "new-keys", secrets: (secret) => lostCAs(secret) || isLeafFile(secret) },
  publish_cas: { work: "compare" },
  ssh_key: { work: "harmless" },
  use_keys: { work: "new-keys", secrets: sharedKeys },
  rewrite_secrets: { work: "compare" },
  replace_tokens: { work: "compare" },
  disable_join_tokens: { work: "compare" },
  clean: { work: "remove" },
  forget: { work: "remove" },
  allow_return: { work: "harmless" },
  restore_prepare: { work: "rescue", secrets: masterSecrets },
  restore_data: { work: "rescue" },
  restore_start: { work: "rescue" },
  restore_undo: { work: "rescue" },
  restore_settings: { work: "rescue" },
  restore_pod_range: { work: "rescue" },
  upload_snapshot: { work: "harmless" },
  restart_kubelet: { work: "rescue" },
  recover_check: { work: "rescue" },
  recover_stop: { work: "rescue" },
  recover_aside: { work: "rescue" },
  drill: { work: "stop" },
  verify: { work: "harmless" },
} as const satisfies Readonly<Record<string, ScriptEntry>>;

export type ScriptName = keyof typeof scripts;

/** Names of all scripts in the table. */
export const scriptNames = Object.keys(scripts) as ScriptName[];

/** The node's secrets that a script needs. */
export function scriptSecrets(
  name: ScriptName,
  { secrets }: NodeSpec,
): SecretSpec[] {
  const entry: ScriptEntry = scripts[name];
  return secrets.filter((secret) => entry.secrets?.(secret));
}

/** The kind of work that the rules have to allow before this script runs, if there is one. */
export function workKindOf(name: ScriptName): WorkKind | undefined {
  const { work } = scripts[name];
  return work === "harmless" || work === "rescue" ? undefined : work;
}
