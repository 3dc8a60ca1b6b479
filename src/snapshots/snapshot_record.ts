import * as z from "zod";
import { updateHint } from "../assets/versions.ts";
import { AssetsError } from "../errors.ts";
import { parseJson } from "../formats/read_json.ts";
import type { Files } from "../ports.ts";

const snapshotRecord = z.object({
  apiVersion: z.literal("hakube/v1"),
  kind: z.literal("EtcdSnapshot"),
  /** Absent if the first release took the snapshot. */
  hakubeVersion: z.string().optional(),
  clusterName: z.string(),
  /** ID of the assets. A snapshot can only be restored with the assets of the same cluster. */
  clusterId: z.string(),
  etcdClusterId: z.string(),
  /** The master that it was taken from. */
  node: z.string(),
  takenAt: z.string(),
  /** etcd's revision, which is also the newest resourceVersion in Kubernetes. */
  revision: z.string(),
  keys: z.number(),
  /** Hash of the contents in hexadecimal, as `etcdutl snapshot status` prints it. */
  hash: z.string(),
  size: z.number(),
  /** SHA-256 of the file, in hexadecimal. */
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  etcdVersion: z.string(),
  kubernetesVersion: z.string(),
});

const laterRecord = z.object({ apiVersion: z.string().regex(/^hakube\/v([2-9]|\d\d)$/) });

/** Metadata of a snapshot, in a file next to it: `FILE.json`. */
export type SnapshotRecord = Readonly<z.infer<typeof snapshotRecord>>;

/** Returns the path of a snapshot's record. */
export function recordPath(snapshot: string): string {
  return `${snapshot}.json`;
}

/** Formats a record for its file. */
export function recordText(record: SnapshotRecord): string {
  return `${JSON.stringify(record, undefined, 2)}\n`;
}

/**
 * Reads the record next to a snapshot.
 * @returns undefined when there is none
 * @throws AssetsError when it is damaged, or has a newer format
 */
export async function readSnapshotRecord(
  files: Pick<Files, "read">,
  snapshot: string,
): Promise<SnapshotRecord | undefined> {
  const path = recordPath(snapshot);
  const bytes = await files.read(path);
  if (bytes === undefined) return undefined;
  const document = parseJson(bytes);
  const record = snapshotRecord.safeParse(document);
  if (record.success) return record.data;
  const { data: later } = laterRecord.safeParse(document);
  if (later !== undefined) {
    throw new AssetsError(`${path} has the format ${later.apiVersion} of a newer hakube`, [
      updateHint,
    ]);
  }
  throw new AssetsError(`${path}, which describes the snapshot, is damaged`, [
    "copy this file again together with its snapshot; it says which cluster the snapshot belongs to",
  ], { cause: record.error });
}
