import { Buffer } from "node:buffer";
import { pipeline, Readable, type Transform } from "node:stream";
import zlib from "node:zlib";
import { extract, type Header } from "tar-stream";
import { maxArchiveEntries, maxUnpackedSize } from "./limits.ts";

/** An archive cannot be read. The message is the end of a sentence about it. */
export class ArchiveError extends Error {}

/** A file, directory or link in a tar archive. */
export interface TarEntry {
  /** `byteOffset` is where the content starts in the archive. */
  readonly header: Header & { readonly byteOffset: number };
  /** The next entry comes only after this has been read. */
  readonly content: AsyncIterable<Uint8Array>;
}

/** Reads a tar archive that may be too large for memory. */
export interface TarReader {
  /** Takes the bytes of the archive. */
  readonly input: ReturnType<typeof extract>;
  /** @throws ArchiveError */
  readonly entries: AsyncIterable<TarEntry>;
}

/** Starts to read a tar archive. */
export function openTar(): TarReader {
  const input = extract();
  return { input, entries: checkedEntries(input) };
}

async function* checkedEntries(archive: TarReader["input"]): AsyncGenerator<TarEntry> {
  let count = 0;
  for await (const entry of archive) {
    const header = entry.header as TarEntry["header"];
    // The library would wait forever for the content of a directory: https://github.com/mafintosh/tar-stream/issues/68
    if (header.type === "directory" && header.size) {
      throw new ArchiveError("has a directory with a size");
    }
    if (++count > maxArchiveEntries) {
      throw new ArchiveError(`has more than ${maxArchiveEntries} files`);
    }
    yield { header, content: entry as AsyncIterable<Uint8Array> };
  }
}

/** An entry of an archive in memory. */
export interface UnpackedEntry {
  readonly header: Header;
  readonly bytes: Buffer;
}

/** Unpacks a tar archive in memory. @throws ArchiveError */
export async function unpackTar(tar: Uint8Array): Promise<UnpackedEntry[]> {
  const { input, entries } = openTar();
  const unpacked: UnpackedEntry[] = [];
  try {
    input.end(Buffer.from(tar.buffer, tar.byteOffset, tar.length));
    for await (const { header, content } of entries) {
      unpacked.push({ header, bytes: Buffer.concat(await Array.fromAsync(content)) });
    }
    return unpacked;
  } catch (cause) {
    throw cause instanceof ArchiveError ? cause : new ArchiveError("is no tar archive", { cause });
  }
}

/** Unpacks a `.tgz` file in memory. @throws ArchiveError */
export async function unpackTgz(bytes: Uint8Array): Promise<UnpackedEntry[]> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  try {
    for await (const chunk of await decompress(".gz", [bytes])) {
      if ((size += chunk.length) > maxUnpackedSize) break;
      chunks.push(chunk);
    }
  } catch (cause) {
    throw new ArchiveError("is damaged, or is not compressed with gzip", { cause });
  }
  if (size <= maxUnpackedSize) return await unpackTar(Buffer.concat(chunks));
  throw new ArchiveError(`unpacks to more than ${maxUnpackedSize / 2 ** 20} MiB`);
}

/** Deno has this function, but the types of Node that ssh2 brings along are older. */
const { createZstdDecompress } = zlib as unknown as { createZstdDecompress(): Transform };

/**
 * Decompresses piece by piece, so the caller must limit what it keeps.
 * @param name of the file; its end names the compression
 */
export async function decompress(
  name: string,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<AsyncIterable<Uint8Array> | Iterable<Uint8Array>> {
  const through = (stream: Transform): Transform =>
    pipeline(Readable.from(chunks), stream, () => {});
  if (name.endsWith(".gz")) return through(zlib.createGunzip({ chunkSize: 2 ** 18 }));
  if (name.endsWith(".zst")) return through(createZstdDecompress());
  if (/\.(bz2|zck)$/.test(name)) throw new ArchiveError("hakube does not know its compression");
  if (!name.endsWith(".xz")) return chunks;
  // Only `pack` needs this library, and it takes time to load.
  const { decompressXz } = await import("./decompress_xz.ts");
  return decompressXz(chunks);
}
