import { AssetsError } from "../../../errors.ts";
import { snapshotViolation } from "../../../operations/etcd/restore_etcd.ts";
import {
  checkSnapshotFile,
  type SnapshotChecksums,
} from "../../../cluster/snapshot/receive_snapshot.ts";
import {
  readSnapshotRecord,
  type SnapshotRecord,
} from "../../../cluster/snapshot/snapshot_record.ts";
import type { Ports } from "../../../ports.ts";
import type { LoadedCluster } from "../../session/load_cluster.ts";
import { decryptSnapshot } from "./fetch_snapshot.ts";

export interface OpenOptions {
  readonly identityFile?: string | undefined;
  readonly otherCluster?: true | undefined;
  /** For the decrypted copy; default: the directory of the snapshot. */
  readonly directory?: string;
}

export interface CheckedSnapshot extends SnapshotChecksums {
  /** Of the decrypted file. */
  readonly path: string;
  readonly record: SnapshotRecord | undefined;
}

/**
 * Decrypts a snapshot and reads all of it, because a damaged one would destroy the cluster.
 * @throws AssetsError if it is damaged, or if its record says that it is not for this cluster
 */
export async function openSnapshot(
  path: string,
  { plan: { definition }, assets }: LoadedCluster,
  options: OpenOptions,
  ports: Ports,
): Promise<CheckedSnapshot> {
  const name = path.replace(/\.age$/, "");
  const file = name === path ? path : await decryptSnapshot(path, options, ports);
  const checksums = await checkSnapshotFile(ports.files, file);
  const record = await readSnapshotRecord(ports.files, name);
  const { clusterName, etcdVersion } = definition;
  const cluster = { clusterName, etcdVersion, clusterId: assets.manifest.clusterId };
  const violation = record && snapshotViolation(record, checksums.sha256, cluster);
  if (violation !== undefined && !(violation.forcible && options.otherCluster)) {
    throw new AssetsError(`${name} cannot be restored: ${violation.problem}`, [
      violation.forcible
        ? "to use it anyway, add --other-cluster; you need the key that encrypts its Secrets"
        : "use another snapshot",
    ]);
  }
  return { ...checksums, path: file, record };
}
