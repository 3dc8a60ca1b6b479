import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import type { WorkContext } from "../../cluster/live_cluster.ts";
import { transferProgress } from "../../snapshots/transfer_progress.ts";
import { quote } from "../../text.ts";
import { HakubeError, InterruptedError, PreconditionError } from "../../errors.ts";
import type { Files } from "../../ports.ts";
import { indexPath, type PackIndex, parseIndex } from "../pack_index.ts";
import { ArchiveError, openTar, type TarEntry } from "../../formats/read_archive.ts";

/** A file whose checksums are right. hakube reads entries from it, and never unpacks it. */
export interface PackFile {
  readonly path: string;
  readonly index: PackIndex;
  /** Where each content starts, by its SHA-256. */
  readonly offsets: ReadonlyMap<string, number>;
}

/** A file in the tar archive. */
interface Entry {
  readonly offset: number;
  readonly size: number;
  readonly sha256: string;
}

const maxIndexBytes = 32 * 2 ** 20;

/**
 * The checksum of the file covers all entries, and each master checks every entry again. So larger entries than this get their
 * own check here only to explain why the file's checksum is wrong. That halves the work.
 */
const smallEntryBytes = 4 * 2 ** 20;

/**
 * Reads a whole pack, and checks it against the definition and its own index.
 * @throws PreconditionError, InterruptedError
 */
export async function checkPackFile(
  path: string,
  expectedSha256: string,
  context: WorkContext,
): Promise<PackFile> {
  const { files } = context.ports;
  const info = await files.stat(await files.realPath(path) ?? path);
  if (info?.kind !== "file") {
    throw new PreconditionError(`the pack ${path} ${info ? "is not a file" : "does not exist"}`, [
      "copy the file that hakube pack wrote to this path, or correct pack.file in the definition",
    ]);
  }
  let reader = new PackReader(path, smallEntryBytes);
  const sha256 = await reader.read(info.size, context);
  if (sha256 !== expectedSha256 && reader.index?.parts.some(({ size }) => size > smallEntryBytes)) {
    reader = new PackReader(path, Infinity);
    await reader.read(info.size, context);
  }
  const { index, entries } = reader;
  if (index === undefined) throw refusal(path, "was not written by hakube pack");
  if (!await hasEnd(path, info.size, files)) throw refusal(path, "is incomplete");
  const wrong = index.parts.find(({ path, size, sha256 }) =>
    entries.get(path)?.sha256 !== sha256 || entries.get(path)?.size !== size
  );
  if (wrong !== undefined) throw refusal(path, `is damaged: ${wrong.path} is missing or wrong`);
  if (sha256 !== expectedSha256) {
    throw new PreconditionError(`the pack ${path} is not the one in the definition`, [
      `it was written on ${index.created.slice(0, 10)} for Kubernetes ${index.kubernetesVersion}`,
      `if hakube pack has printed this checksum, write it into pack.sha256: ${sha256}`,
    ]);
  }
  return { path, index, offsets: new Map(entries.values().map((one) => [one.sha256, one.offset])) };
}

/** A tar archive ends with two empty blocks. */
async function hasEnd(path: string, size: number, files: Pick<Files, "open">): Promise<boolean> {
  using file = await files.open(path);
  return size % 512 === 0 && (await file.read(size - 1024, 1024)).every((byte) => byte === 0);
}

function refusal(path: string, problem: string): PreconditionError {
  return new PreconditionError(`the pack ${path} ${problem}`, [
    "copy it again, and compare its SHA-256 with the one that hakube pack has printed",
  ]);
}

class PackReader {
  index: PackIndex | undefined;
  readonly entries = new Map<string, Entry>();

  /** @param maxHashedBytes a larger entry gets the checksum that the index has for it */
  constructor(readonly path: string, readonly maxHashedBytes: number) {}

  /** @returns the SHA-256 of the file */
  async read(size: number, context: WorkContext): Promise<string> {
    let [isOver, wake] = [false, (): void => {}];
    const { input: archive, entries } = openTar();
    archive.on("drain", () => wake());
    const reading = this.#readEntries(entries).catch((error: unknown) => error).finally(() => {
      isOver = true;
      wake();
    });
    const report = transferProgress("pack", context);
    const hash = createHash("sha256");
    let done = 0;
    try {
      for await (const chunk of context.ports.files.readChunks(this.path)) {
        if (context.stop.aborted) throw new InterruptedError("nothing was changed");
        hash.update(chunk);
        report("checking", done += chunk.length, size);
        if (isOver && this.index === undefined) break;
        if (isOver || archive.write(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length))) {
          continue;
        }
        await new Promise<void>((resolve) => wake = resolve);
      }
      archive.end(undefined);
      // The entries that are missing then say more than the library's error.
      const error = await reading;
      if (error instanceof HakubeError) throw error;
      if (error instanceof ArchiveError) throw refusal(this.path, "was not written by hakube pack");
      return hash.digest("hex");
    } finally {
      archive.destroy();
    }
  }

  async #readEntries(entries: AsyncIterable<TarEntry>): Promise<void> {
    for await (
      const { header: { name, type, size = 0, linkname, byteOffset }, content } of entries
    ) {
      this.#assertInside(type === "directory" ? name.replace(/\/$/, "") : name);
      const isIndex = name === indexPath && size <= maxIndexBytes;
      const chunks: Uint8Array[] = [];
      const listed = size > this.maxHashedBytes
        ? this.index?.parts.find(({ path }) => path === name)
        : undefined;
      const hash = createHash("sha256");
      for await (const chunk of content) {
        if (listed === undefined) hash.update(chunk);
        if (isIndex) chunks.push(chunk);
      }
      if (type === "directory") continue;
      if (isIndex) this.index ??= parseIndex(Buffer.concat(chunks), this.path);
      // Another program's archive can be large, too.
      if (this.index === undefined) return;
      for (const { path } of isIndex ? this.index.parts : []) this.#assertInside(path);
      const found = type === "link" ? this.entries.get(linkname ?? "") : type === "file" &&
        { offset: byteOffset, size, sha256: listed?.sha256 ?? hash.digest("hex") };
      if (!found) throw refusal(this.path, `has ${quote(name)}, which is not a file in it`);
      this.entries.set(name, found);
    }
  }

  #assertInside(name: string): void {
    if (name.split("/").every((word) => /^(?!\.\.?$)[!-[\]-~]{1,255}$/.test(word))) return;
    if (this.index === undefined) throw refusal(this.path, "was not written by hakube pack");
    throw refusal(this.path, `has the path ${quote(name)}, which could leave its directory`);
  }
}
