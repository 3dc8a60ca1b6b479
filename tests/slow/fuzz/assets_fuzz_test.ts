import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { extract } from "tar-stream";
import { readClusterRecord } from "../../../src/assets/cluster_record.ts";
import { sha256 } from "../../../src/assets/digest.ts";
import { type Manifest, manifestText, readManifest } from "../../../src/assets/manifest.ts";
import { type Credentials, curlLogin } from "../../../src/spec/site/mirror_access.ts";
import { parseLoginFile } from "../../../src/workspace/secrets/login_file.ts";
import { readPasswordFile } from "../../../src/workspace/secrets/secret_file.ts";
import { readCloudConfig } from "../../../src/workspace/secrets/user_secrets.ts";
import { packBundle, type RunSettings } from "../../../src/runs/bundle.ts";
import { hakubeVersion } from "../../../src/version.ts";
import { MemoryFiles } from "../../support/fakes/memory_files.ts";
import { fc } from "../../support/property/fast_check.ts";
import { fuzz } from "../../support/property/fuzz.ts";
import { anyText, mutated } from "./mutations.ts";
import { assertPrintableError, readSafely } from "./reading.ts";

const parseCredentials = (text: string, name: string) =>
  parseLoginFile(text, `credentialsFile "${name}"`, { urls: [], isPlain: true }) as Credentials;

const manifest: Manifest = {
  formatVersion: 1,
  hakubeVersion: "0.1.0",
  clusterName: "site",
  clusterId: "b".repeat(32),
  definitionSha256: "a".repeat(64),
  files: { "pki/kubernetes/sa.key": "c".repeat(64), "scripts/m0.sh": "d".repeat(64) },
  certificates: { "pki/etcd/etcd-m0-server.pem": "e".repeat(64) },
  nodes: { m0: "10.0.0.10" },
};
const record = JSON.stringify({
  clusterName: "site",
  clusterId: "b".repeat(32),
  etcdClusterId: "1234",
  initialisedAt: "2026-11-24T01:02:03Z",
  initialisedBy: "ann@here",
});

Deno.test("damaged versions of manifest.json and cluster.json are read or rejected with an error", async () => {
  const texts = fc.tuple(
    fc.oneof(mutated([manifestText(manifest)]), anyText),
    fc.oneof(mutated([record]), anyText),
  );
  await fuzz(fc.property(texts, async ([manifest, cluster]) => {
    const files = new MemoryFiles();
    files.edit("/assets/manifest.json", manifest);
    files.edit("/assets/cluster.json", cluster);
    const read = await readSafely(() => readManifest(files, "/assets"));
    if (read !== undefined) assert.equal(Object.getPrototypeOf(read.files), Object.prototype);
    await readSafely(() => readClusterRecord(files, "/assets"));
  }));
});

Deno.test("readManifest() returns what manifestText() wrote", async () => {
  const digests = fc.dictionary(fc.string({ unit: "binary" }), fc.string({ unit: "binary" }), {
    noNullPrototype: true,
  }).filter((digests) => !Object.hasOwn(digests, "__proto__"));
  await fuzz(fc.property(digests, digests, async (fileDigests, certificates) => {
    const files = new MemoryFiles();
    const written = { ...manifest, files: fileDigests, certificates };
    files.edit("/assets/manifest.json", manifestText(written));
    const read = await readManifest(files, "/assets");
    // A single surrogate has no UTF-8 encoding, so it is replaced.
    assert.deepEqual(read, JSON.parse(Buffer.from(JSON.stringify(written)).toString()));
  }));
});

const password = "correct-horse-battery";

Deno.test("errors do not show the content of an invalid password file, login or cloud configuration", async () => {
  const text = mutated([password, `user:${password}\n`, `${password}:${password}`]);
  const mode = fc.constantFrom(0o600, 0o600, 0o640, 0o400);
  await fuzz(fc.property(text, mode, async (text, mode) => {
    const files = new MemoryFiles();
    files.files.set("/site/secret", { bytes: new TextEncoder().encode(text), mode });
    const readers = [
      () => readPasswordFile(files, "/site/secret", "--ssh-password-file"),
      () => Promise.resolve(parseCredentials(text, "./secret")),
      () => readCloudConfig("/site/secret", { ports: { files } }),
    ];
    for (const read of readers) {
      try {
        await read();
      } catch (error) {
        assertPrintableError(error);
        const shown = JSON.stringify([error.message, error.hints, error.cause ?? ""]);
        assert.ok(!shown.includes(password), shown);
      }
    }
  }));
});

Deno.test("curlLogin() quotes a mirror's login correctly", async () => {
  const word = fc.stringMatching(/^[\x21-\x39\x3b-\x7e]{1,20}$/);
  await fuzz(fc.property(word, word, async (user, password) => {
    const login = await readSafely(() => parseCredentials(`${user}:${password}`, "file"));
    assert.deepEqual(login, { user, password });
    const quoted = /^user = "(.*)"\n$/.exec(curlLogin({ user, password }))?.[1];
    assert.equal(quoted?.replaceAll(/\\(.)/g, "$1"), `${user}:${password}`);
  }));
});

Deno.test("packBundle() stores all files unchanged, readable only by their owner", async () => {
  const path = fc.stringMatching(/^[a-z]{1,9}(\/[a-z.-]{1,60}){0,3}$/);
  const secrets = fc.dictionary(path, fc.uint8Array({ maxLength: 2000 }), { maxKeys: 8 });
  const script = fc.string({ unit: "binary" }).map((text) => text.toWellFormed());
  await fuzz(fc.property(script, secrets, async (script, secrets) => {
    const decision = { runId: "1", node: "m0" } as RunSettings;
    const bundle = await packBundle(script, decision, new Map(Object.entries(secrets)));
    const entries = await unpack(bundle.bytes);
    const expected = Object.entries(secrets).map(([path, bytes]) =>
      [`secrets/${path}`, hex(bytes)] as const
    );
    assert.equal(entries.get("script.sh"), hex(new TextEncoder().encode(script)));
    assert.deepEqual(JSON.parse(Buffer.from(entries.get("run.json") ?? "", "hex").toString()), {
      ...decision,
      format: "2",
      hakubeVersion,
    });
    assert.deepEqual([...entries].slice(2), expected);
    assert.equal(bundle.scriptSha256, sha256(script));
  }));
});

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

async function unpack(bytes: Uint8Array): Promise<Map<string, string>> {
  const entries = new Map<string, string>();
  const archive = extract();
  archive.end(Buffer.from(bytes));
  for await (const entry of archive) {
    assert.equal(entry.header.mode, 0o600);
    const chunks: Uint8Array[] = [];
    for await (const chunk of entry) chunks.push(chunk as Uint8Array);
    entries.set(entry.header.name, hex(Buffer.concat(chunks)));
  }
  return entries;
}
