import type { Lock } from "../ports.ts";
import { assertNoLink } from "./file_errors.ts";

/** Only newer versions of Deno can try to get a lock without waiting. */
interface TryLock {
  tryLock?(exclusive: boolean): Promise<boolean>;
}

/** How long an older Deno waits before it assumes that another process holds the lock. */
const lockTimeoutMilliseconds = 250;

/**
 * Takes an exclusive flock(2). The kernel releases it when the process dies for any reason. The file is never removed:
 * otherwise two processes could lock two different files of the same name.
 * @returns undefined if another process holds the lock
 */
export async function tryLockFile(path: string, create = true): Promise<Lock | undefined> {
  await assertNoLink(path);
  const file = await Deno.open(path, { read: true, write: true, create, mode: 0o600 });
  const taken = await lockOrGiveUp(file);
  if (!taken) return undefined;
  return {
    [Symbol.asyncDispose](): Promise<void> {
      file.close();
      return Promise.resolve();
    },
  };
}

async function lockOrGiveUp(file: Deno.FsFile): Promise<boolean> {
  const { tryLock } = file as unknown as TryLock;
  if (tryLock !== undefined) {
    const taken = await tryLock.call(file, true);
    if (!taken) file.close();
    return taken;
  }
  return await lockWithTimeout(file);
}

async function lockWithTimeout(file: Deno.FsFile): Promise<boolean> {
  let gaveUp = false;
  const locked = file.lock(true).then(() => {
    if (gaveUp) file.close();
    return true;
  });
  const { promise: timeout, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => {
    gaveUp = true;
    resolve(false);
  }, lockTimeoutMilliseconds);
  try {
    return await Promise.race([locked, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
