import { Buffer } from "node:buffer";
import type { FileInfo, FileReader, Files } from "../ports.ts";
import { absentAs, assertNoLink, assertPrivate, withReadableErrors } from "./file_errors.ts";
import { tryLockFile, tryLockToRead } from "./file_locks.ts";
import {
  append,
  chunkSize,
  publish,
  rewrite,
  syncDirectory,
  writeAll,
  writeBytes,
} from "./file_writes.ts";

/** The file system of this machine. */
export const denoFiles: Files = {
  read: (path, maxBytes) =>
    withReadableErrors("read", path, () => absentAs(undefined, readFile(path, maxBytes))),
  readChunks,
  open: (path) => withReadableErrors("read", path, () => open(path)),
  stat: (path) =>
    withReadableErrors("read", path, () => absentAs(undefined, asPromise(() => stat(path)))),
  realPath: (path) =>
    withReadableErrors("read", path, () => absentAs(undefined, Deno.realPath(path))),
  list: (path) => withReadableErrors("list", path, () => absentAs([], asPromise(() => list(path)))),
  makeDirectory: (path, mode) =>
    withReadableErrors("create", path, () => makeDirectory(path, mode)),
  writeAtomically: (path, bytes, mode) =>
    withReadableErrors("write", path, async () => {
      await publish(path, { mode, replace: true }, (file) => writeBytes(file, bytes));
    }),
  rewrite: (path, bytes, mode) =>
    withReadableErrors("write", path, () => rewrite(path, bytes, mode)),
  syncDirectory: (path) => withReadableErrors("write", path, () => syncDirectory(path)),
  createNew: (path, bytes, mode) =>
    withReadableErrors(
      "write",
      path,
      () => publish(path, { mode, replace: false }, (file) => writeBytes(file, bytes)),
    ),
  writeChunks: (path, chunks, options) =>
    withReadableErrors(
      "write",
      path,
      () => publish(path, options, (file) => writeAll(file, chunks)),
    ),
  append: (path, mode) => withReadableErrors("write", path, () => append(path, mode)),
  setMode: (path, mode) =>
    withReadableErrors("change the mode of", path, async () => {
      await assertNoLink(path);
      await Deno.chmod(path, mode);
      if ((mode & 0o077) === 0) await assertPrivate(path);
    }),
  remove: (path) =>
    withReadableErrors("remove", path, () => absentAs(undefined, Deno.remove(path))),
  tryLock: (path, options) =>
    withReadableErrors(
      "lock",
      path,
      () => options?.onlyReads ? tryLockToRead(path) : tryLockFile(path),
    ),
  belongsToUser: (path) =>
    withReadableErrors("read", path, async () => (await Deno.stat(path)).uid === Deno.uid()),
};

/** Reads a stream to its end, or until it has more bytes than a limit. Pipes and devices may have no end. */
export async function readStream(
  stream: ReadableStream<Uint8Array>,
  maxBytes = Infinity,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > maxBytes) break;
  }
  return new Uint8Array(Buffer.concat(chunks));
}

async function readFile(path: string, maxBytes?: number): Promise<Uint8Array | undefined> {
  try {
    const small = readSmallFile(path);
    if (small !== undefined || maxBytes === undefined) return small ?? await Deno.readFile(path);
    return await readStream((await Deno.open(path)).readable, maxBytes);
  } catch (error) {
    // A path that leads through a file does not exist either.
    if (error instanceof Deno.errors.NotADirectory) return undefined;
    throw error;
  }
}

/** Reads a small file synchronously: for thousands of assets this is faster than asking a thread for each. */
function readSmallFile(path: string): Uint8Array | undefined {
  const { isFile, size } = Deno.statSync(path);
  // A pipe may have no data for a long time, and Ctrl-C must work until then.
  return isFile && size <= chunkSize ? Deno.readFileSync(path) : undefined;
}

function stat(path: string): FileInfo {
  const info = Deno.lstatSync(path);
  const kind = info.isFile
    ? "file"
    : info.isDirectory
    ? "directory"
    : info.isSymlink
    ? "symlink"
    : "other";
  const hasPrivateGroup = info.uid !== null && info.uid === info.gid;
  return {
    kind,
    mode: (info.mode ?? 0) & 0o7777,
    size: info.size,
    modifiedAt: info.mtime ?? undefined,
    hasPrivateGroup,
  };
}

/** Runs synchronous work. If it throws, the promise rejects. */
function asPromise<Value>(work: () => Value): Promise<Value> {
  return new Promise((resolve) => resolve(work()));
}

function list(path: string): string[] {
  return [...Deno.readDirSync(path)].map(({ name }) => name).sort();
}

async function makeDirectory(path: string, mode: number): Promise<void> {
  try {
    await Deno.mkdir(path, { recursive: true, mode });
  } catch (error) {
    // A symbolic link to a directory is fine.
    const exists = error instanceof Deno.errors.AlreadyExists &&
      (await Deno.stat(path)).isDirectory;
    if (!exists) throw error;
  }
}

async function* readChunks(path: string, shared?: Uint8Array): AsyncGenerator<Uint8Array> {
  using file = await withReadableErrors("read", path, () => Deno.open(path));
  for (;;) {
    const buffer = shared ?? new Uint8Array(chunkSize);
    const length = await withReadableErrors("read", path, () => file.read(buffer));
    if (length === null) return;
    yield buffer.subarray(0, length);
  }
}

async function open(path: string): Promise<FileReader> {
  const file = await Deno.open(path);
  const read = (offset: number, length: number): Uint8Array => {
    const buffer = new Uint8Array(length);
    file.seekSync(offset, Deno.SeekMode.Start);
    let filled = 0;
    while (filled < length) {
      const count = file.readSync(buffer.subarray(filled));
      if (count === null) break;
      filled += count;
    }
    return buffer.subarray(0, filled);
  };
  return {
    // A snapshot needs a hundred thousand small reads, and asynchronous ones cost more than the disk.
    read: (offset, length) =>
      withReadableErrors("read", path, () => asPromise(() => read(offset, length))),
    [Symbol.dispose]: () => file.close(),
  };
}
