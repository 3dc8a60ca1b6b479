import { createHash } from "node:crypto";
import { join } from "node:path";
import { checksumError, DownloadError, downloadError } from "../download/download_error.ts";
import { digestOf, type ManifestStore } from "../download/repository.ts";
import type { Servers } from "../download/servers.ts";
import { UsageError } from "../errors.ts";
import type { Files, Lock } from "../ports.ts";
import type { RemoteEntry } from "./entries.ts";

/** A complete download with the right checksum. */
export interface Downloaded {
  /** Path on this computer. */
  readonly file: string;
  readonly size: number;
  readonly sha256: string;
}

export interface DownloadDeps {
  readonly files: Files;
  readonly servers: Servers;
  readonly stop: AbortSignal;
}

/** Gets the number of bytes that a download has so far. */
type OnProgress = (bytes: number) => void;

const lockName = "lock";
const downloadName = /^sha\d+-[0-9a-f]+$/;

/**
 * Keeps downloads until the pack is complete, so that the next command can resume. Each is named after the checksum
 * that it must have, and is checked before every use.
 */
export class DownloadDirectory implements AsyncDisposable, ManifestStore {
  readonly #started = new Map<string, Promise<Downloaded>>();

  private constructor(
    readonly path: string,
    private readonly lock: Lock,
    private readonly deps: DownloadDeps,
  ) {}

  /** Creates the directory if necessary. @throws UsageError if another process uses it */
  static async open(path: string, deps: DownloadDeps): Promise<DownloadDirectory> {
    if ((await deps.files.stat(path))?.kind === "symlink") {
      throw new UsageError(
        `"${path}" is a symbolic link, but hakube needs a directory there for its downloads`,
        [
          "remove it; someone may have added the link to the repository",
        ],
      );
    }
    await deps.files.makeDirectory(path, 0o700);
    const lock = await deps.files.tryLock(join(path, lockName));
    if (lock !== undefined) return new DownloadDirectory(path, lock, deps);
    throw new UsageError(`another hakube is downloading to "${path}"`, [
      "wait until it has finished, or name another file",
    ]);
  }

  /** Downloads what is missing of an entry. @throws DownloadError; PreconditionError for a wrong checksum */
  get(entry: RemoteEntry, onProgress: OnProgress = () => {}): Promise<Downloaded> {
    const download = this.#started.get(entry.checksum) ?? this.#complete(entry, onProgress);
    this.#started.set(entry.checksum, download);
    // Another server may have the same file.
    download.catch(() => this.#started.delete(entry.checksum));
    return download;
  }

  async kept(digest: string): Promise<Uint8Array | undefined> {
    const content = await this.deps.files.read(this.#fileOf(digest), maxManifestBytes);
    return content && digestOf(content, digest.split(":")[0]) === digest ? content : undefined;
  }

  async keep(digest: string, content: Uint8Array): Promise<void> {
    await this.deps.files.writeAtomically(this.#fileOf(digest), content, 0o600);
  }

  /** Whether a later command could use something. */
  async hasDownloads(): Promise<boolean> {
    return (await this.deps.files.list(this.path)).some((name) => downloadName.test(name));
  }

  /** Removes all downloads. */
  async clear(): Promise<void> {
    for (const name of await this.deps.files.list(this.path)) {
      if (downloadName.test(name)) await this.deps.files.remove(join(this.path, name));
    }
  }

  /** Removes the directory if it is empty. */
  async [Symbol.asyncDispose](): Promise<void> {
    await using _ = this.lock;
    const { files } = this.deps;
    if ((await files.list(this.path)).some((name) => name !== lockName)) return;
    await files.remove(join(this.path, lockName));
    await files.remove(this.path);
  }

  #fileOf(checksum: string): string {
    return join(this.path, checksum.replace(":", "-"));
  }

  async #complete(entry: RemoteEntry, onProgress: OnProgress): Promise<Downloaded> {
    const { files, servers } = this.deps;
    const file = this.#fileOf(entry.checksum);
    // Only a regular file can be an earlier download.
    if ((await files.stat(file))?.kind === "symlink") await files.remove(file);
    const earlier = await files.stat(file) && await this.#measure(file, entry);
    if (earlier?.checksum === entry.checksum) return earlier;
    let reached = 0;
    let attempts = 0;
    const attempt = (): Promise<void> => {
      attempts++;
      return this.#append(entry, file, (bytes) => onProgress(reached = bytes));
    };
    await servers.retry(attempt, () => reached);
    let found = await this.#measure(file, entry);
    if (found.checksum !== entry.checksum && (earlier !== undefined || attempts > 1)) {
      // The fault may be in the first piece, for example after a power cut.
      await files.remove(file);
      await servers.retry(attempt, () => reached);
      found = await this.#measure(file, entry);
    }
    if (found.checksum === entry.checksum) return found;
    await files.remove(file);
    throw checksumError(entry.url, found.checksum, entry.checksum);
  }

  async #append(entry: RemoteEntry, file: string, onProgress: OnProgress): Promise<void> {
    const { files, servers } = this.deps;
    let size = (await files.stat(file))?.size ?? 0;
    using response = await servers.open(entry, size === 0 ? {} : { range: `bytes=${size}-` })
      .catch((error) => {
        // The file is as long as the server's, or longer.
        if (size > 0 && error instanceof DownloadError && error.request.status === 416) {
          return undefined;
        }
        throw error;
      });
    if (response === undefined) return;
    if (response.status !== 206) {
      await files.remove(file);
      size = 0;
    }
    const appender = await files.append(file, 0o600);
    try {
      for await (const chunk of response.body) {
        await appender.write(chunk);
        onProgress(size += chunk.length);
        // An answer without an end must not fill the disk.
        if (size > (entry.size ?? maxUnknownSize)) return;
      }
    } finally {
      await appender.close();
    }
    // Without a length in the answer, a lost connection looks like its end.
    if (size < (entry.size ?? 0) && !response.headers.has("content-length")) {
      const reason = `it ends after ${size} of ${entry.size} bytes`;
      throw downloadError(entry.url, { reason, isTemporary: true });
    }
  }

  async #measure(file: string, entry: RemoteEntry): Promise<Downloaded & { checksum: string }> {
    const [algorithm = ""] = entry.checksum.split(":");
    const other = algorithm === "sha256" ? undefined : createHash(algorithm);
    const hash = createHash("sha256");
    let size = 0;
    for await (const chunk of this.deps.files.readChunks(file, new Uint8Array(2 ** 18))) {
      this.deps.stop.throwIfAborted();
      hash.update(chunk);
      other?.update(chunk);
      size += chunk.length;
    }
    const sha256 = hash.digest("hex");
    return { file, size, sha256, checksum: `${algorithm}:${other?.digest("hex") ?? sha256}` };
  }
}

/** In bytes, for archives and manifests. The largest one has less than 100 MiB. */
const maxUnknownSize = 4 * 2 ** 30;

/** containerd refuses larger ones. */
const maxManifestBytes = 4 * 2 ** 20;
