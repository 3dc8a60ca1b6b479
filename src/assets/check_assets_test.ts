import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { AssetsError } from "../errors.ts";
import { lockAssets } from "./assets_lock.ts";
import { readClusterRecord, writeClusterRecord } from "./cluster_record.ts";
import { hakubeVersion } from "../version.ts";

const record = {
  formatVersion: 2,
  hakubeVersion,
  createdWith: hakubeVersion,
  clusterName: "lab",
  clusterId: "id",
  etcdClusterId: "cafe",
  initialisedAt: "2026-11-23T12:00:00Z",
  initialisedBy: "m0",
};

async function renderAssets(): Promise<Rendering<MemoryFiles>> {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  return rendering;
}

function refused(message: RegExp, hint: RegExp): (error: unknown) => boolean {
  return (error) => {
    assert.ok(error instanceof AssetsError, String(error));
    assert.match(error.message, message);
    assert.match(error.hints.join("\n"), hint);
    return true;
  };
}

Deno.test("checkAssets() returns the rendered assets", async () => {
  const rendering = await renderAssets();
  await writeClusterRecord(rendering, "/assets", record);
  const assets = await rendering.check();
  assert.equal(await assets.script("m0"), rendering.files.text("/assets/scripts/m0.sh"));
  assert.match(await assets.readLine("pki/kubernetes/encryption.key"), /^\S{44}$/);
  assert.deepEqual(assets.clusterRecord, record);
  assert.equal(assets.manifest.clusterName, "lab");
});

Deno.test("checkAssets() rejects an incomplete render", async () => {
  const rendering = await renderAssets();
  await rendering.files.remove("/assets/manifest.json");
  await assert.rejects(
    rendering.check(),
    refused(/no assets found in/, /assets import[^]*assets recover/),
  );
});

Deno.test("checkAssets() rejects the assets of another cluster", async () => {
  const rendering = await renderAssets();
  await assert.rejects(
    rendering.check({ clusterName: "other" }),
    refused(/cluster "lab", not "other"/, /--assets-dir/),
  );
});

Deno.test("checkAssets() rejects assets that are older than the definition", async () => {
  const rendering = await renderAssets();
  await assert.rejects(
    rendering.check({ audit: false }),
    refused(/definition has changed/, /hakube render/),
  );
});

Deno.test("checkAssets() rejects edited scripts unless they are allowed", async () => {
  const rendering = await renderAssets();
  rendering.files.edit("/assets/scripts/m1.sh", "echo edited\n");
  await assert.rejects(rendering.check(), refused(/m1\.sh was edited/, /--allow-edited/));
  const assets = await rendering.check({}, { allowEdited: true });
  assert.equal(await assets.script("m1"), "echo edited\n");
});

Deno.test("checkAssets() rejects secrets that other users can read", async () => {
  const rendering = await renderAssets();
  await rendering.files.setMode("/assets/pki/kubernetes/ca.key", 0o640);
  await assert.rejects(
    rendering.check(),
    refused(
      /other users on this machine can read .*ca\.key/,
      /chmod 600 \/assets\/pki\/kubernetes\/ca\.key/,
    ),
  );
});

Deno.test("checkAssets() rejects missing and changed secrets even with allowEdited", async () => {
  const rendering = await renderAssets();
  const options = { allowEdited: true };
  const key = rendering.files.text("/assets/pki/kubernetes/sa.key");
  rendering.files.edit("/assets/pki/kubernetes/sa.key", "another key\n");
  await assert.rejects(
    rendering.check({}, options),
    refused(/sa\.key has changed since the last render/, /hakube render/),
  );
  await rendering.files.remove("/assets/pki/kubernetes/sa.key");
  await assert.rejects(
    rendering.check({}, options),
    refused(/sa\.key is missing/, /hakube render/),
  );
  rendering.files.files.set("/assets/pki/kubernetes/sa.key", {
    bytes: new TextEncoder().encode(key),
    mode: 0o600,
  });
  await rendering.check({}, options);
});

Deno.test("CheckedAssets.read() rejects files that changed after the check", async () => {
  const rendering = await renderAssets();
  const assets = await rendering.check();
  rendering.files.edit("/assets/scripts/m0.sh", "rm -rf /\n");
  await assert.rejects(assets.script("m0"), refused(/m0\.sh was edited/, /hakube render/));
});

Deno.test("checkAssets() rejects damaged manifests and unsupported formats", async () => {
  const rendering = await renderAssets();
  const manifest = JSON.parse(rendering.files.text("/assets/manifest.json"));
  rendering.files.edit("/assets/manifest.json", JSON.stringify({ ...manifest, formatVersion: 4 }));
  await assert.rejects(
    rendering.check(),
    refused(/has format 4, but this hakube only reads formats up to 3/, /update hakube/),
  );
  await assert.rejects(rendering.render(), AssetsError);
  rendering.files.edit("/assets/manifest.json", "{");
  await assert.rejects(rendering.check(), refused(/is damaged/, /backup/));
});

Deno.test("writeClusterRecord() keeps an existing record", async () => {
  const rendering = await renderAssets();
  const { files } = rendering;
  await writeClusterRecord(rendering, "/assets", record);
  await writeClusterRecord(rendering, "/assets", { ...record, initialisedBy: "m1" });
  assert.deepEqual(await readClusterRecord(files, "/assets"), record);
  await assert.rejects(
    writeClusterRecord(rendering, "/assets", { ...record, etcdClusterId: "beef" }),
    refused(/etcd cluster cafe, not beef/, /another directory/),
  );
  files.edit("/assets/cluster.json", "");
  await assert.rejects(readClusterRecord(files, "/assets"), refused(/is damaged/, /backup/));
});

Deno.test("writeClusterRecord() waits for the lock of the assets", async () => {
  const rendering = await renderAssets();
  const { files, directory, clock } = rendering;
  const lock = await lockAssets(files, directory);
  let slept = 0;
  const sleep = async (seconds: number): Promise<void> => {
    await clock.sleep(seconds);
    if (++slept === 3) await lock[Symbol.asyncDispose]();
  };
  const slowClock = {
    monotonicSeconds: () => clock.monotonicSeconds(),
    sleep,
    now: () => clock.now(),
  };
  await writeClusterRecord({ files, clock: slowClock }, directory, record);
  assert.deepEqual([slept, await readClusterRecord(files, directory)], [3, record]);
  await using _held = await lockAssets(files, directory);
  await assert.rejects(
    writeClusterRecord(rendering, directory, record),
    refused(/another hakube/, /wait/),
  );
});
