import type { Buffer } from "node:buffer";
import zlib from "node:zlib";

type Transform = (bytes: Uint8Array | string) => Buffer;

/** Deno has this function, but the types of Node that ssh2 brings along are older. */
export const { zstdCompressSync } = zlib as unknown as Readonly<
  Record<"zstdCompressSync", Transform>
>;
