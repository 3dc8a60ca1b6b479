import type { Lock } from "../ports.ts";
import { assertNoLink, errorCode } from "./file_errors.ts";

/** Only newer versions of Deno can try to get a lock without waiting. */
interface TryLock {
  tryLock?(exclusive: boolean): Promise<boolean>;
}

/** How many later requests must overtake a request for a lock, before an older Deno takes the lock for held. */
const overtakes = { forWork: 20, forCleanUp: 2 };
const pauseMilliseconds = 100;

/**
 * Takes an exclusive flock(2). The kernel releases it when the process dies for any reason. The file is never removed:
 * otherwise two processes could lock two different files of the same name.
 * @param create false for a caller that only looks for abandoned files, and can leave one for the next time
 * @returns undefined if another process holds the lock
 */
export async function tryLockFile(path: string, create = true): Promise<Lock | undefined> {
  await assertNoLink(path);
  const file = await Deno.open(path, { read: true, write: true, create, mode: 0o600 });
  return await lockOpened(file, path, create ? overtakes.forWork : overtakes.forCleanUp);
}

/** Takes the same lock without creating or changing a file, so it also works on a read-only mount. */
export async function tryLockToRead(path: string): Promise<Lock | undefined> {
  await assertNoLink(path);
  try {
    // NFS only gives this lock for a file that is open for writing.
    const file = await Deno.open(path, { read: true, write: true }).catch(() => Deno.open(path));
    return await lockOpened(file, path, overtakes.forWork);
  } catch (error) {
    // Without the file, nobody holds the lock. And a lock that is out of reach must not stop a backup.
    if (!["ENOENT", "EACCES", "EBADF"].includes(errorCode(error))) throw error;
    return { [Symbol.asyncDispose]: () => Promise.resolve() };
  }
}

async function lockOpened(
  file: Deno.FsFile,
  path: string,
  limit: number,
): Promise<Lock | undefined> {
  if (!await lockOrGiveUp(file, path, limit)) return undefined;
  return {
    [Symbol.asyncDispose](): Promise<void> {
      file.close();
      return Promise.resolve();
    },
  };
}

async function lockOrGiveUp(file: Deno.FsFile, path: string, limit: number): Promise<boolean> {
  const { tryLock } = file as unknown as TryLock;
  if (tryLock !== undefined) {
    const taken = await tryLock.call(file, true);
    if (!taken) file.close();
    return taken;
  }
  return await lockUnlessOvertaken(file, path, limit);
}

/**
 * An older Deno can only wait for a lock, and time alone does not tell a held lock from a busy computer. So this sends
 * further requests the same way, which no holder can delay. If many of them return first, the lock is held.
 */
async function lockUnlessOvertaken(
  file: Deno.FsFile,
  path: string,
  limit: number,
): Promise<boolean> {
  using other = await Deno.open(path, { read: true });
  const locked = file.lock(true);
  for (let overtaken = 0; overtaken < limit; overtaken++) {
    if (await endsSoon(locked)) return true;
    await other.unlock();
  }
  // The request cannot be withdrawn, so give the lock back as soon as it arrives.
  locked.catch(() => {}).then(() => file.close());
  return false;
}

async function endsSoon(work: Promise<void>): Promise<boolean> {
  const { promise: timeout, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), pauseMilliseconds);
  try {
    return await Promise.race([work.then(() => true), timeout]);
  } finally {
    clearTimeout(timer);
  }
}
