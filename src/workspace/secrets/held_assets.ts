import { join, relative } from "node:path";
import { localDirectory } from "../../assets/local_paths.ts";
import { OverlayFiles } from "../../assets/overlay_files.ts";
import { isSealed, sealedPaths } from "../../assets/sealed/sealed_paths.ts";
import { AssetsError } from "../../errors.ts";
import type { Finding } from "../../finding.ts";
import type { Files } from "../../ports.ts";
import { assetPaths } from "../../spec/spec.ts";

/**
 * Holds files of the assets in memory, where one command reads them in the place of those on the disk. This is how a
 * command that only reads leaves the assets as they are, whatever its code decrypts, repairs or migrates on the way.
 * Such a command may run as root in another user's directory, or on a read-only mount.
 */
export class HeldAssets {
  /** What is written here never reaches the disk. */
  readonly memory: OverlayFiles;
  /** The command must use these files. */
  readonly files: Files;
  /** The assets that the command must not change; undefined if it may. */
  #readOnly: string | undefined;

  constructor(private readonly disk: Files, private readonly warn: (warning: Finding) => void) {
    const memory = this.memory = new OverlayFiles(disk);
    this.files = {
      ...disk,
      read: (path, maxBytes) => memory.read(path, maxBytes),
      stat: (path) => memory.stat(path),
      list: (path) => memory.list(path),
      realPath: (path) => memory.realPath(path),
      writeAtomically: (path, bytes, mode) =>
        this.#nameOf(path) === assetPaths.knownHosts
          ? this.#saveHostKeys(path, bytes, mode)
          : this.#change(path, (files) => files.writeAtomically(path, bytes, mode)),
      createNew: (path, bytes, mode) =>
        this.#change(path, (files) => files.createNew(path, bytes, mode)),
      setMode: (path, mode) => this.#change(path, (files) => files.setMode(path, mode)),
      remove: (path) => this.#change(path, (files) => files.remove(path)),
      makeDirectory: (path, mode) => this.#filesFor(path).makeDirectory(path, mode),
      syncDirectory: (path) => this.#filesFor(path).syncDirectory(path),
      tryLock: (path) => disk.tryLock(path, { onlyReads: this.#nameOf(path) === assetPaths.lock }),
    };
  }

  /** From now on, changes of hakube's files in this directory stay in memory. */
  protect(assetsDir: string): void {
    this.#readOnly = assetsDir;
  }

  /** The path relative to protected assets; undefined if there are none. */
  #nameOf(path: string): string | undefined {
    return this.#readOnly === undefined ? undefined : relative(this.#readOnly, path);
  }

  #filesFor(path: string): Files {
    const name = this.#nameOf(path);
    return name !== undefined && isHakubes(name) ? this.memory : this.disk;
  }

  async #change<Result>(path: string, change: (files: Files) => Promise<Result>): Promise<Result> {
    const files = this.#filesFor(path);
    const result = await change(files);
    if (files === this.disk) this.memory.forget(path);
    return result;
  }

  /**
   * The user has accepted these keys, and only a saved key can reveal a changed one later. The file is public, so the
   * owner of the assets can use and replace it whoever has written it.
   */
  async #saveHostKeys(path: string, bytes: Uint8Array, mode: number): Promise<void> {
    try {
      await this.disk.writeAtomically(path, bytes, mode);
      this.memory.forget(path);
    } catch (error) {
      if (!(error instanceof AssetsError)) throw error;
      await this.memory.writeAtomically(path, bytes, mode);
      this.warn({
        message: `${error.message}, so only this command trusts the new host keys`,
        hint: "to keep them, accept them once where you can write the assets",
      });
    }
  }
}

const records: readonly string[] = [
  assetPaths.manifest,
  assetPaths.cluster,
  assetPaths.gitignore,
  ...Object.values(sealedPaths),
];

/**
 * Whether a path in the assets has one of hakube's records or keys. A user can also choose a path there for a result,
 * such as a snapshot or a kubeconfig, and that must reach the disk.
 */
function isHakubes(name: string): boolean {
  return records.includes(name) || join(name, "/").startsWith(`${localDirectory}/`) ||
    isSealed(name) && /(\.(key|crt|pem|pub|new|old)|_ed25519|\/password)$/.test(name);
}
