import { pemEntries } from "../assets/accepted_keys.ts";
import { sha256 } from "../assets/digest.ts";
import { compareVersions, minorVersion } from "../definition/version.ts";
import { AssetsError } from "../errors.ts";
import type { Files } from "../ports.ts";
import type { LoadedCluster } from "../cluster/live_cluster.ts";
import { decryptSnapshot, type ReadKey } from "./fetch_snapshot.ts";
import { checkSnapshotFile, type SnapshotChecksums } from "./receive_snapshot.ts";
import { readSnapshotContents } from "./snapshot_contents.ts";
import { readSnapshotRecord, type SnapshotRecord } from "./snapshot_record.ts";

export interface OpenOptions {
  readonly readKey: ReadKey;
  readonly allowsOtherCluster: boolean;
  /** For the decrypted copy, which the caller has to delete. */
  readonly directory: string;
}

export interface CheckedSnapshot extends SnapshotChecksums {
  /** Of the decrypted file. */
  readonly path: string;
  /** Reads the decrypted snapshot. It does not need the decrypted file. */
  readonly pieces: () => AsyncIterable<Uint8Array>;
  readonly record: SnapshotRecord | undefined;
}

/**
 * Decrypts a snapshot and reads all of it, because a damaged one would destroy the cluster.
 * @throws AssetsError if it is damaged, or if its record says that it is not for this cluster
 */
export async function openSnapshot(
  path: string,
  { spec: { definition }, assets }: Pick<LoadedCluster, "spec" | "assets">,
  options: OpenOptions,
  files: Files,
): Promise<CheckedSnapshot> {
  const name = path.replace(/\.age$/, "");
  const plain = name === path
    ? { path, pieces: () => files.readChunks(path) }
    : await decryptSnapshot(path, options, files);
  const checksums = await checkSnapshotFile(files, plain.path);
  const record = await readSnapshotRecord(files, name);
  const { clusterName, etcdVersion } = definition;
  const cluster = { clusterName, etcdVersion, clusterId: assets.manifest.clusterId };
  const violation = record && snapshotViolation(record, checksums.sha256, cluster);
  const isAllowed = violation?.forcible &&
    (options.allowsOtherCluster || await isOfLostAssets(plain.path, assets, files));
  if (violation !== undefined && !isAllowed) {
    throw new AssetsError(`${name} cannot be restored: ${violation.problem}`, [
      violation.forcible
        ? "to use it anyway, add --other-cluster; you need the key that encrypts its Secrets"
        : "use another snapshot",
    ]);
  }
  return { ...checksums, ...plain, record };
}

/** No node knows the ID of the assets, so recovered ones may have another. The CA in the snapshot shows its cluster. */
async function isOfLostAssets(
  path: string,
  { clusterRecord }: LoadedCluster["assets"],
  files: Files,
): Promise<boolean> {
  const known = clusterRecord?.recoveredCAs;
  if (known === undefined) return false;
  const contents = await readSnapshotContents(files, path, []);
  const trusted = contents?.configMaps.get("kube-root-ca.crt")?.get("ca.crt") ?? "";
  return pemEntries(trusted).some((entry) => known.includes(sha256(entry)));
}

/** The cluster that a snapshot is restored to. */
export interface RestoreTarget {
  readonly clusterName: string;
  /** ID of the assets. */
  readonly clusterId: string;
  readonly etcdVersion: string;
}

/**
 * Checks whether a snapshot may be restored to a cluster.
 * @param sha256 of the snapshot file
 * @returns why not, and whether the user may force it
 */
export function snapshotViolation(
  snapshot: SnapshotRecord,
  sha256: string,
  { clusterId, etcdVersion }: RestoreTarget,
): { readonly problem: string; readonly forcible: boolean } | undefined {
  if (snapshot.sha256 !== sha256) {
    return { problem: "its checksum differs from the one in its .json file", forcible: false };
  }
  if (compareVersions(minorVersion(snapshot.etcdVersion), minorVersion(etcdVersion)) > 0) {
    const problem = `it was taken with etcd ${snapshot.etcdVersion}, which is newer than etcd ` +
      `${etcdVersion} in the definition`;
    return { problem, forcible: false };
  }
  if (snapshot.clusterId !== clusterId) {
    const problem =
      `it belongs to another cluster: "${snapshot.clusterName}" (${snapshot.clusterId})`;
    return { problem, forcible: true };
  }
  return undefined;
}
