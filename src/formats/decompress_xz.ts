import xz from "xz-decompress";

/** Decompresses an `.xz` file piece by piece. */
export function decompressXz(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncIterable<Uint8Array> {
  return new xz.XzReadableStream(ReadableStream.from(chunks));
}
