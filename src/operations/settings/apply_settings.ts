import type { ClusterRecord } from "../../assets/cluster_record.ts";
import type { OperationSequence } from "../sequence.ts";

export interface SettingsRollout {
  /** Names of all masters. They change one after another. */
  readonly masters: readonly string[];
  /** Names of the workers. Those of a batch change at the same time. */
  readonly workers: readonly (readonly string[])[];
  /** Addresses at which nodes may reach the API, although the definition has another one. */
  readonly oldAddresses: readonly string[];
  /** Whether API servers may start to check the certificates of kubelets. Then hakube must have signed them. */
  readonly needsNodeCertificates: boolean;
  /** Whether the settings of kube-proxy change. */
  readonly changesKubeProxy: boolean;
  /** undefined: Secrets are encrypted already, or stay unencrypted. */
  readonly encryption: EncryptionStart | undefined;
}

/** The encryption of Secrets, which is being turned on. */
export interface EncryptionStart {
  /** The key that `pki/kubernetes/encryption.key` starts with. */
  readonly keyName: string;
  readonly stage: ClusterRecord["encryption"];
  /** Records the next stage in the assets. */
  readonly advance: (stage: NonNullable<ClusterRecord["encryption"]>) => Promise<void>;
}

/** Gives all nodes the settings of the definition. */
export async function applySettings(
  sequence: OperationSequence,
  rollout: SettingsRollout,
): Promise<void> {
  const { masters, workers, oldAddresses, changesKubeProxy, encryption } = rollout;
  if (rollout.needsNodeCertificates) {
    await sequence.runAll([...masters, ...workers.flat()], "renew_kubelet");
  }
  if (encryption !== undefined && encryption.stage === undefined) {
    await encryption.advance("accepted");
  }
  if (oldAddresses.length > 0) {
    // The new address must work everywhere before anything uses it.
    for (const name of masters) await sequence.run(name, "api_address");
    await sequence.runAll(workers.flat(), "api_address");
  }
  const addresses = { oldAddresses: oldAddresses.join(" ") };
  for (const [index, name] of masters.entries()) {
    await sequence.run(name, "apply_settings", {
      first: index === 0 ? "yes" : "no",
      kubeProxy: changesKubeProxy || oldAddresses.length > 0 ? "yes" : "no",
      ...addresses,
    });
  }
  if (encryption !== undefined && sequence.failed === undefined) {
    await encryptSecrets(sequence, masters, encryption);
  }
  for (const batch of workers) await sequence.runAll(batch, "apply_settings", addresses);
}

/** Now all masters can read encrypted Secrets, so they may write them. */
async function encryptSecrets(
  sequence: OperationSequence,
  masters: readonly string[],
  { keyName, stage, advance }: EncryptionStart,
): Promise<void> {
  if (stage !== "used") await advance("used");
  for (const name of masters) await sequence.run(name, "use_keys");
  const [first = ""] = masters;
  await sequence.run(first, "rewrite_secrets", { keyName });
}
