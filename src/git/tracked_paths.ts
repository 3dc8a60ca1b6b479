import { Buffer } from "node:buffer";

const headerSize = 12;

/** The times, owner, mode and size at the start of an entry. */
const statSize = 40;

/**
 * Lists the files in Git's index, in the versions 2 to 4 of gitformat-index(5).
 * @param hashSize in bytes
 */
export function trackedPaths(index: Uint8Array, hashSize: number): string[] {
  const bytes = Buffer.from(index);
  if (bytes.length < headerSize || bytes.toString("latin1", 0, 4) !== "DIRC") return [];
  const [isCompressed, count] = [bytes.readUInt32BE(4) === 4, bytes.readUInt32BE(8)];
  const paths: string[] = [];
  let path = Buffer.alloc(0);
  for (let start = headerSize; paths.length < count;) {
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
    if (end < 0) break;
    path = Buffer.concat([path.subarray(0, path.length - dropped), bytes.subarray(at, end)]);
    paths.push(path.toString());
    start = isCompressed ? end + 1 : start + Math.ceil((end + 1 - start) / 8) * 8;
  }
  return paths;
}
