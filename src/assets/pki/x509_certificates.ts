/**
 * This folder creates and reads keys and X.509 certificates. It knows nothing about clusters or files.
 */

import type { Extension, Name, X509Certificate } from "@peculiar/x509";
import { AssetsError } from "../../errors.ts";
import type { Ports } from "../../ports.ts";
import { leafRenewalDays } from "../../spec/certificate_specs.ts";
import type { CertificateSpec } from "../../spec/spec.ts";
import { daysUntil, randomSerial, splitCertificates, validity } from "./certificate_details.ts";
import {
  generateKeyPair,
  type KeyPair,
  keyPairFromPem,
  privateKeyToPem,
  signingAlgorithm,
} from "./key_pair.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { parseOnce } from "./parse_once.ts";

/** A CA that can issue certificates. */
export interface SigningCA {
  readonly certificate: X509Certificate;
  readonly signingKey: CryptoKey;
}

export interface CARequest {
  readonly commonName: string;
  readonly validityHours: number;
}

/** Creates a self-signed CA certificate. @param keys generated if not given */
export async function createCA(
  request: CARequest,
  ports: Pick<Ports, "clock" | "random">,
  keys?: KeyPair,
): Promise<{ certificate: X509Certificate; keys: KeyPair }> {
  const pair = keys ?? await generateKeyPair();
  return { certificate: await certifyCA(request, pair, undefined, ports), keys: pair };
}

/**
 * Creates a CA certificate for a key.
 * @param issuer the CA that signs it. Programs that trust the issuer then also trust this CA. Default: the CA itself
 */
export async function certifyCA(
  request: CARequest,
  keys: KeyPair,
  issuer: SigningCA | undefined,
  ports: Pick<Ports, "clock" | "random">,
): Promise<X509Certificate> {
  const x509 = await loadX509();
  const identifier = await x509.SubjectKeyIdentifierExtension.create(keys.publicKey);
  const subject = await subjectName(request.commonName, undefined);
  return await x509.X509CertificateGenerator.create({
    subject,
    issuer: issuer?.certificate.subjectName ?? subject,
    publicKey: keys.publicKey,
    signingKey: issuer?.signingKey ?? keys.privateKey,
    serialNumber: randomSerial(ports.random),
    ...validity(ports.clock.now(), request.validityHours, issuer?.certificate.notAfter),
    signingAlgorithm,
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.KeyUsagesExtension(
        x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyCertSign |
          x509.KeyUsageFlags.cRLSign,
        true,
      ),
      identifier,
      issuer === undefined
        ? new x509.AuthorityKeyIdentifierExtension(identifier.keyId)
        : await caIdentifier(issuer),
    ],
  });
}

/**
 * Reads a CA from its two files.
 * @param paths for the error messages
 * @throws AssetsError if a file is damaged or the files do not match
 */
export async function readCA(
  certificatePem: string,
  keyPem: string,
  paths: { certificate: string; key: string },
): Promise<SigningCA> {
  const certificate = await parseCertificate(certificatePem);
  if (certificate === undefined) {
    throw new AssetsError(`${paths.certificate} is not a certificate`, restoreHints(paths));
  }
  const keys = await keyPairFromPem(keyPem);
  if (keys === undefined) {
    throw new AssetsError(`${paths.key} is not a private key in PKCS#8 format`, [
      `if it is in another format, convert it: openssl pkcs8 -topk8 -nocrypt -in ${
        quoteForShell(paths.key)
      }`,
      ...restoreHints(paths),
    ]);
  }
  if (!await matchesKey(certificate, keys)) {
    throw new AssetsError(
      `${paths.key} does not match ${paths.certificate}`,
      restoreHints(paths),
    );
  }
  const { BasicConstraintsExtension } = await loadX509();
  if (certificate.getExtension(BasicConstraintsExtension)?.ca !== true) {
    throw new AssetsError(`${paths.certificate} is not a CA certificate`, restoreHints(paths));
  }
  return { certificate, signingKey: keys.privateKey };
}

/** @returns undefined if the text is not a certificate in PEM format */
export const parseCertificate: typeof decodeCertificate = parseOnce(decodeCertificate);

