import { deepEqual, equal, ok } from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import { type ExpiringCertificate, expiringCertificates } from "./expiring_certificates.ts";

/** Renders assets and finds the certificates that expire soon after so many days. */
async function expiringAfter(days: number): Promise<ExpiringCertificate[]> {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const now = new Date(rendering.clock.now().getTime() + days * 24 * 3_600_000);
  return await expiringCertificates(
    clusterSpec(resolvedDefinition()),
    await rendering.check(),
    now,
  );
}

Deno.test("expiringCertificates() returns nothing for new assets", async () => {
  deepEqual(await expiringAfter(0), []);
});

Deno.test("expiringCertificates() returns leaf certificates with fewer than 90 days left", async () => {
  deepEqual(await expiringAfter(274), []);
  const expiring = await expiringAfter(276);
  equal(expiring.length, clusterSpec(resolvedDefinition()).certificates.length);
  ok(expiring.every(({ path, daysLeft }) => path.startsWith("/assets/pki/") && daysLeft === 89));
});

Deno.test("expiringCertificates() includes CAs and expired certificates", async () => {
  const expiring = await expiringAfter(3600);
  ok(expiring.some(({ path, daysLeft }) => path.endsWith("kubernetes/ca.crt") && daysLeft > 0));
  ok(expiring.some(({ daysLeft }) => daysLeft < 0));
});
