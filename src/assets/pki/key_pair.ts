import { Buffer } from "node:buffer";
import { createPrivateKey } from "node:crypto";
import { parseOnce } from "./parse_once.ts";

const algorithm = { name: "ECDSA", namedCurve: "P-256" } as const;

export const signingAlgorithm = { name: "ECDSA", hash: "SHA-256" } as const;

/**
 * The supported keys, by the DER encoding of their AlgorithmIdentifier (RFC 5480 section 2.1.1, RFC 3279 section 2.3.1).
 * RSA and P-384 are for clusters that `hakube adopt` has taken over. kubeadm uses RSA by default.
 */
const keyTypes = [
  { identifier: "301306072a8648ce3d020106082a8648ce3d030107", type: algorithm },
  {
    identifier: "301006072a8648ce3d020106052b81040022",
    type: { name: "ECDSA", namedCurve: "P-384" },
  },
  {
    identifier: "300d06092a864886f70d0101010500",
    type: { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" },
  },
] as const;

/** A key pair for Kubernetes or etcd. hakube creates only ECDSA P-256 keys. */
export interface KeyPair {
  readonly privateKey: CryptoKey;
  readonly publicKey: CryptoKey;
}

/** Creates a key pair. */
export async function generateKeyPair(): Promise<KeyPair> {
  return await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]) as CryptoKeyPair;
}

/** Exports a private key as PKCS#8 in PEM (`PRIVATE KEY`), which client-go's keyutil and etcd can read. */
export async function privateKeyToPem(key: CryptoKey): Promise<string> {
  return toPem("PRIVATE KEY", await crypto.subtle.exportKey("pkcs8", key));
}

/** Exports a public key as SubjectPublicKeyInfo in PEM (`PUBLIC KEY`). */
export async function publicKeyToPem(key: CryptoKey): Promise<string> {
  return toPem("PUBLIC KEY", await crypto.subtle.exportKey("spki", key));
}

/** @returns undefined if the text is not a private key in the format of {@link privateKeyToPem} */
export const keyPairFromPem: typeof importKeyPair = parseOnce(importKeyPair);

async function importKeyPair(pem: string): Promise<KeyPair | undefined> {
  const body = /^-----BEGIN PRIVATE KEY-----([\s\S]+)-----END PRIVATE KEY-----\s*$/.exec(pem)?.[1];
  if (body === undefined) return undefined;
  const pkcs8 = new Uint8Array(Buffer.from(body, "base64"));
  const type = keyType(pkcs8);
  if (type === undefined) return undefined;
  try {
    const privateKey = await crypto.subtle.importKey("pkcs8", pkcs8, type, true, ["sign"]);
    const jwk = await crypto.subtle.exportKey("jwk", privateKey);
    const { d: _d, p: _p, q: _q, dp: _dp, dq: _dq, qi: _qi, key_ops: _use, ...publicPart } = jwk;
    const publicKey = await crypto.subtle.importKey("jwk", publicPart, type, true, ["verify"]);
    return { privateKey, publicKey };
  } catch {
    // It is damaged. WebCrypto gives no reason, and the caller's message names the file.
    return undefined;
  }
}

/**
 * Reads the type from the start of a key: the header of a sequence, the version, then the identifier (RFC 5208 section 5).
 * Trying each type is not possible, because Deno 2.6.8 aborts the process if it imports a key as the wrong type.
 */
function keyType(pkcs8: Uint8Array): (typeof keyTypes)[number]["type"] | undefined {
  const start = Buffer.from(pkcs8.subarray(0, 32)).toString("hex");
  const rest = /^30(?:[0-7].|81..|82....)02010[01](.*)/.exec(start)?.[1];
  return keyTypes.find(({ identifier }) => rest?.startsWith(identifier))?.type;
}

/**
 * Converts a private key to the format of {@link privateKeyToPem}. kubeadm writes keys in older formats.
 * @returns undefined if it is not a private key of a supported type
 */
export async function convertPrivateKey(pem: string): Promise<string | undefined> {
  try {
    const key = createPrivateKey(pem).export({ type: "pkcs8", format: "pem" }).toString();
    return await keyPairFromPem(key) === undefined ? undefined : key;
  } catch {
    return undefined;
  }
}

function toPem(label: string, der: ArrayBuffer): string {
  const lines = Buffer.from(der).toString("base64").match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ""].join("\n");
}
