import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import { parse } from "yaml";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { createKubeconfig, kubeconfigText } from "./kubeconfig.ts";
import { parseCertificate } from "./pki/x509_certificates.ts";

async function kubeconfig(options: { user?: string; group?: string; ttlHours?: number }) {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const created = await createKubeconfig(await rendering.check(), {
    clusterName: "lab",
    server: "https://10.88.0.9:6443",
    ttlHours: 24,
    ...options,
  }, rendering);
  const document = parse(kubeconfigText(created));
  assert.deepEqual(created.document, document);
  const decode = (base64: string) => Buffer.from(base64, "base64").toString();
  const certificatePem = decode(document.users[0].user["client-certificate-data"]);
  return {
    document,
    expiresEarly: created.expiresEarly,
    certificate: new X509Certificate(certificatePem),
    certificatePem,
    caPem: decode(document.clusters[0].cluster["certificate-authority-data"]),
    keyPem: decode(document.users[0].user["client-key-data"]),
    files: rendering.files,
  };
}

Deno.test("createKubeconfig() creates an administrator's kubeconfig for a day", async () => {
  const created = await kubeconfig({});
  const { document, certificate, caPem, keyPem, files } = created;
  assert.equal(document["current-context"], "hakube-admin@lab");
  assert.deepEqual(document.contexts, [
    { name: "hakube-admin@lab", context: { cluster: "lab", user: "hakube-admin@lab" } },
  ]);
  assert.equal(document.clusters[0].cluster.server, "https://10.88.0.9:6443");
  assert.equal(caPem, files.text("/assets/pki/kubernetes/ca.crt"));
  assert.equal(certificate.subject, "O=kubeadm:cluster-admins\nCN=hakube-admin");
  assert.equal(new Date(certificate.validTo).toISOString(), "2026-11-24T12:00:00.000Z");
  const issuer = await parseCertificate(caPem);
  const issued = await parseCertificate(created.certificatePem);
  assert.ok(issuer && await issued?.verify({ publicKey: issuer.publicKey, signatureOnly: true }));
  assert.match(keyPem, /^-----BEGIN PRIVATE KEY-----\n/);
});

Deno.test("createKubeconfig() accepts another user and group", async () => {
  const { document, certificate } = await kubeconfig({ user: "ann", group: "readers" });
  assert.equal(certificate.subject, "O=readers\nCN=ann");
  assert.equal(document.users[0].name, "ann@lab");
});

Deno.test("createKubeconfig() says when the CA expires before the requested time", async () => {
  assert.equal((await kubeconfig({})).expiresEarly, undefined);
  const { expiresEarly, certificate, caPem } = await kubeconfig({ ttlHours: 24 * 36_500 });
  assert.equal(certificate.validTo, new X509Certificate(caPem).validTo);
  assert.equal(expiresEarly?.getTime(), Date.parse(certificate.validTo));
});
