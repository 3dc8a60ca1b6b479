import { type ClusterRecord, encryptsSecrets } from "../../assets/cluster_record.ts";
import type { RotationStage, SharedKeyAssets } from "../../assets/rotate_shared_keys.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { quoteAll } from "../../definition/quote.ts";
import { ConnectionError, PreconditionError } from "../../errors.ts";

export interface SharedKeyRotation {
  readonly key: Pick<SharedKeyAssets, "stage" | "advance" | "finish">;
  /** Brings the assets, which are at this stage, to all nodes. @returns false if a node failed */
  readonly apply: (stage: RotationStage) => Promise<boolean>;
  /** Makes sure that nothing needs the old key. @returns false to keep it for now */
  readonly replaceOldData: () => Promise<boolean>;
  /** Takes a snapshot that fits the new key. @returns false if that has failed */
  readonly takeSnapshot: () => Promise<boolean>;
}

/**
 * Replaces a key that nodes share, without downtime. A node must never see data from a key that it does not know. So each
 * stage reaches all nodes before the next one starts.
 */
export async function rotateSharedKey(
  { key, apply, replaceOldData, takeSnapshot }: SharedKeyRotation,
): Promise<void> {
  let stage = await key.stage() ?? await key.advance();
  for (;;) {
    if (!await apply(stage)) return;
    if (stage === "only" || stage === "used" && !await replaceOldData()) {
      // Before the end, so that the same command repeats a failed snapshot, and not the rotation.
      if (await takeSnapshot() && stage === "only") await key.finish();
      return;
    }
    stage = await key.advance();
  }
}

/**
 * @param record undefined before the installation
 * @throws PreconditionError if there is no encryption key to replace
 */
export function assertEncrypted(
  { clusterName, encryptionAtRest }: ClusterDefinition,
  record: Pick<ClusterRecord, "settings" | "encryption"> | undefined,
): void {
  if (encryptionAtRest && encryptsSecrets(record) && record?.encryption === undefined) return;
  throw new PreconditionError(`cluster "${clusterName}" does not encrypt its Secrets`, [
    encryptionAtRest
      ? "to encrypt them: hakube apply DEFINITION"
      : "encryptionAtRest is false in the definition, so no key exists that could be replaced",
  ]);
}

/**
 * A master that misses a stage could not read data from the new key, and would return errors.
 * @param ready names of the masters whose API servers are ready
 * @param needed what the masters get, for example `new key`
 * @throws PreconditionError unless all are
 */
export function assertAllReady(
  masters: readonly string[],
  ready: readonly string[],
  needed = "new key",
): void {
  const missing = masters.filter((name) => !ready.includes(name));
  if (missing.length === 0) return;
  throw new PreconditionError(
    `all masters need the ${needed}, but the API server is not ready on ${quoteAll(missing)}`,
    [
      "to see what is wrong: hakube status DEFINITION",
      `if a master is lost, remove it first: hakube reset DEFINITION ${missing.join(" ")}`,
    ],
  );
}

/**
 * A node that misses the new CA could not connect to the cluster any more.
 * @param failures why nodes are unreachable, by name
 * @throws ConnectionError if there are any
 */
export function assertAllReachable(failures: ReadonlyMap<string, ConnectionError>): void {
  const [first] = failures;
  if (first === undefined) return;
  const [name, { failure, message }] = first;
  const others = failures.size === 1 ? "" : ` (and ${failures.size - 1} more)`;
  throw new ConnectionError(
    failure,
    `all nodes need the new secrets, but "${name}" is unreachable${others}: ${message}`,
    [
      "switch it on, and run the same command again",
      `or remove it from the cluster and from the definition: hakube reset DEFINITION ${name}`,
    ],
  );
}
