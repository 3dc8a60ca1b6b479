import { join, relative } from "node:path";
import type { Lock, Ports } from "../../ports.ts";
import { assetPaths } from "../../spec/spec.ts";
import { waitForAssetsLock } from "../assets_lock.ts";
import { isSealedAlready, sealSecrets } from "./seal_secrets.ts";
import { isSealed } from "./sealed_paths.ts";

/**
 * Decides when to seal. It hears of every write of a command, so no writer of keys can forget it. Changes under the
 * lock of the assets are sealed together before the lock is released, and all others before the write returns.
 */
export class Sealer {
  /** Whether it has written or deleted the encrypted file. */
  hasSealed = false;
  #approved: readonly string[] | undefined;
  #isDue = false;
  #isLocked = false;
  #queue: Promise<unknown> = Promise.resolve();

  /** @param ports whose files do not report to this object */
  constructor(
    readonly directory: string,
    readonly ports: Pick<Ports, "files" | "clock" | "random">,
  ) {}

  /** Sets the recipients for the next seal. */
  approve(recipients: readonly string[]): void {
    this.#approved = recipients;
  }

  /** A file was written or deleted. */
  async afterChange(path: string): Promise<void> {
    const name = relative(this.directory, path);
    if (isSealed(name) || name === assetPaths.manifest) await this.#seal();
  }

  /** Seals what no write has reported. Mostly there is nothing, and then `reboot` also works with read-only assets. */
  async sealRest(): Promise<void> {
    if (!await isSealedAlready(this.directory, this.#approved, this.ports.files)) {
      await this.#seal();
    }
  }

  /** Parallel calls share a seal, because a rotation writes a key for each of many nodes. */
  async #seal(): Promise<void> {
    this.#isDue = true;
    if (this.#isLocked) return;
    await this.#inTurn(async () => {
      if (this.#isLocked || !await this.#hasWork()) return;
      await using _lock = await waitForAssetsLock(
        this.ports.files,
        this.directory,
        this.ports.clock,
      );
      await this.#write();
    });
  }

  /** Like `Files.tryLock`. */
  tryLock(path: string): Promise<Lock | undefined> {
    return this.#inTurn(async () => {
      const lock = await this.ports.files.tryLock(path);
      if (lock === undefined || relative(this.directory, path) !== assetPaths.lock) return lock;
      this.#isLocked = true;
      return { [Symbol.asyncDispose]: () => this.#release(lock) };
    });
  }

  #release(lock: Lock): Promise<void> {
    this.#isLocked = false;
    return this.#inTurn(async () => {
      await using _lock = lock;
      if (await this.#hasWork()) await this.#write();
    });
  }

  /** No node gets the keys of incomplete assets. */
  async #hasWork(): Promise<boolean> {
    const has = async (name: string): Promise<boolean> =>
      await this.ports.files.stat(join(this.directory, name)) !== undefined;
    return this.#isDue && await has(assetPaths.manifest) && await has(assetPaths.kubernetesCAKey);
  }

  async #write(): Promise<void> {
    this.#isDue = false;
    try {
      if (await sealSecrets(this.directory, this.#approved, this.ports)) this.hasSealed = true;
      this.#approved = undefined;
    } catch (error) {
      // The writers that wait for this seal must fail too.
      this.#isDue = true;
      throw error;
    }
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => {});
    return result;
  }
}
