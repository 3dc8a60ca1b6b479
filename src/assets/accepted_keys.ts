import { assetPaths } from "../spec/spec.ts";
import { readClusterRecord } from "./cluster_record.ts";
import { sha256 } from "./digest.ts";
import { parseEncryptionKeys } from "./encryption_keys.ts";
import { NewSecrets } from "./new_secrets.ts";
import { splitCertificates } from "./pki/certificate_details.ts";
import { keyPairFromPem, publicKeyToPem } from "./pki/key_pair.ts";
import { findCertificate } from "./pki/x509_certificates.ts";
import type { SharedKeyOptions } from "./rotate_shared_keys.ts";

/** The keys of one kind that the assets give to all masters. */
export interface AcceptedKeys {
  /** The name of a CA, `service-account` or `encryption`. */
  readonly kind: string;
  /** As `lib/sessions/shared_keys.sh` calculates them. The first key is in use. */
  readonly digests: readonly string[];
  /** Whether a rotation has made its new key the first one. Masters may still use the old one. */
  readonly hasSwitched: boolean;
  /** Whether the first key replaces a lost one. Masters may not know it yet. */
  readonly replacesLost?: boolean;
}

/** Reads which keys the masters must have, according to the assets. */
export async function readAcceptedKeys(
  { spec, directory, ports }: Omit<SharedKeyOptions, "ports"> & {
    readonly ports: Pick<SharedKeyOptions["ports"], "files">;
  },
): Promise<AcceptedKeys[]> {
  const secrets = new NewSecrets(ports.files, directory);
  const record = await readClusterRecord(ports.files, directory);
  const cas = spec.cas.map(async ({ name, certificatePath, keyPath }): Promise<AcceptedKeys> => {
    const text = await secrets.readCurrent(certificatePath);
    const newKey = await secrets.read(keyPath);
    const first = splitCertificates(text).slice(0, 1);
    const hasSwitched = newKey !== undefined && await findCertificate(first, newKey) !== undefined;
    const keys = { kind: name, digests: pemEntries(text).map(sha256), hasSwitched };
    return record?.recovery && name !== "kubernetes" ? { ...keys, replacesLost: true } : keys;
  });
  const encryption = spec.definition.encryptionAtRest ? [encryptionKeys(secrets)] : [];
  const all = await Promise.all([...cas, serviceAccountKeys(secrets), ...encryption]);
  return all.filter(({ digests }) => digests.length > 0);
}

async function serviceAccountKeys(secrets: NewSecrets): Promise<AcceptedKeys> {
  const entries = pemEntries(await secrets.readCurrent(assetPaths.serviceAccountPublicKey));
  const newKey = await secrets.read(assetPaths.serviceAccountKey);
  const pair = newKey === undefined ? undefined : await keyPairFromPem(newKey);
  const hasSwitched = pair !== undefined &&
    pemEntries(await publicKeyToPem(pair.publicKey))[0] === entries[0];
  return { kind: "service-account", digests: entries.map(sha256), hasSwitched };
}

async function encryptionKeys(secrets: NewSecrets): Promise<AcceptedKeys> {
  const secretsIn = (text = ""): string[] =>
    parseEncryptionKeys(text).map(({ secret }) => secret).filter((secret) => secret !== "");
  const entries = secretsIn(await secrets.readCurrent(assetPaths.encryptionKey));
  const [added] = secretsIn(await secrets.read(assetPaths.encryptionKey));
  return { kind: "encryption", digests: entries.map(sha256), hasSwitched: added === entries[0] };
}

/** The base64 of each certificate or public key in a text, without line breaks. */
export function pemEntries(text: string): string[] {
  return [...text.matchAll(/-----BEGIN [A-Z ]+-----([^-]*)-----END /g)]
    .map(([, body = ""]) => body.replaceAll(/\s/g, ""));
}
