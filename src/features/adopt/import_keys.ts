import { dirname, join } from "node:path";
import { AssetsError } from "../../errors.ts";
import type { Ports } from "../../ports.ts";
import { directoryMode, publicMode, secretMode } from "../../assets/asset_inventory.ts";
import { lockAssets } from "../../assets/assets_lock.ts";
import { convertPrivateKey, keyPairFromPem, publicKeyToPem } from "../../assets/pki/key_pair.ts";
import { readCA } from "../../assets/pki/x509_certificates.ts";
import { assetPaths, type CAName, type ClusterSpec } from "../../spec/spec.ts";

/** The CAs and keys of a running cluster, as PEM. */
export interface ClusterKeys {
  readonly cas: Readonly<Record<CAName, { readonly certificate: string; readonly key: string }>>;
  readonly serviceAccountKey: string;
}

/**
 * Puts the keys of a running cluster into assets that no cluster uses. The next render completes them.
 * @param source where the keys come from, for error messages
 * @throws AssetsError if a key is missing or damaged; then nothing was written
 */
export async function importClusterKeys(
  { cas, serviceAccountKey }: ClusterKeys,
  spec: ClusterSpec,
  directory: string,
  { files }: Pick<Ports, "files">,
  source: string,
): Promise<void> {
  const texts = new Map<string, string>();
  for (const { name, certificatePath, keyPath } of spec.cas) {
    const { certificate, key } = cas[name];
    const converted = await convertKey(key, `the key of the ${name} CA`, source);
    const paths = {
      certificate: `the certificate of the ${name} CA on ${source}`,
      key: `the key of the ${name} CA on ${source}`,
    };
    await readCA(certificate, converted, paths);
    texts.set(keyPath, converted).set(certificatePath, certificate);
  }
  const signingKey = await convertKey(serviceAccountKey, "the key for service accounts", source);
  const pair = await keyPairFromPem(signingKey);
  if (pair === undefined) throw new Error("a converted key must be valid");
  texts.set(assetPaths.serviceAccountKey, signingKey)
    .set(assetPaths.serviceAccountPublicKey, await publicKeyToPem(pair.publicKey));
  await files.makeDirectory(directory, directoryMode);
  await using _lock = await lockAssets(files, directory);
  for (const [path, text] of texts) {
    const file = join(directory, path);
    await files.makeDirectory(dirname(file), directoryMode);
    const mode = text.includes("PRIVATE KEY") ? secretMode : publicMode;
    await files.writeAtomically(file, new TextEncoder().encode(text), mode);
  }
}

async function convertKey(pem: string, what: string, source: string): Promise<string> {
  const key = await convertPrivateKey(pem);
  if (key !== undefined) return key;
  const problem = pem === "" ? "does not have" : "has a damaged copy of";
  throw new AssetsError(`${source} ${problem} ${what}`, [
    "hakube needs the keys that kubeadm creates in /etc/kubernetes/pki on each master",
  ]);
}