async function decodeCertificate(pem: string): Promise<X509Certificate | undefined> {
  const { X509Certificate } = await loadX509();
  // The library also accepts plain base64 and DER, but Kubernetes and etcd do not.
  if (!pem.includes("-----BEGIN CERTIFICATE-----")) return undefined;
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

/**
 * Puts the certificate that belongs to the key first. While a CA is being replaced, its file has several certificates,
 * and programs use the first one for signing.
 */
export async function matchingCertificateFirst(pem: string, keyPem: string): Promise<string> {
  const certificates = splitCertificates(pem);
  const own = certificates.length > 1 ? await findCertificate(certificates, keyPem) : undefined;
  if (own === undefined) return pem;
  return [own, ...certificates.filter((certificate) => certificate !== own)].join("");
}

/** Finds the first certificate that belongs to this key. */
export async function findCertificate(
  certificates: readonly string[],
  keyPem: string,
): Promise<string | undefined> {
  const keys = await keyPairFromPem(keyPem);
  if (keys === undefined) return undefined;
  for (const pem of certificates) {
    const certificate = await parseCertificate(pem);
    if (certificate !== undefined && await matchesKey(certificate, keys)) return pem;
  }
  return undefined;
}

/** Whether the certificate belongs to this key. */
async function matchesKey(
  certificate: X509Certificate,
  keys: KeyPair,
): Promise<boolean> {
  const publicKey = await crypto.subtle.exportKey("spki", keys.publicKey);
  return sameBytes(certificate.publicKey.rawData, publicKey);
}

function restoreHints(paths: { certificate: string; key: string }): string[] {
  return [
    `restore ${paths.certificate} and ${paths.key} from a backup`,
    "if no cluster uses these assets, create new secrets: hakube render --overwrite-secrets DEFINITION",
  ];
}

export interface IssuedCertificate {
  readonly certificatePem: string;
  readonly keyPem: string;
}

/** Creates a key and issues a certificate for it, which expires no later than the CA. */
export async function issueCertificate(
  request: CertificateRequest,
  ca: SigningCA,
  ports: Pick<Ports, "clock" | "random">,
): Promise<IssuedCertificate> {
  const x509 = await loadX509();
  const keys = await generateKeyPair();
  const fields = await requestedFields(request);
  const certificate = await x509.X509CertificateGenerator.create({
    subject: fields.subject,
    issuer: ca.certificate.subjectName,
    publicKey: keys.publicKey,
    signingKey: ca.signingKey,
    serialNumber: randomSerial(ports.random),
    ...validity(ports.clock.now(), request.validityHours, ca.certificate.notAfter),
    signingAlgorithm,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      fields.extendedUsages,
      ...(fields.alternativeNames === undefined ? [] : [fields.alternativeNames]),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      await caIdentifier(ca),
    ],
  });
  return {
    certificatePem: certificateToPem(certificate.toString("pem")),
    keyPem: await privateKeyToPem(keys.privateKey),
  };
}

/** Adds the line feed at the end, which the library's PEM text lacks. */
export function certificateToPem(pem: string): string {
  return `${pem.trimEnd()}\n`;
}

async function caIdentifier({ certificate }: SigningCA) {
  const x509 = await loadX509();
  const own = certificate.getExtension(x509.SubjectKeyIdentifierExtension);
  return own === null
    ? await x509.AuthorityKeyIdentifierExtension.create(certificate.publicKey)
    : new x509.AuthorityKeyIdentifierExtension(own.keyId);
}

/** The content of a leaf certificate. */
export type CertificateRequest = Pick<
  CertificateSpec,
  "commonName" | "organization" | "dnsNames" | "ipAddresses" | "usages" | "validityHours"
>;

/** The fields of a certificate that depend only on the request. */
export interface RequestedFields {
  readonly subject: Name;
  /** undefined if there are no names, as in a user's certificate */
  readonly alternativeNames: Extension | undefined;
  readonly extendedUsages: Extension;
}

/** A subject with UTF-8 strings, because a PrintableString does not allow all characters. */
async function subjectName(
  commonName: string,
  organization: string | undefined,
): Promise<Name> {
  const { Name } = await loadX509();
  return new Name([
    ...(organization === undefined ? [] : [{ O: [{ utf8String: organization }] }]),
    { CN: [{ utf8String: commonName }] },
  ]);
}

