import type { Buffer } from "node:buffer";
import zlib from "node:zlib";

type Transform = (bytes: Uint8Array | string) => Buffer;

/** Deno has these functions, but the types of Node that ssh2 brings along are older. */
export const { zstdCompressSync, zstdDecompressSync } = zlib as unknown as Readonly<
  Record<"zstdCompressSync" | "zstdDecompressSync", Transform>
>;
