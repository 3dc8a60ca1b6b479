import { Buffer } from "node:buffer";
import { posix } from "node:path";
import { pack } from "tar-stream";

/** A file for a tar archive. */
export interface TarEntry {
  readonly path: string;
  readonly size: number;
  readonly sha256: string;
  /** May use the buffer for every chunk. */
  readonly read: (buffer: Uint8Array) => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/**
 * Streams a tar archive that everybody may read. A repeated content becomes a hard link: images share layers. Each
 * chunk is only valid until the next.
 * @param mtime web servers pass it on, and apt does not download a list again whose time is the same
 */
export async function* tarChunks(
  entries: readonly TarEntry[],
  mtime: Date,
): AsyncGenerator<Uint8Array> {
  const archive = pack();
  const output = (archive as AsyncIterable<Uint8Array>)[Symbol.asyncIterator]();
  const buffer = new Uint8Array(2 ** 20);
  const written = new Map<string, string>();
  for (const name of new Set(entries.flatMap(({ path }) => parents(path)))) {
    archive.entry({ name, type: "directory", mode: 0o755, mtime });
  }
  for (const { path: name, size, sha256, read } of entries) {
    const header = { name, mode: 0o644, mtime };
    const linkname = written.get(sha256);
    if (linkname !== undefined) {
      archive.entry({ ...header, type: "link", linkname });
      continue;
    }
    written.set(sha256, name);
    // The archive's output has the same error.
    const entry = archive.entry({ ...header, size }).on("error", () => {});
    for await (const chunk of size === 0 ? [] : read(buffer)) {
      const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
      entry.write(bytes);
      yield* until(output, bytes);
    }
    entry.end(undefined);
  }
  archive.finalize();
  yield* until(output);
}

/** Passes on the output up to a chunk of the input, whose buffer is then free; by default to its end. */
async function* until(
  output: AsyncIterator<Uint8Array>,
  last?: Uint8Array,
): AsyncGenerator<Uint8Array> {
  for (let next = await output.next(); !next.done; next = await output.next()) {
    yield next.value;
    if (next.value === last) return;
  }
}

function parents(path: string): string[] {
  const parent = posix.dirname(path);
  return parent === "." ? [] : [...parents(parent), `${parent}/`];
}
