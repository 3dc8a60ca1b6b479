import type { NodePlan, PlannedSecret } from "./plan.ts";
import {
  isCertificateFile,
  isIssuedPerRun,
  isKubernetesCA,
  isLeafFile,
  isSharedKey,
} from "./plan_secrets.ts";

const noSecrets = (): boolean => false;

/** The keys for Secrets and service accounts, and the Kubernetes CA, by which a node recognizes its cluster. */
const sharedKeys = (secret: PlannedSecret): boolean =>
  isSharedKey(secret) || isKubernetesCA(secret);

/** The certificates of the CAs whose keys are on no node: those of etcd and of the front proxy. */
const lostCAs = (secret: PlannedSecret): boolean =>
  isCertificateFile(secret) && !isKubernetesCA(secret) && !isLeafFile(secret) &&
  secret.installAs?.step === "pki";

/** The certificates that hakube issues for the node in each run. */
const ownCertificates = ({ source }: PlannedSecret): boolean => isIssuedPerRun(source);

/** What a node needs to download, and a master to serve the pack. */
const mirrorLogins = ({ source: { kind }, installAs }: PlannedSecret): boolean =>
  kind.endsWith("-login") || kind === "mirror-certificate" || installAs?.step === "mirror";

/** The certificates and keys of a master, and the logins for what it downloads. */
const masterSecrets = (secret: PlannedSecret): boolean =>
  secret.installAs?.step === "pki" || mirrorLogins(secret);

/**
 * Operations on the nodes of a running cluster. Each has its own script, `lib/operations/NAME.sh`, where the
 * function `NAME_steps` lists the steps. The values select the node's secrets that are sent with the script.
 */
const operations = {
  adopt: (secret) => secret.installAs !== undefined || mirrorLogins(secret),
  addons: mirrorLogins,
  leave: noSecrets,
  stop_control_plane: noSecrets,
  remove_member: noSecrets,
  drain_nodes: noSecrets,
  uncordon_nodes: noSecrets,
  check_applications: noSecrets,
  plan_reboot: noSecrets,
  reboot_node: noSecrets,
  start_mirror: mirrorLogins,
  upgrade_etcd: mirrorLogins,
  pull_images: noSecrets,
  upgrade_node: (secret) =>
    mirrorLogins(secret) || ownCertificates(secret) || isCertificateFile(secret),
  fetch_old_versions: mirrorLogins,
  roll_back_node: mirrorLogins,
  roll_back_cluster: noSecrets,
  load_balancer: noSecrets,
  release_address: noSecrets,
  api_address: noSecrets,
  apply_settings: sharedKeys,
  undo_settings: noSecrets,
  apply_network: mirrorLogins,
  apply_taints: noSecrets,
  defrag_etcd: noSecrets,
  start_services: noSecrets,
  renew: isCertificateFile,
  renew_kubelet: ownCertificates,
  remove_old_cas: noSecrets,
  trust_cas: lostCAs,
  use_cas: (secret) => lostCAs(secret) || isLeafFile(secret),
  publish_cas: noSecrets,
  ssh_key: noSecrets,
  use_keys: sharedKeys,
  rewrite_secrets: noSecrets,
  replace_tokens: noSecrets,
  disable_join_tokens: noSecrets,
  clean: noSecrets,
  forget: noSecrets,
  allow_return: noSecrets,
  restore_prepare: masterSecrets,
  restore_data: noSecrets,
  restore_start: noSecrets,
  restore_undo: noSecrets,
  restore_settings: noSecrets,
  restore_pod_range: noSecrets,
  upload_snapshot: noSecrets,
  restart_kubelet: noSecrets,
  recover_check: noSecrets,
  recover_stop: noSecrets,
  recover_aside: noSecrets,
  drill: noSecrets,
  verify: noSecrets,
} as const satisfies Readonly<Record<string, (secret: PlannedSecret) => boolean>>;

export type OperationName = keyof typeof operations;

/** Names of all operations. */
export const operationNames = Object.keys(operations) as OperationName[];

/** The node's secrets that an operation needs. */
export function operationSecrets(
  operation: OperationName,
  { secrets }: NodePlan,
): PlannedSecret[] {
  return secrets.filter(operations[operation]);
}
