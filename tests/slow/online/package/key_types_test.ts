import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { denoClock } from "../../../../src/adapters/deno_clock.ts";
import { certificateDetails } from "../../../../src/assets/pki/certificate_details.ts";
import { convertPrivateKey, keyPairFromPem } from "../../../../src/assets/pki/key_pair.ts";
import {
  issueCertificate,
  readCA,
  renewalReason,
} from "../../../../src/assets/pki/x509_certificates.ts";
import { AssetsError } from "../../../../src/errors.ts";
import { SeededRandom } from "../../../support/fakes/seeded_random.ts";
import { outputOf } from "../../../support/run_program.ts";

/** Reads CAs that openssl creates. oldest_deno_test.ts runs these tests too. */

const curve = (name: string): string[] => ["ec", "-pkeyopt", `ec_paramgen_curve:${name}`];
const supported = [curve("P-256"), curve("P-384"), ["rsa:2048"]];
const unsupported = [
  ...["P-224", "P-521", "secp256k1"].map(curve),
  [...curve("P-256"), "-pkeyopt", "ec_param_enc:explicit"],
  ["ed25519"],
  ["ed448"],
  ["rsa-pss"],
];

const paths = { certificate: "ca.crt", key: "ca.key" };
const ports = { clock: denoClock, random: new SeededRandom() };
const request = {
  commonName: "leaf",
  organization: undefined,
  dnsNames: [],
  ipAddresses: [],
  usages: ["clientAuth"],
  validityHours: 8760,
} as const;

/** All CAs have the same name, as the old and the new CA of a cluster do. */
async function opensslCA(type: readonly string[]): Promise<{ key: string; certificate: string }> {
  const pem = await outputOf([
    ...["openssl", "req", "-x509", "-subj", "/CN=ca", "-days", "999"],
    ...["-nodes", "-keyout", "-", "-newkey", ...type],
  ]);
  const start = pem.indexOf("-----BEGIN CERTIFICATE-----");
  return { key: pem.slice(0, start), certificate: pem.slice(start) };
}

Deno.test("renewalReason() recognizes the issuer among CAs of all supported types", async () => {
  const cas = await Promise.all(supported.map(async (type) => {
    const { key, certificate } = await opensslCA(type);
    return await readCA(certificate, await convertPrivateKey(key) ?? "", paths);
  }));
  for (const issuer of cas) {
    const { certificatePem, keyPem } = await issueCertificate(request, issuer, ports);
    for (const ca of cas) {
      const reason = await renewalReason(certificatePem, keyPem, request, ca, denoClock.now());
      assert.equal(reason, ca === issuer ? undefined : "CA changed");
    }
  }
});

Deno.test("readCA() refuses keys of other types", async () => {
  for (const type of unsupported) {
    const { key, certificate } = await opensslCA(type);
    assert.equal(certificateDetails(certificate).commonName, "ca");
    assert.equal(await convertPrivateKey(key), undefined, type.join(" "));
    await assert.rejects(readCA(certificate, key, paths), AssetsError);
  }
});

Deno.test("keyPairFromPem() and convertPrivateKey() survive a damaged byte in a key", async () => {
  for (const type of supported) {
    const { key } = await opensslCA(type);
    const der = Buffer.from(key.replace(/-----.+-----|\n/g, ""), "base64");
    // The rest of an RSA key is only numbers, and checking them is slow.
    for (let at = 0; at < Math.min(der.length, 200); at++) {
      const damaged = Buffer.from(der.map((byte, index) => index === at ? byte ^ 1 : byte));
      const lines = damaged.toString("base64").replace(/.{1,64}/g, "$&\n");
      const pem = `-----BEGIN PRIVATE KEY-----\n${lines}-----END PRIVATE KEY-----\n`;
      await assert.doesNotReject(keyPairFromPem(pem));
      await assert.doesNotReject(convertPrivateKey(pem));
    }
  }
});
