import assert from "node:assert/strict";
import type { CheckedAssets } from "../assets/check_assets.ts";
import { sha256 } from "../assets/digest.ts";
import type { ClusterSpec, SecretSource, SecretSpec } from "../spec/spec.ts";
import { secretVersions } from "./secret_versions.ts";

const spec = {
  cas: [],
  definition: { mirrors: { images: { "quay.io": { credentialsFile: "login" } } } },
} as unknown as ClusterSpec;

const credentialsFile = "login";

/** The secrets that come from the user's own files. */
const sources: readonly SecretSource[] = [
  { kind: "apt-login", credentialsFile, url: "https://mirror" },
  { kind: "dnf-login", credentialsFile, url: "https://mirror.example" },
  { kind: "registry-login", credentialsFile, url: "https://quay.io", registry: "quay.io" },
  { kind: "pack-login", format: "containerd", urls: [], registry: "quay.io" },
  { kind: "s3-configuration", credentialsFile },
  { kind: "cloud-config" },
  { kind: "addon-file", addon: "shop" },
];

function versionsWith(password: string, clusterId = "one") {
  const bytes = new TextEncoder().encode(password);
  const secrets = sources.map((source): SecretSpec => ({
    source,
    bundlePath: "file",
    installAs: undefined,
  }));
  const read = () => Promise.resolve(new Uint8Array(1));
  return secretVersions(spec, { secrets }, {
    assets: { read, manifest: { clusterId } } as unknown as CheckedAssets,
    credentials: new Map([[credentialsFile, { user: "ann", password }]]),
    cloudConfig: bytes,
    addonFiles: new Map([["shop", bytes]]),
  });
}

Deno.test("secretVersions() notices a change in each of the user's files", async () => {
  const [before, after] = [await versionsWith("old"), await versionsWith("new")];
  assert.equal(new Set(before.map(({ place }) => place)).size, sources.length);
  for (const [index, { place, digest }] of before.entries()) {
    assert.equal(after[index]?.place, place);
    assert.notEqual(after[index]?.digest, digest, sources[index]?.kind);
    assert.ok(!sha256("old").startsWith(digest));
  }
});

Deno.test("secretVersions() of two clusters have nothing in common", async () => {
  const places = (await versionsWith("same", "two")).map(({ place }) => place);
  assert.ok((await versionsWith("same")).every(({ place }) => !places.includes(place)));
});
