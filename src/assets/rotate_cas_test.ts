import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import { splitCertificates } from "./pki/certificate_details.ts";
import { repairRotations } from "./repair_rotations.ts";
import { CAAssets } from "./rotate_cas.ts";

const spec = clusterSpec(resolvedDefinition());
const states = ["accepted", "used", "only"] as const;

async function rendered() {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const read = async (path: string) =>
    new TextDecoder().decode(await rendering.files.read(`/assets/${path}`));
  const options = { spec, directory: "/assets", ports: rendering };
  /** The certificates of each CA, and one that the CA has issued. */
  const certificates = async () =>
    await Promise.all(spec.cas.map(async ({ name, certificatePath }) => {
      const leaf = spec.certificates.find(({ ca }) => ca === name)?.certificatePath;
      return {
        ca: splitCertificates(await read(certificatePath)).map((pem) => new X509Certificate(pem)),
        leaf: leaf === undefined ? undefined : new X509Certificate(await read(leaf)),
      };
    }));
  return { rendering, options, certificates, cas: () => new CAAssets(options) };
}

/** Whether a certificate is from one of these CAs. */
const isFrom = (one: X509Certificate | undefined, cas: readonly (X509Certificate | undefined)[]) =>
  one === undefined || cas.some((ca) => ca !== undefined && one.verify(ca.publicKey));

Deno.test("CAs are replaced in states that every command understands", async () => {
  const { rendering, certificates, cas } = await rendered();
  const before = await certificates();
  assert.equal(await cas().state(), undefined);
  for (const state of states) {
    // A new object each time: everything that a later run needs is in the assets.
    assert.equal(await cas().advance(), state);
    assert.equal(await cas().state(), state);
    for (const [index, { ca, leaf }] of (await certificates()).entries()) {
      const old = before[index]?.ca[0];
      const accepted = ca.map(({ fingerprint256 }) => fingerprint256);
      assert.equal(accepted.includes(old?.fingerprint256 ?? ""), state !== "only");
      assert.equal(ca[0]?.fingerprint256 === old?.fingerprint256, state === "accepted");
      assert.ok(isFrom(leaf, ca.slice(0, 1)), `${spec.cas[index]?.name} ${state}`);
    }
    await rendering.check();
    assert.equal((await rendering.render()).written.length, 0);
  }
  await cas().finish();
  assert.equal(await cas().state(), undefined);
});

Deno.test("the old Kubernetes CA confirms the new one", async () => {
  const { certificates, cas } = await rendered();
  await cas().advance();
  const [old, own, confirmed] = (await certificates())[1]?.ca ?? [];
  assert.ok(old && own && confirmed);
  assert.ok(own.verify(own.publicKey));
  assert.ok(confirmed.verify(old.publicKey));
  assert.deepEqual(
    confirmed.publicKey.export({ format: "jwk" }),
    own.publicKey.export({ format: "jwk" }),
  );
});

/** Small, because the test replaces its CAs once for each file. */
const small = {
  masters: resolvedDefinition().masters.slice(0, 1),
  workers: resolvedDefinition().workers.slice(0, 1),
};

/** @returns whether the replacement was killed when it had changed `n` files on its way to this state */
async function killAfter(n: number, state: typeof states[number]): Promise<boolean> {
  const rendering = new Rendering(new MemoryFiles());
  const smallSpec = clusterSpec(resolvedDefinition(small));
  const cas = () => new CAAssets({ spec: smallSpec, directory: "/assets", ports: rendering });
  await rendering.render(small);
  while (states[states.indexOf(state) - 1] !== await cas().state()) await cas().advance();
  const wasKilled = await rendering.files.killAfter(n, () => cas().advance());
  // Every command does this first.
  await repairRotations(smallSpec, "/assets", rendering);
  await rendering.check(small);
  while (await cas().state() !== "only") await cas().advance();
  await cas().finish();
  assert.deepEqual((await rendering.render(small)).written, [], `${state} after ${n} changes`);
  return wasKilled;
}

Deno.test("a replacement of CAs that was killed at any file continues", async () => {
  for (const state of states) {
    let n = 0;
    while (await killAfter(n, state)) n++;
    assert.ok(n >= 4, `${state}: ${n} changes`);
  }
});
