import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { Readable } from "node:stream";
import { extract } from "tar-stream";
import { parse } from "yaml";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { sha256 } from "../assets/digest.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import { getNodeSpec } from "../spec/spec.ts";
import { hakubeVersion } from "../version.ts";
import {
  type BootInputs,
  bundleSecrets,
  packBundle,
  type RunSettings,
  type SecretSources,
} from "./bundle.ts";

const settings: RunSettings & BootInputs = {
  runId: "20261123t120000-0a1b2c3d-node",
  node: "m0",
  phase: "node",
  etcd: "new",
  quorumSeen: "no",
  loginUser: "ops",
  startedBy: "ann@admin",
};
const script = "#!/bin/bash\necho \u00fc\n";
const secrets = new Map([
  ["etc/kubernetes/pki/ca.key", new TextEncoder().encode("key\n")],
  [`etc/${"long/".repeat(40)}name`, new Uint8Array(70_000).fill(7)],
  ["empty", new Uint8Array()],
]);

interface Entry {
  readonly mode: number | undefined;
  readonly bytes: Uint8Array;
}

async function unpack(bytes: Uint8Array): Promise<Map<string, Entry>> {
  const entries = new Map<string, Entry>();
  const archive = Readable.from([bytes]).pipe(extract());
  for await (const entry of archive) {
    const chunks = await Array.fromAsync(entry as AsyncIterable<Uint8Array>);
    const { name, mode } = entry.header;
    entries.set(name, { mode, bytes: new Uint8Array(chunks.flatMap((chunk) => [...chunk])) });
  }
  return entries;
}

Deno.test("packBundle() packs script, settings and secrets with mode 0600", async () => {
  const entries = await unpack((await packBundle(script, settings, secrets)).bytes);
  assert.deepEqual([...entries.keys()], [
    "script.sh",
    "run.json",
    ...[...secrets.keys()].map((path) => `secrets/${path}`),
  ]);
  for (const [name, { mode }] of entries) assert.equal(mode, 0o600, name);
  const text = (name: string) => new TextDecoder().decode(entries.get(name)?.bytes);
  assert.equal(text("script.sh"), script);
  assert.deepEqual(JSON.parse(text("run.json")), { ...settings, format: "2", hakubeVersion });
  for (const [path, bytes] of secrets) {
    assert.deepEqual(entries.get(`secrets/${path}`)?.bytes, bytes);
  }
});

Deno.test("packBundle() writes one setting per line, because the script reads them with sed", async () => {
  const entries = await unpack((await packBundle(script, settings, secrets)).bytes);
  const lines = new TextDecoder().decode(entries.get("run.json")?.bytes).trim().split("\n");
  const read = lines.slice(1, -1).map((line) => /^ *"(\w+)": "([^"]*)",?$/.exec(line)?.slice(1, 3));
  assert.deepEqual(Object.fromEntries(read.filter((pair) => pair !== undefined)), {
    ...settings,
    format: "2",
    hakubeVersion,
  });
});

Deno.test("packBundle() returns the same bytes for the same content, with their checksums", async () => {
  const first = await packBundle(script, settings, secrets);
  const second = await packBundle(script, settings, secrets);
  assert.deepEqual(second, first);
  assert.equal(first.sha256, sha256(first.bytes));
  assert.equal(first.scriptSha256, sha256(script));
  const existing: typeof settings = { ...settings, etcd: "existing" };
  const other = await packBundle(script, existing, secrets);
  assert.notEqual(other.sha256, first.sha256);
  assert.equal(other.scriptSha256, first.scriptSha256);
});

const spec = clusterSpec(resolvedDefinition());

/** Returns the secrets of a node as text, and the assets that were read for them. */
async function readSecrets(nodeName: string): Promise<{
  readonly secrets: Map<string, string>;
  readonly read: Set<string>;
  readonly rendering: Rendering<MemoryFiles>;
}> {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const assets = await rendering.check();
  const read = new Set<string>();
  const recorded = <Content>(readFile: (path: string) => Promise<Content>) => (path: string) => {
    read.add(path);
    return readFile(path);
  };
  const files = await bundleSecrets(spec, getNodeSpec(spec, nodeName).secrets, {
    assets: { ...assets, read: recorded(assets.read), readLine: recorded(assets.readLine) },
    ports: rendering,
    credentials: new Map(),
  });
  const secrets = new Map<string, string>();
  for (const [path, bytes] of files) secrets.set(path, new TextDecoder().decode(bytes));
  return { secrets, read, rendering };
}

