import { mapLimit } from "../concurrency.ts";
import { AssetsError } from "../errors.ts";
import type { Ports } from "../ports.ts";
import type { CAName, CASpec, CertificateSpec, ClusterSpec } from "../spec/spec.ts";
import { fileConcurrency, publicMode, secretMode } from "./asset_inventory.ts";
import type { AssetWriter } from "./asset_writer.ts";
import { sha256 } from "./digest.ts";
import { newSecretPath } from "./new_secrets.ts";
import {
  type CertificateDetails,
  certificateDetails,
  daysUntil,
  renewalDays,
} from "./pki/certificate_details.ts";
import { keyPairFromPem, privateKeyToPem } from "./pki/key_pair.ts";
import {
  certificateToPem,
  createCA,
  expiryReason,
  issueCertificate,
  matchingCertificateFirst,
  readCA,
  renewalReason,
  type SigningCA,
} from "./pki/x509_certificates.ts";
import type { SecretStore } from "./secret_store.ts";
import { assertSeparateCAs, type CAFile, chainProblem } from "./trusted_cas.ts";

/** A CA in the assets directory. */
export interface StoredCA {
  readonly certificatePem: string;
  readonly details: CertificateDetails;
  /** Reads the CA's key. Only needed to issue a certificate. */
  load(): Promise<SigningCA>;
}

export interface StoredCAs {
  readonly byName: ReadonlyMap<CAName, StoredCA>;
  readonly warnings: readonly string[];
}

/**
 * Keeps existing CAs and creates missing ones.
 * @throws AssetsError if the certificate or key of a CA is missing or they do not match; a CA is never replaced
 *   silently
 */
export async function ensureCAs(
  secrets: SecretStore,
  spec: ClusterSpec,
  ports: Pick<Ports, "clock" | "random">,
): Promise<StoredCAs> {
  const byName = new Map<CAName, StoredCA>();
  const warnings: string[] = [];
  for (const caSpec of spec.cas) {
    const ca = await ensureCA(secrets, caSpec, ports);
    byName.set(caSpec.name, ca);
    warnings.push(
      ...caWarnings(ca.details, caSpec, secrets.writer, ports.clock.now()),
      ...await chainWarnings(ca, caSpec, secrets.writer),
    );
  }
  return { byName, warnings };
}

async function ensureCA(
  secrets: SecretStore,
  spec: CASpec,
  ports: Pick<Ports, "clock" | "random">,
): Promise<StoredCA> {
  const { writer } = secrets;
  const existingPem = await writer.readText(spec.certificatePath);
  const keyPem = await writer.readText(spec.keyPath);
  if (existingPem === undefined) return await createStoredCA(secrets, spec, keyPem, ports);
  if (keyPem === undefined) secrets.throwIncompletePair(spec.keyPath, spec.certificatePath);
  const certificatePem = await matchingCertificateFirst(existingPem, keyPem);
  const load = () =>
    readCA(certificatePem, keyPem, {
      certificate: writer.fullPath(spec.certificatePath),
      key: writer.fullPath(spec.keyPath),
    });
  const isUnchanged = secrets.isUnchanged(spec.certificatePath, certificatePem) &&
    secrets.isUnchanged(spec.keyPath, keyPem);
  if (!isUnchanged) await load();
  const details = certificateDetails(certificatePem);
  assertNotExpired(details, writer.fullPath(spec.certificatePath), ports.clock.now());
  await writer.put(spec.keyPath, keyPem, secretMode);
  await writer.put(spec.certificatePath, certificatePem, publicMode);
  return { certificatePem, details, load };
}

/** @param keyPem exists if an earlier render was interrupted after it wrote the key */
async function createStoredCA(
  secrets: SecretStore,
  spec: CASpec,
  keyPem: string | undefined,
  ports: Pick<Ports, "clock" | "random">,
): Promise<StoredCA> {
  const { writer } = secrets;
  secrets.assertMayCreate(spec.certificatePath);
  if (keyPem !== undefined && secrets.wasRendered(spec.certificatePath)) {
    secrets.throwIncompletePair(spec.certificatePath, spec.keyPath);
  }
  const existingKeys = keyPem === undefined ? undefined : await keyPairFromPem(keyPem);
  if (keyPem !== undefined && existingKeys === undefined) {
    secrets.throwIncompletePair(spec.certificatePath, spec.keyPath);
  }
  const { certificate, keys } = await createCA(spec, ports, existingKeys);
  await writer.put(spec.keyPath, keyPem ?? await privateKeyToPem(keys.privateKey), secretMode);
  const certificatePem = certificateToPem(certificate.toString("pem"));
  await writer.put(spec.certificatePath, certificatePem, publicMode);
  return {
    certificatePem,
    details: certificateDetails(certificatePem),
    load: () => Promise.resolve({ certificate, signingKey: keys.privateKey }),
  };
}

function assertNotExpired(details: CertificateDetails, path: string, now: Date): void {
  if (details.notAfter > now) return;
  throw new AssetsError(`the CA certificate ${path} expired on ${isoDate(details.notAfter)}`, [
    "a cluster cannot use an expired CA, so create a new cluster with new assets",
    "if no cluster uses these assets, create new secrets: hakube render --overwrite-secrets DEFINITION",
  ]);
}

function caWarnings(
  details: CertificateDetails,
  spec: CASpec,
  writer: Pick<AssetWriter, "fullPath">,
  now: Date,
): string[] {
  const path = writer.fullPath(spec.certificatePath);
  const days = daysUntil(details.notAfter, now);
  const warnings: string[] = [];
  if (days < renewalDays) {
    warnings.push(`the CA certificate ${path} expires in ${days} days`);
  }
  if (details.commonName !== spec.commonName) {
    warnings.push(
      `the CA certificate ${path} keeps its common name "${details.commonName}"; ` +
        `the definition has "${spec.commonName}"`,
    );
  }
  return warnings;
}

