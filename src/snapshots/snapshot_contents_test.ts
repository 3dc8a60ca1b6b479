import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { snapshotWith } from "../../tests/support/samples/sealed_snapshot.ts";
import { fc } from "../../tests/support/property/fast_check.ts";
import { countObjects, readSnapshotContents } from "./snapshot_contents.ts";

function read(bytes: Uint8Array) {
  const files = new MemoryFiles();
  files.files.set("/a.db", { bytes, mode: 0o600 });
  return readSnapshotContents(files, "/a.db", []);
}

Deno.test("countObjects() uses the names of kubectl", async () => {
  const names = {
    "/registry/minions/w0": "nodes",
    "/registry/services/specs/default/web": "services",
    "/registry/pods/default/web": "pods",
    "/registry/cert-manager.io/issuers/default/own": "issuers.cert-manager.io",
  };
  for (const [key, resource] of Object.entries(names)) {
    const contents = await read(snapshotWith(key, "k8s"));
    assert.deepEqual(contents && countObjects(contents), [[resource, 1]]);
  }
});

Deno.test("readSnapshotContents() names the provider of a key that hakube cannot have", async () => {
  const contents = await read(snapshotWith("/registry/secrets/a/b", "k8s:enc:aescbc:v1:key1:x"));
  assert.deepEqual([...contents?.secrets.values() ?? []], [
    { keyName: "aescbc:key1", isReadable: false, tokenKeyId: undefined },
  ]);
});

Deno.test("readSnapshotContents() neither throws nor hangs, whatever bytes a node has changed", async () => {
  const places = fc.oneof(fc.nat(80), fc.integer({ min: 1024, max: 1200 }));
  const changes = fc.array(fc.tuple(places, fc.constantFrom(0, 1, 2, 16, 128, 255)));
  await fc.assert(
    fc.property(changes, async (changed) => {
      const bytes = snapshotWith("/registry/secrets/a/b", "k8s\0\x12\x02\x1a\x00");
      for (const [at, byte] of changed) bytes[at] = byte;
      assert.ok(((await read(bytes))?.objects.size ?? 0) <= 2);
    }),
    { numRuns: 2000 },
  );
});
