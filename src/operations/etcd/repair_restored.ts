import type { OperationSequence } from "../sequence.ts";
import type { SnapshotDifferences } from "../../cluster/snapshot/compare_snapshot.ts";

/** Names what has to be updated in restored data. The assets record this list until it is done. */
export function neededRepairs(differences: SnapshotDifferences): string[] {
  const needed = {
    settings: differences.settings.length > 0,
    secrets: differences.outdatedSecrets > 0 || differences.oldKeys.length > 0,
    tokens: differences.outdatedTokens > 0,
    ca: differences.otherCA,
    "join-tokens": differences.joinTokens,
  };
  return Object.entries(needed).filter(([, isNeeded]) => isNeeded).map(([name]) => name);
}

export interface RepairOptions {
  /** Names of all masters. */
  readonly masters: readonly string[];
  /** The encryption key that is in use. */
  readonly keyName: string;
  /** Removes the other encryption keys from the assets. @returns false if they have to stay */
  readonly dropOldKeys: () => Promise<boolean>;
}

/** Updates restored data in a cluster that runs again. Each step can be repeated. */
export async function repairRestored(
  sequence: OperationSequence,
  repairs: readonly string[],
  { masters, keyName, dropOldKeys }: RepairOptions,
): Promise<void> {
  const [first = ""] = masters;
  // First, because Services and webhooks only work if kube-proxy knows the address of the API.
  if (repairs.includes("settings")) await sequence.run(first, "restore_settings");
  if (repairs.includes("ca")) await sequence.run(first, "remove_old_cas");
  if (repairs.includes("tokens")) await sequence.run(first, "replace_tokens");
  if (repairs.includes("join-tokens")) await sequence.run(first, "disable_join_tokens");
  if (!repairs.includes("secrets")) return;
  await sequence.run(first, "rewrite_secrets", { keyName });
  if (sequence.failed !== undefined || !await dropOldKeys()) return;
  for (const name of masters) await sequence.run(name, "use_keys");
}
