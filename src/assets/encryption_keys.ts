import { Buffer } from "node:buffer";
import type { Random } from "../ports.ts";
import type { EncryptionKey } from "../spec/secret_documents.ts";

/** `encryption.key` has one key per line, `NAME BASE64`. The API server encrypts with the first one. */

export const encryptionKeyBytes = 32;

/** Creates the secret part of an {@link EncryptionKey}. */
export function makeEncryptionKey(random: Random): string {
  return Buffer.from(random.bytes(encryptionKeyBytes)).toString("base64");
}

/** Reads the keys in a file. The key of a new cluster has no name in the file. */
export function parseEncryptionKeys(text: string): EncryptionKey[] {
  return text.trimEnd().split("\n").map((line) => {
    const [, name = "key1", secret = ""] = /^(?:(key\d+) )?(\S+)$/.exec(line) ?? [];
    return { name, secret };
  });
}

/** Formats keys for the file. */
export function formatEncryptionKeys(keys: readonly EncryptionKey[]): string {
  return keys.map(({ name, secret }) => `${name} ${secret}\n`).join("");
}

/** Whether the text is a valid file. */
export function hasEncryptionKeys(text: string): boolean {
  return parseEncryptionKeys(text).every(({ secret }) => {
    const bytes = Buffer.from(secret, "base64");
    return bytes.length === encryptionKeyBytes && bytes.toString("base64") === secret;
  });
}
