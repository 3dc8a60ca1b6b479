import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";

/** Creates a snapshot like etcd: data, followed by its SHA-256. @param size a multiple of 512 */
export function sealedSnapshot(size: number, seed = 1): Uint8Array {
  return seal(new Uint8Array(size).map((_, index) => (index * 7 + seed) % 251));
}

function seal(data: Uint8Array): Uint8Array {
  return new Uint8Array([...data, ...createHash("sha256").update(data).digest()]);
}

/** Creates a snapshot with one short key, in pages of 512 bytes. Only hakube can read it, because it has no checksums inside. */
export function snapshotWith(key: string, value: string): Uint8Array {
  const file = Buffer.alloc(3 * 512);
  for (const [index, number] of [0xed0cdaed, 2, 512, 0, 2].entries()) {
    file.writeUInt32LE(number, 16 + 4 * index);
  }
  const change = Buffer.from(
    `\x0a${String.fromCharCode(key.length)}${key}\x2a${String.fromCharCode(value.length)}${value}`,
  );
  const bucket = Buffer.concat([Buffer.alloc(16), leafPage(Buffer.alloc(17), change)]);
  leafPage(Buffer.from("key"), bucket).copy(file, 2 * 512);
  return seal(file);
}

function leafPage(key: Buffer, value: Buffer): Buffer {
  const start = Buffer.alloc(32);
  start.writeUInt16LE(2, 8);
  start.writeUInt16LE(1, 10);
  for (const [index, number] of [16, key.length, value.length].entries()) {
    start.writeUInt32LE(number, 20 + 4 * index);
  }
  return Buffer.concat([start, key, value]);
}
