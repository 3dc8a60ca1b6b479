import { join } from "node:path";
import { AssetsError } from "../errors.ts";
import type { Clock, Files, Lock } from "../ports.ts";
import { assetPaths } from "../spec/spec.ts";

/**
 * Takes the lock of an assets directory, which must exist. It is required for writing there.
 * @throws AssetsError if another process holds it
 */
export async function lockAssets(files: Files, directory: string): Promise<Lock> {
  const lock = await files.tryLock(join(directory, assetPaths.lock));
  if (lock !== undefined) return lock;
  throw new AssetsError(`another hakube process is using ${directory}`, [
    "wait for it to exit, then run the same command again",
  ]);
}

/** Seconds between two attempts to take the lock. */
const pauseSeconds = 0.2;

/** How long to wait for the lock, in seconds. Rendering a large cluster takes five. */
const timeoutSeconds = 120;

/**
 * Like {@link lockAssets}, but waits for the lock. For data that must be written even if another process is using the
 * assets.
 * @throws AssetsError if another process holds the lock for two minutes
 */
export async function waitForAssetsLock(
  files: Files,
  directory: string,
  clock: Pick<Clock, "monotonicSeconds" | "sleep">,
): Promise<Lock> {
  const end = clock.monotonicSeconds() + timeoutSeconds;
  for (;;) {
    const lock = await files.tryLock(join(directory, assetPaths.lock));
    if (lock !== undefined) return lock;
    if (clock.monotonicSeconds() >= end) return await lockAssets(files, directory);
    await clock.sleep(pauseSeconds);
  }
}