/** Encodes the fields of a certificate, to issue one or to compare it. */
async function requestedFields(request: CertificateRequest): Promise<RequestedFields> {
  const x509 = await loadX509();
  const names = [
    ...request.dnsNames.map((value) => ({ type: "dns" as const, value })),
    ...request.ipAddresses.map((value) => ({ type: "ip" as const, value })),
  ];
  return {
    subject: await subjectName(request.commonName, request.organization),
    alternativeNames: names.length === 0
      ? undefined
      : new x509.SubjectAlternativeNameExtension(names),
    extendedUsages: new x509.ExtendedKeyUsageExtension(
      request.usages.map((usage) => x509.ExtendedKeyUsage[usage]),
    ),
  };
}

/** Whether the certificate's subject and alternative names are exactly the requested ones. */
async function hasNames(
  certificate: X509Certificate,
  fields: RequestedFields,
): Promise<boolean> {
  const { SubjectAlternativeNameExtension } = await loadX509();
  return sameBytes(certificate.subjectName.toArrayBuffer(), fields.subject.toArrayBuffer()) &&
    sameBytes(
      certificate.getExtension(SubjectAlternativeNameExtension)?.rawData,
      fields.alternativeNames?.rawData,
    );
}

/** Whether the certificate's extended key usages are exactly the requested ones. */
async function hasUsages(
  certificate: X509Certificate,
  fields: RequestedFields,
): Promise<boolean> {
  const { ExtendedKeyUsageExtension } = await loadX509();
  return sameBytes(
    certificate.getExtension(ExtendedKeyUsageExtension)?.rawData,
    fields.extendedUsages.rawData,
  );
}

/** Whether both are undefined or have the same content. */
function sameBytes(
  one: ArrayBuffer | undefined,
  other: ArrayBuffer | undefined,
): boolean {
  if (one === undefined || other === undefined) return one === other;
  const left = new Uint8Array(one);
  const right = new Uint8Array(other);
  return left.length === right.length && left.every((byte, index) => byte === right[index]);
}

export type X509 = typeof import("@peculiar/x509");

/**
 * Loads the X.509 library only when needed, because that takes longer than most commands run. The library uses
 * decorators, so their polyfill must be loaded first.
 */
async function loadX509(): Promise<X509> {
  await import("reflect-metadata");
  return await import("@peculiar/x509");
}

/**
 * Finds out why a leaf certificate must be renewed: for example `names changed` or `34 days left`.
 * @returns undefined if the certificate is valid
 */
export async function renewalReason(
  certificatePem: string,
  keyPem: string,
  request: CertificateRequest,
  ca: SigningCA,
  now: Date,
): Promise<string | undefined> {
  const certificate = await parseCertificate(certificatePem);
  if (certificate === undefined) return "certificate damaged";
  const keys = await keyPairFromPem(keyPem);
  if (keys === undefined) return "key damaged";
  if (!await matchesKey(certificate, keys)) return "key does not match";
  if (!await isIssuedBy(certificate, ca)) return "CA changed";
  const fields = await requestedFields(request);
  if (!await hasNames(certificate, fields)) return "names changed";
  if (!await hasUsages(certificate, fields)) return "usages changed";
  return expiryReason(certificate, request.validityHours, ca.certificate.notAfter, now);
}

/** Whether this CA signed the certificate. */
async function isIssuedBy(
  certificate: X509Certificate,
  ca: SigningCA,
): Promise<boolean> {
  const issuer = certificate.issuerName.toArrayBuffer();
  return sameBytes(issuer, ca.certificate.subjectName.toArrayBuffer()) &&
    // The library throws if the signature is too long for the CA's curve.
    await certificate.verify({ publicKey: ca.certificate.publicKey, signatureOnly: true })
      .catch(() => false);
}

/**
 * Finds out whether a certificate must be renewed because it expires soon, or because the definition wants a longer life.
 * @param validityHours of a new certificate
 * @param caNotAfter when the CA expires
 * @returns undefined if it need not be renewed
 */
export function expiryReason(
  { notBefore, notAfter }: { readonly notBefore: Date; readonly notAfter: Date },
  validityHours: number,
  caNotAfter: Date,
  now: Date,
): string | undefined {
  // A new certificate would expire with the CA too, so every render would renew it for nothing.
  if (notAfter >= caNotAfter) return undefined;
  const days = daysUntil(notAfter, now);
  if (days >= leafRenewalDays(validityHours)) {
    const hours = (notAfter.getTime() - notBefore.getTime()) / 3_600_000;
    return hours < validityHours ? "longer validity" : undefined;
  }
  if (days < 0) return "expired";
  return days === 1 ? "1 day left" : `${days} days left`;
}
