import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { unsignedKey } from "../../../tests/support/fakes/pack_sources.ts";
import { SimulatedCluster } from "../../../tests/support/fakes/simulated_cluster.ts";

Deno.test("SigningKeyReader adds a note to status, which stays healthy without the mirror's login", async () => {
  const { key, fingerprint: keyFingerprint } = unsignedKey(350);
  const kubernetesPackages = { url: "https://mirror.example", keyFingerprint };
  const cluster = await SimulatedCluster.install(undefined, { mirrors: { kubernetesPackages } });
  cluster.answers = { keys: { kubernetesPackages: Buffer.from(key).toString("base64") } };
  await cluster.define({
    mirrors: { kubernetesPackages: { ...kubernetesPackages, credentialsFile: "~/absent.login" } },
  });
  const { code, stdout, stderr } = await cluster.hakube("status");
  assert.equal(code, 0, stdout + stderr);
  assert.match(stdout, /Kubernetes packages expires on 2026-12-17/);
  await cluster.define({ acceptExpiredKeys: [keyFingerprint] });
  assert.doesNotMatch((await cluster.hakube("status")).stdout, /signing key/);
});
