import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { dirname } from "node:path";
import { AssetsError, InterruptedError, PreconditionError, UsageError } from "../errors.ts";
import type { Files } from "../ports.ts";
import { hakubeVersion } from "../version.ts";
import { recordPath, recordText, type SnapshotRecord } from "./snapshot_record.ts";
import type { OnBytes, SnapshotStream } from "./snapshot_session.ts";
import { unlessAborted } from "../deadline.ts";

export interface SnapshotTarget {
  readonly path: string;
  /** Whether an existing file may be replaced. */
  readonly replace: boolean;
}

/** The part of the record that does not follow from the snapshot's bytes. */
export type SnapshotOrigin = Omit<
  SnapshotRecord,
  "apiVersion" | "kind" | "revision" | "keys" | "hash" | "size" | "sha256"
>;

export interface ReceiveOptions {
  readonly files: Files;
  readonly target: SnapshotTarget;
  readonly origin: SnapshotOrigin;
  readonly onReceived: OnBytes;
  /** Aborted: stop, and leave no files. */
  readonly signal: AbortSignal;
}

/** Checks the target before anything is done. @throws UsageError when a file exists there */
export async function assertPathFree(
  files: Pick<Files, "stat">,
  { path, replace }: SnapshotTarget,
): Promise<void> {
  for (const each of [path, recordPath(path)]) {
    if (!replace && await files.stat(each) !== undefined) throw fileExistsError(each);
  }
}

/** In GB. By default, etcd stores at most 2 GB. A compromised master must not fill the disk of this machine. */
const maxSnapshotSize = 10;

/**
 * Writes a snapshot and its record, readable only for the user. If this fails, neither file exists.
 * @throws ConnectionError when the transfer breaks off; PreconditionError when the snapshot is damaged or too large;
 *   UsageError when a file exists there; InterruptedError; AssetsError when a file cannot be written
 */
export async function receiveSnapshot(
  { taken, pieces }: SnapshotStream,
  { files, target, origin, onReceived, signal }: ReceiveOptions,
): Promise<SnapshotRecord> {
  if (taken.size > maxSnapshotSize * 1e9) {
    const size = Math.ceil(taken.size / 1e9);
    throw new PreconditionError(
      `the snapshot has ${size} GB, and hakube accepts at most ${maxSnapshotSize} GB`,
      ["if etcd is really this large, free space in it: hakube etcd defrag"],
    );
  }
  const checksum = new SnapshotChecksum();
  let checked: SnapshotChecksums | undefined;
  const checkedPieces = async function* (): AsyncGenerator<Uint8Array> {
    let received = 0;
    for await (const piece of checksum.watch(untilAborted(pieces, signal))) {
      onReceived(received += piece.length);
      yield piece;
    }
    checked = checksum.result();
    // Throwing here makes writeChunks() discard the file.
    assertIntact(checked);
  };
  const { path, replace } = target;
  const options = { mode: 0o600, replace };
  if (!await files.writeChunks(path, checkedPieces(), options)) throw fileExistsError(path);
  if (checked === undefined) throw new Error("the snapshot was written without a check");
  const record: SnapshotRecord = {
    apiVersion: "hakube/v1",
    kind: "EtcdSnapshot",
    hakubeVersion,
    ...origin,
    revision: taken.contents.revision,
    keys: taken.contents.totalKey,
    hash: taken.contents.hash.toString(16),
    size: checked.size,
    sha256: checked.sha256,
  };
  await writeRecord(files, target, record);
  return record;
}

async function writeRecord(
  files: Files,
  { path, replace }: SnapshotTarget,
  record: SnapshotRecord,
): Promise<void> {
  const bytes = new TextEncoder().encode(recordText(record));
  try {
    if (replace) await files.writeAtomically(recordPath(path), bytes, 0o600);
    else if (!await files.createNew(recordPath(path), bytes, 0o600)) {
      throw fileExistsError(recordPath(path));
    }
    await files.syncDirectory(dirname(path));
  } catch (error) {
    await files.remove(path);
    throw error;
  }
}

function assertIntact({ isIntact }: SnapshotChecksums): void {
  if (isIntact) return;
  throw new PreconditionError("the snapshot is damaged: its checksum is wrong", [
    "take it again; if it is damaged again, check the master's disk and memory",
  ]);
}

function fileExistsError(path: string): UsageError {
  return new UsageError(`"${path}" already exists`, [
    "use another file name, or add --force to replace the file",
  ]);
}

/** Yields the pieces until the signal is aborted. Does not wait for the next piece then. */
async function* untilAborted(
  pieces: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const stopped = new InterruptedError("the incomplete snapshot was deleted");
  const iterator = pieces[Symbol.asyncIterator]();
  for (let next; !(next = await unlessAborted(iterator.next(), signal, stopped)).done;) {
    yield next.value;
  }
}

/** Reads a snapshot and checks it. @throws AssetsError when it is damaged */
export async function checkSnapshotFile(
  files: Pick<Files, "readChunks">,
  path: string,
): Promise<SnapshotChecksums> {
  const checksum = new SnapshotChecksum();
  for await (const piece of files.readChunks(path)) checksum.add(piece);
  const checksums = checksum.result();
  if (checksums.isIntact) return checksums;
  throw new AssetsError(`${path} is damaged or not a snapshot: its checksum is wrong`, [
    "use another snapshot; a copy of a member's db file does not work, because it has no checksum",
  ]);
}

/** etcd appends the SHA-256 of the data to each snapshot. */
const checksumSize = 32;

/** Calculates checksums while the snapshot is read, without keeping it in memory. */
export class SnapshotChecksum {
  readonly #data = createHash("sha256");
  /** The last bytes so far, which may be the checksum. */
  #end = Buffer.alloc(0);
  #size = 0;

  /** Adds all pieces, and yields them unchanged. */
  async *watch(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of pieces) {
      this.add(piece);
      yield piece;
    }
  }

  add(piece: Uint8Array): void {
    this.#size += piece.length;
    const bytes = Buffer.concat([this.#end, piece]);
    const dataEnd = Math.max(0, bytes.length - checksumSize);
    this.#data.update(bytes.subarray(0, dataEnd));
    this.#end = Buffer.from(bytes.subarray(dataEnd));
  }

  /** Call this once, after the last piece. */
  result(): SnapshotChecksums {
    const sha256 = this.#data.copy().update(this.#end).digest("hex");
    // The data consists of whole pages, so a snapshot with a checksum has exactly 32 bytes more.
    const isIntact = this.#size % 512 === checksumSize && this.#data.digest().equals(this.#end);
    return { sha256, size: this.#size, isIntact };
  }
}

export interface SnapshotChecksums {
  /** Of the whole file, in hexadecimal. */
  readonly sha256: string;
  readonly size: number;
  /** Whether the checksum at the end matches the data. */
  readonly isIntact: boolean;
}
