import { Buffer } from "node:buffer";
import { xsalsa20poly1305 } from "@noble/ciphers/salsa.js";
import { isObject } from "../json.ts";
import { parseJson } from "../formats/read_json.ts";
import type { EncryptionKey } from "../spec/secret_documents.ts";
import { isPlainObject, objectData, secretType } from "./protobuf.ts";

/** What hakube knows about a Secret in etcd. It keeps none of its content. */
export interface StoredSecret {
  /** The name of its key; empty if it is not encrypted. Other providers come first, as in `aescbc:key1`. */
  readonly keyName: string;
  /** The key that decrypts it. */
  readonly key?: EncryptionKey;
  readonly isReadable: boolean;
  /** If it holds the token of a service account: the ID of the key that has signed it. */
  readonly tokenKeyId: string | undefined;
}

const nonceSize = 24;

/**
 * Decrypts a value of etcd like the API server does.
 * https://github.com/kubernetes/apiserver/blob/v0.34.0/pkg/storage/value/encrypt/secretbox/secretbox.go
 */
export function examineSecret(stored: Buffer, keys: readonly EncryptionKey[]): StoredSecret {
  const [prefix, provider, name] =
    /^k8s:enc:([a-z]+):v\d:([^:]+):/.exec(stored.toString("latin1", 0, 300)) ?? [];
  const keyName = [provider === "secretbox" ? undefined : provider, name].filter(Boolean).join(":");
  if (prefix === undefined) return { keyName, isReadable: true, tokenKeyId: tokenKey(stored) };
  // Every cluster calls its first key key1.
  for (const key of keys.filter((each) => each.name === keyName)) {
    const plain = decrypt(stored.subarray(prefix.length), key);
    if (plain !== undefined) return { keyName, key, isReadable: true, tokenKeyId: tokenKey(plain) };
  }
  return { keyName, isReadable: false, tokenKeyId: undefined };
}

function decrypt(box: Buffer, { secret }: EncryptionKey): Buffer | undefined {
  try {
    // Copies, because the library needs bytes that start at a multiple of four.
    const key = new Uint8Array(Buffer.from(secret, "base64"));
    const cipher = xsalsa20poly1305(key, new Uint8Array(box.subarray(0, nonceSize)));
    return Buffer.from(cipher.decrypt(new Uint8Array(box.subarray(nonceSize))));
  } catch {
    return undefined;
  }
}

function tokenKey(secret: Buffer): string | undefined {
  if (!isPlainObject(secret) || secretType(secret) !== "kubernetes.io/service-account-token") {
    return undefined;
  }
  const [encoded = ""] = objectData(secret).get("token")?.split(".") ?? [];
  const header = parseJson(Buffer.from(encoded, "base64url"));
  return isObject(header) && typeof header["kid"] === "string" ? header["kid"] : undefined;
}
