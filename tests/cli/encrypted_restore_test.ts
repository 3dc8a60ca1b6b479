import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Encrypter, generateIdentity, identityToRecipient } from "age-encryption";
import { decryptSnapshot } from "../../src/snapshots/fetch_snapshot.ts";
import { MemoryFiles } from "../support/fakes/memory_files.ts";
import { sealedSnapshot } from "../support/samples/sealed_snapshot.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

const identity = await generateIdentity();
const recipient = await identityToRecipient(identity);
const snapshot = sealedSnapshot(512);

function encrypt(bytes: Uint8Array): Promise<Uint8Array> {
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  return encrypter.encrypt(bytes);
}

Deno.test("a dry, declined or failed restore leaves no decrypted snapshot", async () => {
  const s3 = { url: "https://s3.example.com/backups", credentialsFile: "./s3.login" };
  const cluster = await SimulatedCluster.install();
  const { files } = cluster;
  const write = (name: string, content: Uint8Array | string): Promise<void> =>
    files.writeAtomically(`/site/${name}`, Buffer.from(content as Uint8Array), 0o600);
  await write("s3.login", "access:secret\n");
  await cluster.edit({ snapshots: { recipient, s3 } });
  await write("age.key", `${identity}\n`);
  await write("lab.db", "another file");
  await write("lab.db.age", await encrypt(snapshot));
  await write("damaged.db.age", await encrypt(snapshot.subarray(0, 512)));
  cluster.bucket.set("lab-20261101T000000Z-m0.db.age", await encrypt(snapshot));
  const runs = [
    [0, "s3:latest", "--dry-run"],
    [0, "/site/lab.db.age", "--dry-run"],
    [2, "s3:latest", "--confirm=another"],
    [2, "/site/lab.db.age"],
    [4, "/site/damaged.db.age", "--confirm=lab"],
  ] as const;
  for (const [expected, ...words] of runs) {
    const { code, stderr } = await cluster.hakube(
      "etcd",
      "restore",
      ...words,
      "--identity-file=/site/age.key",
    );
    assert.equal(code, expected, stderr);
    assert.deepEqual([...files.files.keys()].filter((path) => path.endsWith(".db")), [
      "/site/lab.db",
    ]);
    assert.equal(files.text("/site/lab.db"), "another file");
  }
});

Deno.test("decryptSnapshot() can decrypt a snapshot again for each master, without its copy", async () => {
  const files = new MemoryFiles();
  await files.writeAtomically("/lab.db.age", await encrypt(snapshot), 0o600);
  const readKey = () => Promise.resolve({ kind: "identities", identities: [identity] } as const);
  const { path, pieces } = await decryptSnapshot("/lab.db.age", { readKey, directory: "/" }, files);
  await files.remove(path);
  for (const all of await Promise.all([Array.fromAsync(pieces()), Array.fromAsync(pieces())])) {
    assert.deepEqual(Buffer.concat(all), Buffer.from(snapshot));
  }
});