Deno.test("bundleSecrets() gives a worker only certificates for itself", async () => {
  const { secrets, rendering } = await readSecrets("w0");
  assert.deepEqual([...secrets.keys()], ["discovery.conf", "node-certificate.pem"]);
  const { clusters: [{ cluster }], users: [{ user }] } = parse(secrets.get("discovery.conf") ?? "");
  assert.equal(cluster.server, "https://10.88.0.9:6443");
  const ca = rendering.files.text("/assets/pki/kubernetes/ca.crt");
  assert.equal(atob(cluster["certificate-authority-data"]), ca);
  const certificate = new X509Certificate(atob(user["client-certificate-data"]));
  assert.equal(certificate.subject, "O=system:nodes\nCN=system:node:w0");
  assert.ok(certificate.verify(new X509Certificate(ca).publicKey));
  assert.equal(
    Date.parse(certificate.validTo) - rendering.clock.now().getTime(),
    2 * 3_600_000,
  );
  const own = new X509Certificate(secrets.get("node-certificate.pem") ?? "");
  assert.equal(own.subjectAltName, "DNS:w0, IP Address:10.88.0.20");
});

Deno.test("bundleSecrets() gives a master every secret in its plan unchanged", async () => {
  const { secrets, rendering } = await readSecrets("m1");
  const wanted = getNodeSpec(spec, "m1").secrets;
  assert.deepEqual([...secrets.keys()].sort(), wanted.map(({ bundlePath }) => bundlePath).sort());
  for (const { bundlePath, source } of wanted) {
    if (source.kind !== "asset") continue;
    assert.equal(secrets.get(bundlePath), rendering.files.text(`/assets/${source.path}`));
  }
});

Deno.test("bundleSecrets() generates the document that contains the encryption key", async () => {
  const { secrets, rendering } = await readSecrets("m0");
  const encryption = [...secrets.values()].find((text) => text.includes("EncryptionConfiguration"));
  const key = rendering.files.text("/assets/pki/kubernetes/encryption.key").trim();
  assert.ok(encryption?.includes(`secret: ${key}`), encryption);
});

Deno.test("bundleSecrets() never sends keys that must stay on the admin machine", async () => {
  for (const { node } of spec.nodes) {
    const { secrets, read, rendering } = await readSecrets(node.nodeName);
    for (const path of ["pki/etcd/ca-key.pem", "pki/kubernetes/front-proxy-ca.key"]) {
      assert.ok(!read.has(path), `${node.nodeName} reads ${path}`);
    }
    // hakube signs a worker's certificate with this key, but the worker does not get it.
    const caKey = rendering.files.text("/assets/pki/kubernetes/ca.key");
    const sent = [...secrets.values()].some((text) => text.includes(caKey));
    assert.equal(sent, node.role === "master", node.nodeName);
    const others = spec.nodes.filter((other) => other.node !== node);
    for (const path of read) {
      for (const other of others) assert.ok(!path.includes(`-${other.node.nodeName}-`), path);
    }
  }
});

/** Assets in which every file has the same content. */
function sameContent(text: string): SecretSources["assets"] {
  return {
    clusterRecord: undefined,
    directory: "/assets",
    read: () => Promise.resolve(new TextEncoder().encode(text)),
    readLine: () => Promise.resolve(text),
  };
}

Deno.test("bundleSecrets() throws the error of a failed read", async () => {
  const failing = () => Promise.reject(new Error("gone"));
  const assets = {
    clusterRecord: undefined,
    directory: "/assets",
    read: failing,
    readLine: failing,
  };
  const ports = new Rendering(new MemoryFiles());
  const { secrets } = getNodeSpec(spec, "m0");
  await assert.rejects(
    bundleSecrets(spec, secrets, { assets, ports, credentials: new Map() }),
    /gone/,
  );
});

Deno.test("bundleSecrets() includes the cloud configuration unchanged", async () => {
  const { hooks } = spec.definition;
  const cloud = clusterSpec({
    ...spec.definition,
    hooks: { ...hooks, cloudProviderConfig: "./cloud.conf" },
  });
  const cloudConfig = new TextEncoder().encode("[Global]\npassword=\u00e9\n");
  const secrets = getNodeSpec(cloud, "m0").secrets
    .filter(({ source }) => source.kind === "cloud-config");
  const ports = new Rendering(new MemoryFiles());
  const sources = { assets: sameContent("x"), ports, credentials: new Map() };
  const files = await bundleSecrets(cloud, secrets, { ...sources, cloudConfig });
  assert.deepEqual(files.get("etc/kubernetes/cloud-config"), cloudConfig);
  await assert.rejects(bundleSecrets(cloud, secrets, sources), /was not read/);
});
