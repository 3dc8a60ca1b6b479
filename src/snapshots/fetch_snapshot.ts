import { basename, join } from "node:path";
import {
  type AgeEncryption,
  type AgeKey,
  createDecrypter,
  decryptStream,
  encryptionKind,
  isArmored,
  unarmored,
} from "../assets/archive/age_file.ts";
import type { Programs } from "../assets/scripts/library.ts";
import type { ClusterDefinition, Snapshots } from "../definition/cluster_definition.ts";
import { s3Download } from "../spec/scheduled_snapshots.ts";
import { quote } from "../text.ts";
import { UsageError } from "../errors.ts";
import type { Files } from "../ports.ts";
import { makeIgnoredDirectory } from "../runs/follow_run.ts";
import type { LiveCluster } from "../cluster/live_cluster.ts";
import { listBucket, readPage } from "./list_bucket.ts";
import { type OnBytes, SnapshotSession } from "./snapshot_session.ts";
import { transferProgress } from "./transfer_progress.ts";
import { findCredentials } from "../runs/bundle.ts";

type BucketAccess = Pick<LiveCluster, "spec" | "masters" | "userSecrets" | "ports" | "say"> & {
  readonly programs: Programs;
};

/** Gets the key for an encrypted file from the user. */
export type ReadKey = (kind: AgeEncryption["kind"], file: string) => Promise<AgeKey>;

/** `s3:latest` or `s3:NAME` is a snapshot in the bucket of the definition. */
const bucketPrefix = "s3:";

/**
 * Whether the user means a snapshot in the bucket of the definition, not a file here.
 * @throws UsageError if the definition has no bucket
 */
export function isInBucket(
  file: string,
  definition: Pick<ClusterDefinition, "snapshots">,
): boolean {
  if (!file.startsWith(bucketPrefix)) return false;
  assertBucket(definition);
  return true;
}

/**
 * Downloads a snapshot from the bucket of the definition.
 * @param file `s3:latest` or `s3:NAME`
 * @returns the path of the encrypted snapshot, in the directory
 * @throws UsageError if it does not exist; PreconditionError if the download fails
 */
export async function fetchSnapshot(
  directory: string,
  file: string,
  access: BucketAccess,
): Promise<string> {
  const { spec: { definition }, ports: { files, clock } } = access;
  const { url } = assertBucket(definition).s3;
  const read = (list: string) => readBucket(access, list, () => {}, readPage);
  const names = await listBucket(definition, clock.now(), read);
  const wanted = file.slice(bucketPrefix.length);
  const name = wanted === "latest" ? names.at(-1) : names.find((each) => each === wanted);
  if (name === undefined) {
    throw new UsageError(
      `${url} has no snapshot ${quote(wanted)}`,
      names.length === 0
        ? ["check clusterName and snapshots in the definition"]
        : names.slice(-5).map((each) => `available: ${bucketPrefix}${each}`),
    );
  }
  const target = join(directory, name);
  if (await files.stat(target) !== undefined) return target;
  await makeIgnoredDirectory(files, directory);
  const progress = transferProgress(name, access);
  const onProgress = (bytes: number) => progress("downloading", bytes);
  await readBucket(access, `${url}/${name}`, onProgress, async (pieces) => {
    await files.writeChunks(target, pieces, { mode: 0o600, replace: true });
  });
  return target;
}

/** Returns where the definition stores snapshots. @throws UsageError if it does not say so */
function assertBucket({ snapshots }: Pick<ClusterDefinition, "snapshots">): Snapshots {
  if (snapshots !== undefined) return snapshots;
  throw new UsageError("the definition has no bucket with snapshots", [
    "name a file instead of s3:, or add snapshots to the definition",
  ]);
}

/** Reads from the bucket through a master, because S3 may not be reachable from this machine. */
async function readBucket<Result>(
  { spec: { definition }, masters, userSecrets, programs }: BucketAccess,
  url: string,
  onProgress: OnBytes,
  receive: (pieces: AsyncIterable<Uint8Array>) => Promise<Result>,
): Promise<Result> {
  const { s3 } = assertBucket(definition);
  const [master] = masters;
  const credentials = findCredentials(s3, userSecrets);
  if (master === undefined) throw new Error("no master");
  const { connection, node } = master;
  const program = await programs.program("snapshot");
  await using remote = await SnapshotSession.open(connection, program, node.nodeName);
  const configuration = s3Download(definition, credentials, url, "ca.crt");
  return await receive(await remote.fetch(configuration, s3.ca ?? "none", onProgress));
}

/**
 * Decrypts a snapshot into a directory.
 * @param file its name ends with `.age`
 * @returns the path of the decrypted file, and a function that decrypts the snapshot again without writing it
 * @throws UsageError if the key is missing; AssetsError if it is wrong, or if the file is damaged
 */
export async function decryptSnapshot(
  file: string,
  options: { readonly readKey: ReadKey; readonly directory: string },
  files: Files,
): Promise<{ readonly path: string; readonly pieces: () => AsyncIterable<Uint8Array> }> {
  const kind = encryptionKind((await readEncrypted(files, file)).start);
  const key = await options.readKey(kind ?? "recipients", file);
  const decrypter = createDecrypter(key, "--identity-file");
  async function* pieces(): AsyncGenerator<Uint8Array> {
    const { encrypted } = await readEncrypted(files, file);
    yield* decryptStream(decrypter, encrypted, file, kind === "passphrase");
  }
  const path = join(options.directory, basename(file, ".age"));
  await files.writeChunks(path, pieces(), { mode: 0o600, replace: true });
  return { path, pieces };
}

/** The library decodes the text format only as a whole. Other files are read piece by piece. */
async function readEncrypted(
  files: Files,
  file: string,
): Promise<{ start: Uint8Array; encrypted: Iterable<Uint8Array> | AsyncIterable<Uint8Array> }> {
  using opened = await files.open(file);
  const start = await opened.read(0, 200);
  if (!isArmored(start)) return { start, encrypted: files.readChunks(file) };
  const decoded = unarmored(await files.read(file) ?? start) ?? start;
  return { start: decoded, encrypted: [decoded] };
}
