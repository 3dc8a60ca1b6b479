import assert from "node:assert/strict";
import { FixedClock } from "../../../tests/support/fakes/fixed_clock.ts";
import { SeededRandom } from "../../../tests/support/fakes/seeded_random.ts";
import { createCA } from "../../assets/pki/x509_certificates.ts";
import { describeCertificate, expiringSoon, nodeCertificateUse } from "./list_certificates.ts";

const path = "/etc/etcd/pki/peer.crt";

async function createCertificate(days: number): Promise<string> {
  const ports = { clock: new FixedClock(), random: new SeededRandom() };
  const request = { commonName: "m0", validityHours: 24 * days };
  const { certificate } = await createCA(request, ports);
  return certificate.toString("pem");
}

Deno.test("describeCertificate() returns subject, purpose and days left", async () => {
  const now = new FixedClock().now();
  const file = { node: "m0", path, pem: await createCertificate(34) };
  const listed = describeCertificate(file, nodeCertificateUse(path), now);
  assert.deepEqual(
    [listed.commonName, listed.purpose, listed.renewal, listed.daysLeft],
    ["m0", "etcd peer", "renew", 34],
  );
});

Deno.test("expiringSoon() finds certificates that expire soon, have expired or are damaged", async () => {
  const now = new FixedClock().now();
  const later = new Date(now.getTime() + 40 * 86_400_000);
  const list = (pem: string, at: Date) =>
    describeCertificate({ node: "m0", path, pem }, nodeCertificateUse(path), at);
  const [long, short] = [await createCertificate(90), await createCertificate(34)];
  const all = [list(long, now), list(short, now), list(short, later), list("damaged", now)];
  assert.deepEqual(expiringSoon(all, 90).map(({ daysLeft }) => daysLeft), [34, -6, undefined]);
  assert.deepEqual(expiringSoon(all, 30).map(({ daysLeft }) => daysLeft), [-6, undefined]);
});

Deno.test("nodeCertificateUse() recognizes files that hakube does not manage", () => {
  assert.equal(nodeCertificateUse("/etc/kubernetes/pki/own.crt").renewal, "none");
});
