import { Buffer } from "node:buffer";
import type { FileReader } from "../ports.ts";

/**
 * Reads the database format of etcd: a B+ tree in pages. It has one version, from etcd 3.0 to 3.7.
 * https://github.com/etcd-io/bbolt/tree/v1.4.0/internal/common
 */

const magic = 0xed0cdaed;
const formatVersion = 2;
const headerSize = 16;
const elementSize = 16;
const branchPage = 1;
const leafPage = 2;
/** etcd limits a request to 1.5 MiB by default, and recommends at most 10 MiB. A page has a few values. */
const maxPageBytes = 256 * 2 ** 20;

/** The file is no database of etcd, or its structure is damaged. */
export class BoltFormatError extends Error {}

export type BoltEntry = readonly [key: Buffer, value: Buffer];

/** Yields the entries of a bucket, sorted by key. @throws BoltFormatError */
export async function* readBucket(file: FileReader, name: string): AsyncGenerator<BoltEntry> {
  try {
    const { pageSize, root } = await readMeta(file);
    const tree = new Tree(file, pageSize);
    for await (const [key, bucket] of tree.entries(await tree.page(root))) {
      if (key.toString() !== name) continue;
      // A small bucket has one page, which follows its header.
      const id = pageId(bucket, 0);
      return yield* tree.entries(id === 0 ? bucket.subarray(16) : await tree.page(id));
    }
  } catch (cause) {
    throw cause instanceof RangeError ? new BoltFormatError("a page is cut off", { cause }) : cause;
  }
  throw new BoltFormatError(`the bucket "${name}" is missing`);
}

/** Estimates the file that a defragmentation makes of entries with these sizes. It fills pages to 90%, with at least two each. */
export function packedSize(sizes: Iterable<number>): number {
  const pageSize = 4096;
  let [pages, bytes, entries] = [0, headerSize, 0];
  for (const size of sizes) {
    if (entries >= 2 && bytes + elementSize + size > 0.9 * pageSize) {
      [pages, bytes, entries] = [pages + Math.ceil(bytes / pageSize), headerSize, 0];
    }
    bytes += elementSize + size;
    entries++;
  }
  return (pages + Math.ceil(bytes / pageSize)) * pageSize;
}

/** The first two pages describe the last two transactions. The newer one counts. */
async function readMeta(file: FileReader): Promise<{ pageSize: number; root: number }> {
  const first = Buffer.from(await file.read(headerSize, 64));
  if (first.readUInt32LE(0) !== magic || first.readUInt32LE(4) !== formatVersion) {
    throw new BoltFormatError("its format is unknown");
  }
  const pageSize = first.readUInt32LE(8);
  if (pageSize > maxPageBytes) throw new BoltFormatError("its pages are too large");
  const second = Buffer.from(await file.read(pageSize + headerSize, 64));
  const newer = second.readBigUInt64LE(48) > first.readBigUInt64LE(48) ? second : first;
  return { pageSize, root: pageId(newer, 16) };
}

function pageId(bytes: Buffer, at: number): number {
  return Number(bytes.readBigUInt64LE(at));
}

class Tree {
  /** A snapshot comes from a node, so its pages may form a circle. */
  readonly #seen = new Set<number>();

  constructor(readonly file: FileReader, readonly pageSize: number) {}

  /** Reads a page, and the pages that it overflows into. */
  async page(id: number): Promise<Buffer> {
    const start = id * this.pageSize;
    if (this.#seen.has(id) || !Number.isSafeInteger(start)) {
      throw new BoltFormatError(`page ${id} is not part of a tree`);
    }
    this.#seen.add(id);
    const first = Buffer.from(await this.file.read(start, this.pageSize));
    const size = (first.readUInt32LE(12) + 1) * this.pageSize;
    if (size > maxPageBytes) throw new BoltFormatError(`page ${id} is too large`);
    return size === this.pageSize ? first : Buffer.from(await this.file.read(start, size));
  }

  async *entries(page: Buffer): AsyncGenerator<BoltEntry> {
    const kind = page.readUInt16LE(8);
    if (kind !== branchPage && kind !== leafPage) throw new BoltFormatError("a page has no keys");
    const end = headerSize + page.readUInt16LE(10) * elementSize;
    for (let at = headerSize; at < end; at += elementSize) {
      if (kind === branchPage) yield* this.entries(await this.page(pageId(page, at + 8)));
      else {
        const key = at + page.readUInt32LE(at + 4);
        const value = key + page.readUInt32LE(at + 8);
        yield [page.subarray(key, value), page.subarray(value, value + page.readUInt32LE(at + 12))];
      }
    }
  }
}
