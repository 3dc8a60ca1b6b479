import type { Lock } from "../../ports.ts";
import { denoFiles } from "../deno_files.ts";
import { tryLockFile } from "../file_locks.ts";

const prefix = "hakube-ssh-";

/** A process locks this file in each of its directories. */
const lockName = "lock";
const newLockName = "lock.new";

/**
 * The path must be short, because a socket's path is limited to 104 bytes, and must have no characters that are special
 * to `ssh`.
 */
const usablePath = /^[A-Za-z0-9/._-]{1,60}$/;

/** Private directories for connections. A killed process cannot remove its own, so the next process does. */
export class PrivateDirectories {
  readonly #parents: readonly string[];
  #leftoversRemoved: Promise<unknown> | undefined;

  /** @param parents in order of preference. `/tmp` is the last choice */
  constructor(parents: readonly (string | undefined)[]) {
    const usable = parents.filter((path) => path !== undefined && usablePath.test(path));
    this.#parents = [...new Set([...usable as string[], "/tmp"])];
  }

  /** Makes a directory. Disposing of it removes it. */
  async make(): Promise<AsyncDisposable & { readonly path: string }> {
    await (this.#leftoversRemoved ??= Promise.all(this.#parents.map(removeLeftovers)));
    const path = await this.#makeDirectory();
    const lock = await lockDirectory(path);
    return {
      path,
      async [Symbol.asyncDispose](): Promise<void> {
        await removeDirectory(path);
        await lock?.[Symbol.asyncDispose]();
      },
    };
  }

  async #makeDirectory(): Promise<string> {
    for (const dir of this.#parents.slice(0, -1)) {
      // After `su`, XDG_RUNTIME_DIR may be missing or belong to another user.
      const path = await Deno.makeTempDir({ dir, prefix }).catch(() => undefined);
      if (path !== undefined) return path;
    }
    return await Deno.makeTempDir({ dir: this.#parents.at(-1) ?? "/tmp", prefix });
  }
}

/** Creates the lock under another name, so that no process sees it before it is locked. */
async function lockDirectory(path: string): Promise<Lock | undefined> {
  const lock = await tryLockFile(`${path}/${newLockName}`);
  await Deno.rename(`${path}/${newLockName}`, `${path}/${lockName}`);
  return lock;
}

async function removeLeftovers(parent: string): Promise<void> {
  const names = await denoFiles.list(parent).catch(() => []);
  for (const name of names.filter((name) => name.startsWith(prefix))) {
    // Another process may be removing the same directory.
    await removeIfAbandoned(`${parent}/${name}`).catch(() => {});
  }
}

async function removeIfAbandoned(path: string): Promise<void> {
  const { isDirectory, uid } = await Deno.lstat(path);
  if (!isDirectory || uid !== Deno.uid()) return;
  const names = await denoFiles.list(path);
  const isBeingMade = names.length === 0 || names.includes(newLockName);
  if (isBeingMade) return;
  // Without a lock, its process was killed while it removed the directory.
  if (names.includes(lockName)) {
    await using lock = await tryLockFile(`${path}/${lockName}`, false);
    if (lock === undefined) return;
  }
  await removeDirectory(path);
}

async function removeDirectory(path: string): Promise<void> {
  try {
    await Deno.remove(path, { recursive: true });
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
