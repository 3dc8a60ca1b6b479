import { basename, dirname, join, resolve } from "node:path";
import type { FileAppender, FileInfo, FileReader, Files, Lock } from "../ports.ts";

interface OverlayFile {
  readonly bytes: Uint8Array;
  readonly mode: number;
}

/**
 * A file system on top of another one that keeps all changes in memory and leaves the other one unchanged. It does not
 * change the modes of the other one's directories.
 */
export class OverlayFiles implements Files {
  /** By normalized path; undefined if the file was removed. */
  readonly #changes = new Map<string, OverlayFile | undefined>();
  /** The modes of the directories that exist only here, by normalized path. */
  readonly #directories = new Map<string, number>();

  constructor(readonly base: Pick<Files, "read" | "stat" | "list" | "realPath">) {}

  async read(path: string, maxBytes?: number): Promise<Uint8Array | undefined> {
    const key = normalize(path);
    return this.#isChanged(key)
      ? this.#changes.get(key)?.bytes
      : await this.base.read(path, maxBytes);
  }

  async stat(path: string): Promise<FileInfo | undefined> {
    const key = normalize(path);
    const mode = this.#directories.get(key);
    if (mode !== undefined) return { kind: "directory", mode, size: 0 };
    if (!this.#isChanged(key)) return await this.base.stat(path);
    const file = this.#changes.get(key);
    return file && { kind: "file", mode: file.mode, size: file.bytes.length };
  }

  /** If a file has become a directory, or the reverse, the other file system knows nothing below it. */
  #isChanged(key: string): boolean {
    if (this.#changes.size === 0) return false;
    return this.#changes.has(key) || dirname(key) !== key && this.#isChanged(dirname(key));
  }

  realPath(path: string): Promise<string | undefined> {
    const key = normalize(path);
    if (!this.#changes.has(key)) return this.base.realPath(path);
    return Promise.resolve(this.#changes.get(key) && resolve(path));
  }

  async list(path: string): Promise<string[]> {
    const names = new Set(this.#isChanged(normalize(path)) ? [] : await this.base.list(path));
    for (const [changed, file] of this.#changes) {
      if (dirname(changed) !== normalize(path)) continue;
      if (file === undefined) names.delete(basename(changed));
      else names.add(basename(changed));
    }
    for (const directory of this.#directories.keys()) {
      if (dirname(directory) === normalize(path)) names.add(basename(directory));
    }
    return [...names].sort();
  }

  async makeDirectory(path: string, mode: number): Promise<void> {
    const key = normalize(path);
    if (dirname(key) === key || await this.stat(key) !== undefined) return;
    await this.makeDirectory(dirname(key), mode);
    this.#directories.set(key, mode);
  }

  writeAtomically(path: string, bytes: Uint8Array, mode: number): Promise<void> {
    this.#changes.set(normalize(path), { bytes: bytes.slice(), mode });
    return Promise.resolve();
  }

  rewrite(path: string): Promise<void> {
    return Promise.reject(new Error(`${path}: owners and links are not supported in memory`));
  }

  syncDirectory(): Promise<void> {
    return Promise.resolve();
  }

  async createNew(path: string, bytes: Uint8Array, mode: number): Promise<boolean> {
    if (await this.stat(path) !== undefined) return false;
    await this.writeAtomically(path, bytes, mode);
    return true;
  }

  readChunks(path: string): AsyncIterable<Uint8Array> {
    throw new Error(`${path}: streaming is not supported in memory`);
  }

  open(path: string): Promise<FileReader> {
    return Promise.reject(new Error(`${path}: streaming is not supported in memory`));
  }

  writeChunks(path: string): Promise<boolean> {
    return Promise.reject(new Error(`${path}: streaming is not supported in memory`));
  }

  append(path: string): Promise<FileAppender> {
    return Promise.reject(new Error(`${path}: appending is not supported in memory`));
  }

  async setMode(path: string, mode: number): Promise<void> {
    const bytes = await this.stat(path).then((info) =>
      info?.kind === "file" ? this.read(path) : undefined
    );
    if (bytes !== undefined) await this.writeAtomically(path, bytes, mode);
  }

  remove(path: string): Promise<void> {
    this.#directories.delete(normalize(path));
    this.#changes.set(normalize(path), undefined);
    return Promise.resolve();
  }

  /** Shows the file of the other file system again. */
  forget(path: string): void {
    this.#changes.delete(normalize(path));
  }

  belongsToUser(): Promise<boolean> {
    return Promise.resolve(true);
  }

  /** Always succeeds, because no other process uses this file system. */
  tryLock(): Promise<Lock> {
    return Promise.resolve({ [Symbol.asyncDispose]: () => Promise.resolve() });
  }
}

function normalize(path: string): string {
  return join(path).replace(/(.)\/$/, "$1");
}
