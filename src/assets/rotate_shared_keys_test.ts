import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import { CAAssets } from "./rotate_cas.ts";
import { EncryptionKeyAssets, ServiceAccountKeyAssets } from "./rotate_shared_keys.ts";

const spec = clusterSpec(resolvedDefinition());
const encryptionKey = "/assets/pki/kubernetes/encryption.key";
const publicKey = "/assets/pki/kubernetes/sa.pub";
const signingKey = "/assets/pki/kubernetes/sa.key";

async function rendered() {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const read = async (path: string) => new TextDecoder().decode(await rendering.files.read(path));
  return { rendering, read, options: { spec, directory: "/assets", ports: rendering } };
}

Deno.test("the encryption key: masters know the new key before it is used, and the old one until the end", async () => {
  const { rendering, read, options } = await rendered();
  const old = (await read(encryptionKey)).trim();
  const names = async () => (await read(encryptionKey)).match(/key\d/g);
  const expected = [["accepted", "key1", "key2"], ["used", "key2", "key1"], ["only", "key2"]];
  for (const [state, ...keys] of expected) {
    // A new object each time: everything that a later run needs is in the assets.
    assert.equal(await new EncryptionKeyAssets(options).advance(), state);
    assert.equal(await new EncryptionKeyAssets(options).state(), state);
    assert.deepEqual(await names(), keys);
    await rendering.check();
    assert.equal((await rendering.render()).written.length, 0);
  }
  assert.equal(await read(`${encryptionKey}.old`), `key1 ${old}\n`);
  const key = new EncryptionKeyAssets(options);
  await key.finish();
  assert.equal(await key.state(), undefined);
  await key.advance();
  assert.deepEqual(await names(), ["key2", "key3"]);
});

Deno.test("renderAssets() forgets an unfinished rotation when it replaces all secrets", async () => {
  const { rendering, options } = await rendered();
  for (const Key of [EncryptionKeyAssets, ServiceAccountKeyAssets, CAAssets]) {
    await new Key(options).advance();
  }
  rendering.files.edit("/assets/pki/kubernetes/ca.crt", "damaged");
  await rendering.render({}, { overwriteSecrets: true });
  const paths = Object.keys(rendering.files.snapshot()).filter((path) => path.endsWith(".new"));
  assert.deepEqual(paths.filter((path) => !path.startsWith("/assets/replaced-")), []);
});

Deno.test("the service account key: both keys are accepted while the new one signs", async () => {
  const { rendering, read, options } = await rendered();
  const [oldPublic, oldKey] = [await read(publicKey), await read(signingKey)];
  const key = new ServiceAccountKeyAssets(options);
  assert.equal(await key.state(), undefined);
  assert.equal(await key.advance(), "accepted");
  assert.ok((await read(publicKey)).startsWith(oldPublic));
  assert.equal(await read(signingKey), oldKey);
  await rendering.check();

  assert.equal(await key.advance(), "used");
  assert.ok((await read(publicKey)).endsWith(oldPublic));
  assert.notEqual(await read(signingKey), oldKey);
  assert.deepEqual(await key.replacedAt(), rendering.clock.now());
  assert.equal((await rendering.render()).written.length, 0);

  assert.equal(await key.advance(), "only");
  assert.equal(await key.state(), "only");
  assert.ok(!(await read(publicKey)).includes(oldPublic));
  await key.finish();
  assert.equal(await key.state(), undefined);
  await rendering.check();
  assert.equal((await rendering.render()).written.length, 0);
});
