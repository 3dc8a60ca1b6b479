import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { refusal } from "../../tests/support/in_process/refusal.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import { renewLeaves } from "./renew_leaves.ts";

const spec = clusterSpec(resolvedDefinition());
const written = (report: readonly { path: string }[]) => report.map(({ path }) => path).sort();

Deno.test("renewLeaves() renews the selected certificates and completes the assets", async () => {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const nothing = await renewLeaves(spec, "/assets", rendering, () => false);
  assert.deepEqual(written(nothing), []);
  const isPeer = ({ certificatePath }: { certificatePath: string }) =>
    certificatePath === "pki/etcd/etcd-m1-peer.pem";
  const report = await renewLeaves(spec, "/assets", rendering, isPeer);
  assert.deepEqual(written(report), [
    "pki/etcd/etcd-m1-peer-key.pem",
    "pki/etcd/etcd-m1-peer.pem",
  ]);
  await rendering.check();
  assert.equal((await rendering.render()).written.length, 0);
});

Deno.test("renewLeaves() renews only certificates that expire soon", async () => {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const before = rendering.files.snapshot();
  rendering.clock.advance({ days: 300 });
  const report = await renewLeaves(spec, "/assets", rendering, () => false);
  assert.equal(report.length, 2 * spec.certificates.length);
  assert.ok(report.every(({ reason }) => reason === "renewed: 65 days left"));
  const after = rendering.files.snapshot();
  for (const path of ["pki/etcd/ca.pem", "scripts/m0.sh", "pki/kubernetes/sa.key"]) {
    assert.deepEqual(after[`/assets/${path}`], before[`/assets/${path}`], path);
  }
});

Deno.test("renewLeaves() fails if there are no assets", async () => {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.files.makeDirectory("/assets", 0o700);
  await assert.rejects(
    renewLeaves(spec, "/assets", rendering, () => true),
    refusal(/no assets found in/),
  );
});