/** A running cluster may have a chain, from an earlier release or from kubeadm. Only during a rotation is that intended. */
async function chainWarnings(
  { certificatePem: pem }: StoredCA,
  spec: CASpec,
  writer: AssetWriter,
): Promise<string[]> {
  const problem = chainProblem({ spec, pem }, writer.directory);
  if (problem === undefined || await isRotating(spec, writer)) return [];
  return [`${problem}; keep only the first one`];
}

async function isRotating({ keyPath }: CASpec, writer: AssetWriter): Promise<boolean> {
  return await writer.kindOf(newSecretPath(keyPath)) !== undefined;
}

/**
 * Checks the CAs that the user has brought. What a running cluster already has must keep working.
 * @throws AssetsError if they would let strangers in
 */
export async function assertNewCAs(
  { byName }: StoredCAs,
  { cas }: ClusterSpec,
  secrets: SecretStore,
): Promise<void> {
  const all = cas.map((spec) => ({ spec, pem: byName.get(spec.name)?.certificatePem ?? "" }));
  const added: CAFile[] = [];
  for (const file of all) {
    const path = file.spec.certificatePath;
    const isInUse = secrets.state.cluster !== undefined &&
      (!secrets.wasRendered(path) || secrets.isUnchanged(path, file.pem));
    if (!isInUse && !await isRotating(file.spec, secrets.writer)) added.push(file);
  }
  assertSeparateCAs(added, all, secrets.writer.directory);
}

function isoDate(date: Date): string {
  return date.toISOString().slice(0, 10);
}

/**
 * Keeps valid leaf certificates, and issues missing ones and those that need to be renewed.
 * @param isForced selects certificates to renew even if they are valid
 */
export async function ensureLeafCertificates(
  secrets: SecretStore,
  spec: ClusterSpec,
  cas: ReadonlyMap<CAName, StoredCA>,
  ports: Pick<Ports, "clock" | "random">,
  isForced: (leaf: CertificateSpec) => boolean = () => false,
): Promise<void> {
  await mapLimit(spec.certificates, fileConcurrency, async (leaf) => {
    const ca = cas.get(leaf.ca);
    if (ca === undefined) throw new Error(`the plan has no CA "${leaf.ca}"`);
    await ensureLeaf(secrets, { ...leaf, isForced: isForced(leaf) }, ca, ports);
    secrets.requestDigests.set(leaf.certificatePath, requestDigest(leaf, ca));
  });
}

async function ensureLeaf(
  secrets: SecretStore,
  leaf: CertificateSpec & { readonly isForced: boolean },
  ca: StoredCA,
  ports: Pick<Ports, "clock" | "random">,
): Promise<void> {
  const { writer } = secrets;
  const certificatePem = await writer.readText(leaf.certificatePath);
  const keyPem = await writer.readText(leaf.keyPath);
  const reason = leaf.isForced
    ? "requested"
    : certificatePem !== undefined && keyPem !== undefined
    ? await storedLeafReason(secrets, leaf, { certificatePem, keyPem }, ca, ports.clock.now())
    : missingFileReason(certificatePem, keyPem);
  if (reason === undefined && certificatePem !== undefined && keyPem !== undefined) {
    await writer.put(leaf.keyPath, keyPem, secretMode);
    await writer.put(leaf.certificatePath, certificatePem, publicMode);
    return;
  }
  const issued = await issueCertificate(leaf, await ca.load(), ports);
  const note = reason === undefined ? undefined : `renewed: ${reason}`;
  // The key first: after an interruption the old certificate does not match, so the next render issues a new one.
  await writer.put(leaf.keyPath, issued.keyPem, secretMode, note);
  await writer.put(leaf.certificatePath, issued.certificatePem, publicMode, note);
}

/** @returns undefined if both are missing, because then the certificate is new, not renewed */
function missingFileReason(
  certificatePem: string | undefined,
  keyPem: string | undefined,
): string | undefined {
  if (keyPem !== undefined) return "certificate missing";
  return certificatePem === undefined ? undefined : "key missing";
}

/** @returns why to renew an existing certificate; undefined if it is valid */
async function storedLeafReason(
  secrets: SecretStore,
  leaf: CertificateSpec,
  pair: { readonly certificatePem: string; readonly keyPem: string },
  ca: StoredCA,
  now: Date,
): Promise<string | undefined> {
  const isUnchanged = secrets.isUnchanged(leaf.certificatePath, pair.certificatePem) &&
    secrets.isUnchanged(leaf.keyPath, pair.keyPem) &&
    secrets.state.manifest?.certificates[leaf.certificatePath] === requestDigest(leaf, ca);
  if (isUnchanged) {
    // The last render checked it, so only the time and the validity can be different.
    const details = certificateDetails(pair.certificatePem);
    return expiryReason(details, leaf.validityHours, ca.details.notAfter, now);
  }
  return await renewalReason(pair.certificatePem, pair.keyPem, leaf, await ca.load(), now);
}

/** Digest of a certificate's content and of its CA. */
function requestDigest(leaf: CertificateSpec, ca: StoredCA): string {
  const { commonName, organization, dnsNames, ipAddresses, usages } = leaf;
  return sha256(
    JSON.stringify([
      [commonName, organization, dnsNames, ipAddresses, usages],
      ca.certificatePem,
    ]),
  );
}
