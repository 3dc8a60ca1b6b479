import { join } from "node:path";
import { encryptsSecrets } from "../assets/cluster_record.ts";
import { EncryptionKeyAssets, oldEncryptionKeys } from "../assets/rotate_shared_keys.ts";
import { etcdSettings } from "../definition/keys/etcd_keys.ts";
import type { LoadedCluster, WorkContext } from "../cluster/live_cluster.ts";
import { frontProxyPaths } from "../spec/certificate_specs.ts";
import type { EncryptionKey } from "../spec/secret_documents.ts";
import { assetPaths } from "../spec/spec.ts";
import { compareSnapshot, type SnapshotDifferences } from "./compare_snapshot.ts";
import { readSnapshotContents, type SnapshotContents } from "./snapshot_contents.ts";

export interface ExaminedSnapshot {
  readonly contents: SnapshotContents;
  readonly differences: SnapshotDifferences;
  /** All encryption keys of the assets, the old ones too. */
  readonly keys: readonly EncryptionKey[];
}

/** Reads a snapshot, and compares it with the assets. @returns undefined if it is no database of etcd */
export async function examineSnapshot(
  file: string,
  { spec, assets }: Pick<LoadedCluster, "spec" | "assets">,
  ports: WorkContext["ports"],
): Promise<ExaminedSnapshot | undefined> {
  const encryption = new EncryptionKeyAssets({ spec, directory: assets.directory, ports });
  const current = await encryption.keys();
  // With two keys of the same name, hakube could not tell which Secrets still use the old one.
  const old = (await encryption.oldKeys())
    .filter(({ name }) => !current.some((key) => key.name === name));
  const keys = [...current, ...old];
  const contents = await readSnapshotContents(ports.files, file, keys);
  if (contents === undefined) return undefined;
  const differences = compareSnapshot(contents, {
    spec,
    keyNames: current.map(({ name }) => name),
    encrypts: encryptsSecrets(assets.clusterRecord),
    ca: await assets.readLine(assetPaths.kubernetesCA),
    frontProxyCA: assets.clusterRecord?.recoveredCAs && await assets.readLine(frontProxyPaths.ca),
    serviceAccountKeys: await assets.readLine(assetPaths.serviceAccountPublicKey),
  });
  return { contents, differences, keys };
}

/** Says which keys are missing, and where to get them. An API server does not start with a Secret that it cannot read. */
export function describeMissingKeys(
  { missingKeys }: SnapshotDifferences,
  { spec, assets }: Pick<LoadedCluster, "spec" | "assets">,
): { readonly problem: string; readonly hints: readonly string[] } | undefined {
  if (missingKeys.length === 0) return undefined;
  const old = join(assets.directory, oldEncryptionKeys);
  return {
    problem: `its Secrets need an encryption key that is missing: ${missingKeys.join(", ")}`,
    hints: [
      ...(spec.definition.encryptionAtRest ? [] : ["encryptionAtRest is false in the definition"]),
      "if the snapshot is newer than the assets, import a new copy: hakube assets import FILE",
      `if the snapshot is older, add its key to ${old}: copy that file from an old backup of the assets, or append the lines of that backup's encryption.key`,
      "if the cluster uses another key with that name, replace it first: hakube rotate encryption-key DEFINITION",
    ],
  };
}

/** A cluster writes as soon as it starts, and the size of the data is an estimate. */
const maxQuotaShare = 0.9;

/** Says so if etcd would refuse all writes after a restore. */
export function describeLackOfSpace(
  { dataBytes }: SnapshotContents,
  { spec }: Pick<LoadedCluster, "spec">,
): { readonly problem: string; readonly hints: readonly string[] } | undefined {
  const { quotaBytes } = etcdSettings(spec.definition.etcd);
  if (dataBytes <= maxQuotaShare * quotaBytes) return undefined;
  const inMiB = (bytes: number): number => Math.ceil(bytes / 2 ** 20);
  return {
    problem: `its data needs ${
      inMiB(dataBytes)
    } MiB, which leaves etcd no room within its quota of ${inMiB(quotaBytes)} MiB`,
    hints: [
      `set etcd.quotaBytes to "${
        2 * inMiB(dataBytes)
      }Mi" or more, and run: hakube render DEFINITION`,
    ],
  };
}
