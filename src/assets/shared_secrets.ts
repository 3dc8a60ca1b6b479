import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { AssetsError } from "../errors.ts";
import type { Random } from "../ports.ts";
import { assetPaths, type ClusterSpec, sshKeyPath } from "../spec/spec.ts";
import { publicMode, secretMode } from "./asset_inventory.ts";
import { encryptionKeyBytes, hasEncryptionKeys, makeEncryptionKey } from "./encryption_keys.ts";
import { createEd25519KeyFile, extractPublicKey } from "./openssh_key.ts";
import {
  generateKeyPair,
  keyPairFromPem,
  privateKeyToPem,
  publicKeyToPem,
} from "./pki/key_pair.ts";
import type { SecretStore } from "./secret_store.ts";

/** Keeps or creates the secrets that all masters share: encryption key and service account key. */
export async function ensureSharedSecrets(secrets: SecretStore, random: Random): Promise<void> {
  await secrets.ensure(
    assetPaths.encryptionKey,
    `${encryptionKeyBytes} bytes in base64`,
    () => {
      secrets.assertMayCreate(assetPaths.encryptionKey);
      return `${makeEncryptionKey(random)}\n`;
    },
    hasEncryptionKeys,
  );
  await ensureServiceAccountKey(secrets);
}

async function ensureServiceAccountKey(secrets: SecretStore): Promise<void> {
  const { writer } = secrets;
  const { serviceAccountKey: keyPath, serviceAccountPublicKey: publicPath } = assetPaths;
  const keyPem = await writer.readText(keyPath);
  const publicPem = await writer.readText(publicPath);
  if (keyPem === undefined) {
    if (publicPem !== undefined) secrets.throwIncompletePair(keyPath, publicPath);
    secrets.assertMayCreate(keyPath);
  }
  const pair = keyPem === undefined ? await generateKeyPair() : await keyPairFromPem(keyPem);
  const deleteBoth = `if no cluster uses these assets, delete ${writer.fullPath(keyPath)} and ` +
    `${writer.fullPath(publicPath)}, then run: hakube render DEFINITION`;
  if (pair === undefined) {
    throw new AssetsError(
      `${writer.fullPath(keyPath)} is not a private key in PKCS#8 format`,
      [
        "restore it from a backup",
        deleteBoth,
      ],
    );
  }
  const derivedPem = await publicKeyToPem(pair.publicKey);
  // During a rotation, the API servers also accept tokens that another key has signed.
  if (publicPem !== undefined && !publicPem.includes(derivedPem)) {
    throw new AssetsError(
      `${writer.fullPath(keyPath)} does not match ${writer.fullPath(publicPath)}`,
      [
        "restore both files from a backup",
        deleteBoth,
      ],
    );
  }
  // The key first: after an interruption the next render derives the public key from it.
  await writer.put(keyPath, keyPem ?? await privateKeyToPem(pair.privateKey), secretMode);
  await writer.put(publicPath, publicPem ?? derivedPem, publicMode);
}

/**
 * Keeps or creates the cluster's SSH key for a node.
 * @returns the public key as a line for authorized_keys: `ssh-ed25519 AAAA... hakube CLUSTER NODE`
 * @throws AssetsError if one of the two files is missing or damaged, or if they do not match
 */
export async function ensureSshKey(
  secrets: SecretStore,
  spec: ClusterSpec,
  nodeName: string,
  random: Random,
): Promise<string> {
  const path = sshKeyPath(spec.definition, nodeName);
  const comment = sshKeyComment(spec.definition, nodeName);
  const { writer } = secrets;
  const publicPath = `${path}.pub`;
  const existing = await writer.readText(path);
  const existingLine = await writer.readText(publicPath);
  if (existing === undefined) {
    if (existingLine !== undefined) secrets.throwIncompletePair(path, publicPath);
    if (secrets.wasRendered(path)) secrets.assertMayCreate(path);
  }
  const privateText = existing ?? createEd25519KeyFile(random.bytes(32), comment);
  const publicKey = extractPublicKey(privateText);
  if (publicKey === undefined) {
    throw new AssetsError(`${writer.fullPath(path)} is not a private key in OpenSSH format`, [
      "restore it from a backup",
      `or delete it and ${writer.fullPath(publicPath)}; hakube render then creates a new key`,
    ]);
  }
  if (existingLine !== undefined && !`${existingLine.trim()} `.startsWith(`${publicKey} `)) {
    throw new AssetsError(
      `${writer.fullPath(path)} does not match ${writer.fullPath(publicPath)}`,
      [
        "restore both files from a backup",
        `or delete ${
          writer.fullPath(publicPath)
        }; hakube render then derives it from the private key`,
      ],
    );
  }
  const line = existingLine?.trim() ?? `${publicKey} ${comment}`;
  // The key first: after an interruption the next render derives the public key from it.
  await writer.put(path, privateText, secretMode);
  await writer.put(publicPath, `${line}\n`, publicMode);
  return line;
}

/** The end of the key's line in authorized_keys. Scripts find the key by it. */
export function sshKeyComment({ clusterName }: ClusterDefinition, nodeName: string): string {
  return `hakube ${clusterName} ${nodeName}`;
}
