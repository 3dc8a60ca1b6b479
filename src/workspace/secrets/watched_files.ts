import type { Sealer } from "../../assets/sealed/sealer.ts";
import type { Files } from "../../ports.ts";

/** Hears what a command does with files. */
export interface FileWatcher {
  /** Gets the paths of the plain secrets that were read or written. */
  readonly secrets: Set<string>;
  /** Can refuse to write a file that only its owner may read. */
  readonly beforePrivateWrite: (path: string, isSecret: boolean) => Promise<void>;
  readonly onKeyWritten: (path: string) => void;
  /** Returns the content of a file that may be readable only once; undefined for other paths. */
  readonly readOnce: (
    path: string,
    maxBytes?: number,
  ) => Promise<Uint8Array | undefined> | undefined;
  /** undefined as long as the cluster has no recipients. */
  readonly sealer: () => Sealer | undefined;
}

const decoder = new TextDecoder();

/** Tells a watcher about the secrets that a command reads and writes. */
export function watchedFiles(
  files: Files,
  { secrets, sealer, readOnce, beforePrivateWrite, onKeyWritten }: FileWatcher,
): Files {
  const changing = async <Result>(
    path: string,
    change: () => Promise<Result>,
    isSecret: boolean,
    mode?: number,
  ): Promise<Result> => {
    if (mode === 0o600) await beforePrivateWrite(path, isSecret);
    const result = await change();
    if (isSecret && result !== false) {
      secrets.add(path);
      onKeyWritten(path);
    }
    await sealer()?.afterChange(path);
    return result;
  };
  return {
    async read(path, maxBytes) {
      const bytes = await (readOnce(path, maxBytes) ?? files.read(path, maxBytes));
      if (bytes !== undefined && isPrivateKey(bytes)) secrets.add(path);
      return bytes;
    },
    noteSecret: (path) => void secrets.add(path),
    writeAtomically: (path, bytes, mode) =>
      changing(path, () => files.writeAtomically(path, bytes, mode), hasKey(bytes, mode), mode),
    rewrite: (path, bytes, mode) =>
      changing(path, () => files.rewrite(path, bytes, mode), hasKey(bytes, mode), mode),
    createNew: (path, bytes, mode) =>
      changing(path, () => files.createNew(path, bytes, mode), hasKey(bytes, mode), mode),
    // The large files that only their owner may read are snapshots.
    writeChunks: (path, chunks, options) =>
      changing(path, () => files.writeChunks(path, chunks, options), options.mode === 0o600),
    remove: (path) => changing(path, () => files.remove(path), false),
    tryLock: (path, options) => (sealer() ?? files).tryLock(path, options),
    belongsToUser: (path) => files.belongsToUser(path),
    readChunks: (path, buffer) => files.readChunks(path, buffer),
    open: (path) => files.open(path),
    stat: (path) => files.stat(path),
    realPath: (path) => files.realPath(path),
    list: (path) => files.list(path),
    makeDirectory: (path, mode) => files.makeDirectory(path, mode),
    syncDirectory: (path) => files.syncDirectory(path),
    append: (path, mode) => files.append(path, mode),
    setMode: (path, mode) => files.setMode(path, mode),
  };
}

function isPrivateKey(bytes: Uint8Array): boolean {
  return /^-----BEGIN [A-Z ]*PRIVATE KEY-/.test(decoder.decode(bytes.subarray(0, 40)));
}

/** Whether it is a key or a kubeconfig. Other files have this mode too, such as downloads and encrypted exports. */
function hasKey(bytes: Uint8Array, mode: number): boolean {
  return mode === 0o600 &&
    (isPrivateKey(bytes) || decoder.decode(bytes).includes("client-key-data"));
}
