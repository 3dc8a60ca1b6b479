import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { markInstalled } from "../../tests/support/in_process/installed_assets.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { generateKeyPair, privateKeyToPem } from "./pki/key_pair.ts";
import { certificateToPem, certifyCA, type SigningCA } from "./pki/x509_certificates.ts";

type Site = Rendering<MemoryFiles>;

interface TestCA extends SigningCA {
  readonly pem: string;
  readonly keyPem: string;
}

async function newCA(site: Site, commonName: string, issuer?: TestCA): Promise<TestCA> {
  const keys = await generateKeyPair();
  const certificate = await certifyCA({ commonName, validityHours: 87_600 }, keys, issuer, site);
  return {
    certificate,
    signingKey: keys.privateKey,
    pem: certificateToPem(certificate.toString("pem")),
    keyPem: await privateKeyToPem(keys.privateKey),
  };
}

const places = [
  ["pki/kubernetes/ca.crt", "pki/kubernetes/ca.key"],
  ["pki/etcd/ca.pem", "pki/etcd/ca-key.pem"],
  ["pki/kubernetes/front-proxy-ca.crt", "pki/kubernetes/front-proxy-ca.key"],
] as const;

async function bring(
  { files }: Site,
  [certificate, key]: typeof places[number],
  { pem, keyPem }: Pick<TestCA, "pem" | "keyPem">,
): Promise<void> {
  await files.makeDirectory(`/assets/${key}`.replace(/\/[^/]+$/, ""), 0o700);
  await files.writeAtomically(`/assets/${certificate}`, new TextEncoder().encode(pem), 0o644);
  await files.writeAtomically(`/assets/${key}`, new TextEncoder().encode(keyPem), 0o600);
}

Deno.test("renderAssets() refuses a company's root in the file of each CA, and writes nothing", async () => {
  for (const place of places) {
    const site = new Rendering(new MemoryFiles());
    const root = await newCA(site, "company");
    const own = await newCA(site, "own", root);
    for (const pem of [own.pem + root.pem, root.pem + own.pem]) {
      await bring(site, place, { ...own, pem });
      const before = site.files.snapshot();
      await assert.rejects(site.render(), /has 2 certificates, so anyone/);
      assert.deepEqual(site.files.snapshot(), before);
    }
    await bring(site, place, own);
    await site.render();
  }
});

Deno.test("renderAssets() refuses one CA for two parts, but accepts two with the same root", async () => {
  const site = new Rendering(new MemoryFiles());
  const root = await newCA(site, "company");
  const own = await newCA(site, "own", root);
  await bring(site, places[0], own);
  for (const other of [own, root, await newCA(site, "below", own)]) {
    await bring(site, places[1], other);
    await assert.rejects(site.render(), /are the same CA, or one has signed the other/);
  }
  await bring(site, places[1], await newCA(site, "sister", root));
  await site.render();
});

Deno.test("renderAssets() keeps the chain of a running cluster, but adds no CA to it", async () => {
  const site = new Rendering(new MemoryFiles());
  const root = await newCA(site, "company");
  const own = await newCA(site, "own", root);
  await bring(site, places[0], { ...own, pem: own.pem + root.pem });
  await site.render({}, { hasRunningCAs: true });
  await markInstalled(site, "/assets");
  assert.match((await site.render()).warnings.join(), /has 2 certificates/);

  const { pem } = await newCA(site, "stranger");
  await bring(site, places[0], { ...own, pem: own.pem + root.pem + pem });
  await assert.rejects(site.render(), /has 3 certificates/);
  await bring(site, places[0], own);
  assert.doesNotMatch((await site.render()).warnings.join(), /certificates/);
});
