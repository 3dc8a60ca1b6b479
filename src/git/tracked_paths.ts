import { Buffer } from "node:buffer";
import { join } from "node:path";
import { HakubeError } from "../errors.ts";
import type { GitFiles } from "./repository.ts";

const headerSize = 12;

/** The times, owner, mode and size at the start of an entry. */
const statSize = 40;

interface Index {
  readonly paths: readonly string[];
  /** The bytes after the entries. */
  readonly extensions: Buffer;
}

/**
 * Lists the files that Git tracks. A name that ends with `/` stands for a directory outside of a sparse checkout.
 * @param directory has the index
 * @param hashSize in bytes
 * @returns undefined if hakube cannot read or understand the index
 */
export async function trackedPaths(
  files: GitFiles,
  directory: string,
  hashSize: number,
): Promise<readonly string[] | undefined> {
  const read = async (name: string): Promise<Index | undefined> =>
    parseIndex(await files.read(join(directory, name)) ?? new Uint8Array(), hashSize);
  try {
    // A new repository has no index.
    if (await files.stat(join(directory, "index")) === undefined) {
      return await files.stat(directory) && [];
    }
    const { paths, extensions } = await read("index") ?? {};
    const link = extensions && findExtension(extensions.subarray(0, -hashSize), "link");
    if (paths === undefined || link === undefined) return paths;
    // With core.splitIndex, most entries are in a second file. A bitmap says which of them are deleted.
    const shared = await read(`sharedindex.${link.toString("hex", 0, hashSize)}`);
    const deleted = link.length > hashSize
      ? setBits(link.subarray(hashSize), shared?.paths.length ?? 0)
      : new Set();
    return shared && [...shared.paths.filter((_, index) => !deleted.has(index)), ...paths];
  } catch (error) {
    if (error instanceof HakubeError || error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Each extension has a name and a length of four bytes each. */
function findExtension(bytes: Buffer, name: string): Buffer | undefined {
  for (let at = 0; at < bytes.length;) {
    const end = at + 8 + bytes.readUInt32BE(at + 4);
    if (bytes.toString("latin1", at, at + 4) === name) return bytes.subarray(at + 8, end);
    at = end;
  }
  return undefined;
}

/** Reads a bitmap in the format EWAH. A word of 64 bits announces a run of equal words, and then some plain words. */
function setBits(bytes: Buffer, count: number): Set<number> {
  const found = new Set<number>();
  let position = 0;
  const add = (word: bigint): void => {
    for (let bit = 0n; bit < 64n; bit++, position++) if (word >> bit & 1n) found.add(position);
  };
  const end = 8 + 8 * bytes.readUInt32BE(4);
  for (let at = 8; at < end; at += 8) {
    const marker = bytes.readBigUInt64BE(at);
    for (let run = marker >> 1n & 0xffffffffn; run > 0n && position < count; run--) {
      add(-(marker & 1n));
    }
    for (let plain = marker >> 33n; plain > 0n; plain--) add(bytes.readBigUInt64BE(at += 8));
  }
  return found;
}

/**
 * Lists the files in Git's index, in the versions 2 to 4 of gitformat-index(5).
 * @param hashSize in bytes
 */
function parseIndex(index: Uint8Array, hashSize: number): Index | undefined {
  const bytes = Buffer.from(index);
  if (bytes.length < headerSize || bytes.toString("latin1", 0, 4) !== "DIRC") return undefined;
  if (![2, 3, 4].includes(bytes.readUInt32BE(4))) return undefined;
  const [isCompressed, count] = [bytes.readUInt32BE(4) === 4, bytes.readUInt32BE(8)];
  const paths: string[] = [];
  let path = Buffer.alloc(0);
  let start = headerSize;
  while (paths.length < count) {
    let at = start + statSize + hashSize;
    const hasMoreFlags = ((bytes[at] ?? 0) & 0x40) !== 0;
    at += hasMoreFlags ? 4 : 2;
    // A compressed path starts with the number of bytes to drop from the end of the one before.
    let dropped = isCompressed ? -1 : path.length;
    for (let hasMore = isCompressed; hasMore;) {
      const byte = bytes[at++] ?? 0;
      [dropped, hasMore] = [(dropped + 1) * 128 + byte % 128, byte >= 128];
    }
    const end = bytes.indexOf(0, at);
    if (end < 0) return undefined;
    path = Buffer.concat([path.subarray(0, path.length - dropped), bytes.subarray(at, end)]);
    paths.push(path.toString());
    start = isCompressed ? end + 1 : start + Math.ceil((end + 1 - start) / 8) * 8;
  }
  return { paths, extensions: bytes.subarray(start) };
}
