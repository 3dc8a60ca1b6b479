import { dirname, join, resolve } from "node:path";
import { type FileAppender, temporaryNamePrefix } from "../ports.ts";
import { absentAs, assertNoLink, errorCode, withReadableErrors } from "./file_errors.ts";
import { tryLockFile } from "./file_locks.ts";

/**
 * The only way in which hakube creates or replaces a file. It writes a file with an unpredictable name in the same
 * directory, and then gives it its final name. That replaces a symbolic link, and never follows it.
 * @returns false if the path exists and must not be replaced
 */
export async function publish(
  path: string,
  { mode, replace }: { readonly mode: number; readonly replace: boolean },
  write: (file: Deno.FsFile, temporary: string) => Promise<void> | void,
): Promise<boolean> {
  await removeAbandoned(dirname(path));
  const temporary = join(dirname(path), `${temporaryNamePrefix}${crypto.randomUUID()}`);
  try {
    const created = await createLocked(temporary, mode);
    using file = created.file;
    // The umask can only remove bits, so the file is never open to more users than `mode` allows.
    if (((created.info.mode ?? mode) & 0o7777) !== mode) await Deno.chmod(temporary, mode);
    await write(file, temporary);
    await sync(file);
    if (replace) await Deno.rename(temporary, path);
    else await renameToNew(temporary, path);
    return true;
  } catch (error) {
    await absentAs(undefined, Deno.remove(temporary));
    if (error instanceof Deno.errors.AlreadyExists) return false;
    throw error;
  }
}

/** The kernel releases the lock if hakube is killed. So a temporary file without a lock is abandoned. */
async function createLocked(
  path: string,
  mode: number,
): Promise<{ readonly file: Deno.FsFile; readonly info: Deno.FileInfo }> {
  const file = await Deno.open(path, { write: true, createNew: true, mode });
  try {
    file.lockSync(true);
  } catch {
    // On a file system without locks, no other process can take the file for an abandoned one either.
  }
  const info = file.statSync();
  if (info.nlink !== 0) return { file, info };
  // Another process has removed it just before the lock.
  file.close();
  return await createLocked(path, mode);
}

/** The directories in which this process has looked for abandoned files. Once is enough for thousands of assets. */
const tidied = new Map<string, Promise<void>>();

function removeAbandoned(directory: string): Promise<void> {
  const remove = async (): Promise<void> => {
    const entries = await Array.fromAsync(Deno.readDir(directory));
    for (const { name, isFile } of entries) {
      if (!isFile || !name.startsWith(temporaryNamePrefix)) continue;
      const path = join(directory, name);
      await using lock = await tryLockFile(path, false);
      if (lock !== undefined) await Deno.remove(path);
    }
  };
  // A file that stays only wastes space, so no error here may stop the write.
  const removal = tidied.get(directory) ?? remove().catch(() => {});
  tidied.set(directory, removal);
  return removal;
}

/** Renames a file, unless the path exists. */
async function renameToNew(temporary: string, path: string): Promise<void> {
  try {
    // A hard link, unlike a rename, never replaces.
    await Deno.link(temporary, path);
    await Deno.remove(temporary);
  } catch (error) {
    if (error instanceof Deno.errors.AlreadyExists) throw error;
    // Some file systems have no hard links, such as exFAT. A process may replace the file that it has created.
    (await Deno.open(path, { write: true, createNew: true })).close();
    await Deno.rename(temporary, path);
  }
}

/** Writes synchronously where that is as fast as asking a thread: there can be thousands of files. */
export function writeBytes(file: Deno.FsFile, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += file.writeSync(bytes.subarray(at));
}

/** Replaces a file that the user has named, and keeps its owner, its mode and the links to it. */
export async function rewrite(path: string, bytes: Uint8Array, newMode: number): Promise<void> {
  const old = await absentAs(undefined, Deno.stat(path));
  const target = await followLinks(path);
  // A new file would leave the other names of this one with the old content.
  if ((old?.nlink ?? 1) > 1) return await writeInPlace(target, bytes);
  const mode = (old?.mode ?? newMode) & 0o7777;
  try {
    await publish(target, { mode, replace: true }, async (file, temporary) => {
      writeBytes(file, bytes);
      if (old === undefined) return;
      // Only root may give a file away. Other users become the owner of a file that they could replace anyway.
      await Deno.chown(temporary, old.uid, old.gid).catch(() => {});
    });
  } catch (error) {
    if (errorCode(error) !== "EBUSY") throw error;
    // The file is mounted into a container, so it cannot be replaced.
    await writeInPlace(target, bytes);
  }
}

/** Writes the new end first, so that a full disk leaves the old content as it is. */
async function writeInPlace(path: string, bytes: Uint8Array): Promise<void> {
  using file = await Deno.open(path, { write: true });
  const size = await file.seek(0, Deno.SeekMode.End);
  try {
    writeBytes(file, bytes.subarray(size));
  } catch (error) {
    await file.truncate(size);
    throw error;
  }
  await file.seek(0, Deno.SeekMode.Start);
  writeBytes(file, bytes);
  await file.truncate(bytes.length);
  await sync(file);
}

/** Unlike `realPath`, it also works if the file at the end does not exist yet. */
async function followLinks(path: string): Promise<string> {
  if (!(await absentAs(undefined, Deno.lstat(path)))?.isSymlink) return path;
  return await followLinks(resolve(await Deno.realPath(dirname(path)), await Deno.readLink(path)));
}

/** The size of a read, and how much is written between syncs: a full disk should be reported early. */
export const chunkSize = 1024 * 1024;
const bytesBetweenSyncs = 64 * chunkSize;

/** Writes a file that is too large for memory. */
export async function writeAll(
  file: Deno.FsFile,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  let unsynced = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) at += await file.write(chunk.subarray(at));
    unsynced += chunk.length;
    if (unsynced < bytesBetweenSyncs) continue;
    await sync(file);
    unsynced = 0;
  }
}

/** Makes a file or directory durable, as far as its file system can. Some network file systems cannot. */
async function sync(file: Deno.FsFile): Promise<void> {
  try {
    await file.sync();
  } catch (error) {
    if (!["EINVAL", "ENOTSUP"].includes(errorCode(error))) throw error;
  }
}

/** Makes the names in a directory durable. */
export async function syncDirectory(path: string): Promise<void> {
  using directory = await Deno.open(path, { read: true });
  await sync(directory);
}

/** Opens a file to add to its end. */
export async function append(path: string, mode: number): Promise<FileAppender> {
  await assertNoLink(path);
  const file = await Deno.open(path, { append: true, create: true, mode });
  return {
    async write(bytes: Uint8Array): Promise<void> {
      await withReadableErrors("write", path, async () => {
        for (let at = 0; at < bytes.length;) at += await file.write(bytes.subarray(at));
      });
    },
    close(): Promise<void> {
      file.close();
      return Promise.resolve();
    },
  };
}
