import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";

/** Creates a snapshot like etcd: data, followed by its SHA-256. @param size a multiple of 512 */
export function sealedSnapshot(size: number, seed = 1): Uint8Array {
  return seal(new Uint8Array(size).map((_, index) => (index * 7 + seed) % 251));
}

function seal(data: Uint8Array): Uint8Array {
  return new Uint8Array([...data, ...createHash("sha256").update(data).digest()]);
}

/** Creates a snapshot with one key, which must fit into a page. Only hakube can read it, because it has no checksums inside. */
export function snapshotWith(key: string, value: string | Buffer, pageSize = 512): Uint8Array {
  const file = Buffer.alloc(3 * pageSize);
  for (const [index, number] of [0xed0cdaed, 2, pageSize, 0, 2].entries()) {
    file.writeUInt32LE(number, 16 + 4 * index);
  }
  const change = Buffer.concat([protobufField(1, key), protobufField(5, value)]);
  const bucket = Buffer.concat([Buffer.alloc(16), leafPage(Buffer.alloc(17), change)]);
  leafPage(Buffer.from("key"), bucket).copy(file, 2 * pageSize);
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

/** A field of a protobuf message, with less than 16 KiB of text or other fields. */
export function protobufField(number: number, ...parts: readonly (string | Buffer)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const length = body.length < 128 ? [body.length] : [body.length & 127 | 128, body.length >> 7];
  return Buffer.concat([Buffer.of(number << 3 | 2, ...length), body]);
}
