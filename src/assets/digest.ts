import { createHash } from "node:crypto";
import { sortKeys } from "../json.ts";

/** SHA-256 in lower-case hex. */
export function sha256(content: Uint8Array | string): string {
  // Synchronous, because for thousands of small files that is faster than WebCrypto.
  return createHash("sha256").update(content).digest("hex");
}

/** SHA-256 of a JSON value. The order of keys makes no difference. */
export function jsonDigest(value: unknown): string {
  return sha256(JSON.stringify(sortKeys(value)));
}
