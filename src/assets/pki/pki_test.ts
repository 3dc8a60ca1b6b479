import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { FixedClock } from "../../../tests/support/fakes/fixed_clock.ts";
import { SeededRandom } from "../../../tests/support/fakes/seeded_random.ts";
import { AssetsError } from "../../errors.ts";
import {
  createCA,
  issueCertificate,
  parseCertificate,
  readCA,
  renewalReason,
  type SigningCA,
} from "./x509_certificates.ts";
import {
  certificateDetails,
  randomSerial,
  splitCertificates,
  validity,
} from "./certificate_details.ts";
import { convertPrivateKey, keyPairFromPem, privateKeyToPem } from "./key_pair.ts";

const ports = () => ({ clock: new FixedClock(), random: new SeededRandom() });

const request = {
  commonName: "kube_x: y, z=\u00fc",
  organization: "kubeadm:cluster-admins",
  dnsNames: ["m0", "localhost"],
  ipAddresses: ["10.0.0.1", "::1"],
  usages: ["serverAuth", "clientAuth"],
  validityHours: 8760,
} as const;

async function createSigningCA(validityHours: number): Promise<SigningCA> {
  const { certificate, keys } = await createCA({ commonName: "ca", validityHours }, ports());
  return { certificate, signingKey: keys.privateKey };
}

Deno.test("issueCertificate() issues a certificate that renewalReason() accepts", async () => {
  const issuer = await createSigningCA(87_600);
  const { certificatePem, keyPem } = await issueCertificate(request, issuer, ports());
  const now = new FixedClock().now();
  const reason = (changes: object) =>
    renewalReason(certificatePem, keyPem, { ...request, ...changes }, issuer, now);
  assert.equal(await reason({}), undefined);
  assert.equal(await reason({ commonName: "other" }), "names changed");
  assert.equal(await reason({ organization: undefined }), "names changed");
  assert.equal(await reason({ dnsNames: ["m0"] }), "names changed");
  assert.equal(await reason({ ipAddresses: [] }), "names changed");
  assert.equal(await reason({ usages: ["clientAuth"] }), "usages changed");
});

Deno.test("issueCertificate() limits the validity to that of the CA, which is no reason to renew", async () => {
  const issuer = await createSigningCA(48);
  const { certificatePem, keyPem } = await issueCertificate(request, issuer, ports());
  assert.deepEqual(certificateDetails(certificatePem).notAfter, issuer.certificate.notAfter);
  const now = new FixedClock().now();
  assert.equal(await renewalReason(certificatePem, keyPem, request, issuer, now), undefined);
});

Deno.test("createCA() supports a validity of 100 years", async () => {
  const { certificate } = await createSigningCA(876_000);
  assert.equal(certificateDetails(certificate.toString("pem")).notAfter.getUTCFullYear(), 2126);
  assert.equal(certificateDetails(certificate.toString("pem")).commonName, "ca");
});

Deno.test("splitCertificates() keeps every character of the certificates", () => {
  const one = "-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n";
  assert.deepEqual(splitCertificates(`${one}CN=b\n${one}\n`), [one, `CN=b\n${one}`]);
  assert.deepEqual(splitCertificates(one.trimEnd()), [one.trimEnd()]);
  assert.deepEqual(splitCertificates("damaged"), ["damaged"]);
  assert.deepEqual(splitCertificates("\n"), []);
});

Deno.test("readCA() rejects a certificate that is not a CA certificate", async () => {
  const { certificatePem, keyPem } = await issueCertificate(
    request,
    await createSigningCA(99),
    ports(),
  );
  await assert.rejects(
    readCA(certificatePem, keyPem, { certificate: "ca.pem", key: "ca-key.pem" }),
    (error: unknown) =>
      error instanceof AssetsError && /is not a CA certificate/.test(error.message),
  );
});

Deno.test("keyPairFromPem() reads only keys in the format of privateKeyToPem()", async () => {
  const { keys } = await createCA({ commonName: "ca", validityHours: 1 }, ports());
  const pem = await privateKeyToPem(keys.privateKey);
  const pair = await keyPairFromPem(pem);
  assert.ok(pair);
  assert.equal(await privateKeyToPem(pair.privateKey), pem);
  for (const text of ["", pem.replaceAll("PRIVATE", "EC PRIVATE"), pem.slice(0, 60), `x${pem}`]) {
    assert.equal(await keyPairFromPem(text), undefined);
  }
  assert.equal(await parseCertificate(pem), undefined);
});

Deno.test("convertPrivateKey() reads the RSA keys of kubeadm, and their CAs can issue certificates", async () => {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const old = privateKey.export({ type: "pkcs1", format: "pem" }).toString();
  assert.equal(await keyPairFromPem(old), undefined);
  const pem = await convertPrivateKey(old) ?? "";
  const keys = await keyPairFromPem(pem);
  assert.ok(keys);
  assert.equal(await convertPrivateKey(pem), pem);
  assert.equal(await convertPrivateKey(old.slice(0, 200)), undefined);
  const { certificate } = await createCA({ commonName: "ca", validityHours: 9999 }, ports(), keys);
  const paths = { certificate: "ca.crt", key: "ca.key" };
  const ca = await readCA(certificate.toString("pem"), pem, paths);
  const { certificatePem, keyPem } = await issueCertificate(request, ca, ports());
  const now = new FixedClock().now();
  assert.equal(await renewalReason(certificatePem, keyPem, request, ca, now), undefined);
});

Deno.test("randomSerial() returns 16 bytes, positive and without a leading zero", () => {
  const random = new SeededRandom();
  const serials = Array.from({ length: 100 }, () => randomSerial(random));
  assert.ok(serials.every((serial) => /^[4-7][0-9a-f]{31}$/.test(serial)));
  assert.equal(new Set(serials).size, 100);
});

Deno.test("validity() starts five minutes ago and uses whole seconds", () => {
  const { notBefore, notAfter } = validity(new Date("2026-11-23T12:00:00.750Z"), 1);
  assert.equal(notBefore.toISOString(), "2026-11-23T11:55:00.000Z");
  assert.equal(notAfter.toISOString(), "2026-11-23T13:00:00.000Z");
});
