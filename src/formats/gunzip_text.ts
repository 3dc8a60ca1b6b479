import { gunzipSync } from "node:zlib";

/**
 * Decodes a text that may be compressed with gzip.
 * @returns undefined if it is damaged, or would grow beyond `maxBytes`
 */
export function gunzipText(bytes: Uint8Array, maxBytes: number): string | undefined {
  const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
  try {
    const plain = isGzip ? gunzipSync(bytes, { maxOutputLength: maxBytes }) : bytes;
    return new TextDecoder().decode(plain);
  } catch {
    return undefined;
  }
}
