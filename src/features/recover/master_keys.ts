import * as z from "zod";
import { formatEncryptionKeys, hasEncryptionKeys } from "../../assets/encryption_keys.ts";
import { splitCertificates } from "../../assets/pki/certificate_details.ts";
import { convertPrivateKey, keyPairFromPem, publicKeyToPem } from "../../assets/pki/key_pair.ts";
import { findCertificate, parseCertificate } from "../../assets/pki/x509_certificates.ts";
import { parseYaml } from "../../cluster/facts/parse_yaml.ts";
import { PreconditionError } from "../../errors.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import type { EncryptionKey } from "../../spec/secret_documents.ts";
import type { MasterReport } from "./read_masters.ts";

/** A private key on one master, and the file with everything that the master accepts. */
export interface SigningKey {
  readonly key: string;
  /** Certificates or public keys. The first one belongs to the key. */
  readonly accepted: string;
  /** The part of them for a new CA that is not in use yet. Its key was only in the lost assets. */
  readonly unused?: string;
  /** Whether a rotation has brought this key, and has not removed the old one yet. */
  readonly isRotating: boolean;
}

/** The checked keys of one master. */
export interface MasterKeys {
  readonly name: string;
  readonly kubernetes: SigningKey;
  readonly serviceAccount: SigningKey;
  readonly etcdCAs: readonly string[];
  readonly frontProxyCAs: readonly string[];
  /** Empty if the master has none from hakube. */
  readonly encryptionKeys: readonly EncryptionKey[];
  /** Whether it also writes with the first of them. */
  readonly encrypts: boolean;
}

/**
 * Checks the files of a master.
 * @param hasHakubeKeys whether the file with the keys for Secrets is hakube's, and not the user's
 * @throws PreconditionError if one is missing or damaged
 */
export async function parseMasterKeys(
  { node: { nodeName: name }, files }: MasterReport,
  hasHakubeKeys: boolean,
): Promise<MasterKeys> {
  const pki = nodePaths.kubernetesPKI;
  const refuse = (path: string): never => {
    throw new PreconditionError(`${path} on "${name}" is missing or damaged`, [
      "copy it from another master, and run the same command again",
    ]);
  };
  const encryption = parseEncryption(files.encryption);
  if (!encryption && files.encryption !== "" && hasHakubeKeys) refuse(nodePaths.encryptionConfig);
  const cas = await parseCAs(files.kubernetesCA) ?? refuse(`${pki}/ca.crt`);
  return {
    name,
    kubernetes: await parseKubernetesCA(cas, files.kubernetesCAKey) ?? refuse(`${pki}/ca.key`),
    serviceAccount: await parseServiceAccount(files) ?? refuse(`${pki}/sa.key or sa.pub`),
    etcdCAs: await parseCAs(files.etcdCA) ?? refuse(`${pki}/etcd/ca.crt`),
    frontProxyCAs: await parseCAs(files.frontProxyCA) ?? refuse(`${pki}/front-proxy-ca.crt`),
    ...encryption ?? { encryptionKeys: [], encrypts: false },
  };
}

/** Git gets these files, so they must not contain a key. */
async function parseCAs(text: string): Promise<string[] | undefined> {
  const certificates = splitCertificates(text);
  const parsed = await Promise.all(certificates.map(parseCertificate));
  const isValid = parsed.length > 0 && !parsed.includes(undefined) && !text.includes("PRIVATE KEY");
  return isValid ? certificates : undefined;
}

async function parseKubernetesCA(
  [own = "", ...others]: readonly string[],
  pem: string,
): Promise<SigningKey | undefined> {
  const key = await convertPrivateKey(pem);
  if (key === undefined || await findCertificate([own], key) === undefined) return undefined;
  // A new CA has a second certificate, which the old CA has signed.
  const isRotating = await findCertificate(others, key) !== undefined;
  const parsed = await Promise.all(others.map(parseCertificate));
  const unused = others.filter((_, index) =>
    !isRotating && parsed[index]?.subject === "CN=kubernetes"
  );
  return { key, accepted: [own, ...others].join(""), unused: unused.join(""), isRotating };
}

async function parseServiceAccount(
  { serviceAccountKey, serviceAccountPublicKeys: all }: MasterReport["files"],
): Promise<SigningKey | undefined> {
  const key = await convertPrivateKey(serviceAccountKey);
  const pair = await keyPairFromPem(key ?? "");
  if (key === undefined || pair === undefined) return undefined;
  if (!all.startsWith(await publicKeyToPem(pair.publicKey))) return undefined;
  return { key, accepted: all, isRotating: /^# until /m.test(all) };
}

const secretbox = z.object({
  secretbox: z.object({
    keys: z.array(z.object({ name: z.string().regex(/^key\d{1,9}$/), secret: z.base64() })).min(1),
  }),
});
const identity = z.object({ identity: z.object({}) });

/** Exactly what `encryptionConfig()` writes. With anything else, the next master would lack a key. */
const encryptionSchema = z.object({
  resources: z.tuple([z.object({
    resources: z.tuple([z.literal("secrets")]),
    providers: z.union([z.tuple([secretbox, identity]), z.tuple([identity, secretbox])]),
  })]),
});

function parseEncryption(
  text: string,
): Pick<MasterKeys, "encryptionKeys" | "encrypts"> | undefined {
  const providers = encryptionSchema.safeParse(parseYaml(text)).data?.resources[0].providers;
  if (providers === undefined) return undefined;
  const encryptionKeys = providers.flatMap((one) => "secretbox" in one ? one.secretbox.keys : []);
  if (!hasEncryptionKeys(formatEncryptionKeys(encryptionKeys))) return undefined;
  return { encryptionKeys, encrypts: "secretbox" in providers[0] };
}
