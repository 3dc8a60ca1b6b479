import assert from "node:assert/strict";
import { helm3 } from "../../catalog/helm.ts";
import type { ClusterDefinition, Mirror, Mirrors } from "../../definition/cluster_definition.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { earlierNetworkFiles, helmDownload, networkFile } from "./network_downloads.ts";
import { networkProviders } from "./network_providers.ts";

const { hooks, mirrors } = resolvedDefinition();

function withNetwork(reference: string, changed: Partial<Mirrors> = {}): ClusterDefinition {
  return resolvedDefinition({
    hooks: { ...hooks, networkProvider: { reference, source: "bundled", text: "" } },
    mirrors: { ...mirrors, ...changed },
  });
}

function mirror(url: string, sha256: Mirror["sha256"] = {}): Mirror {
  return { url, keyFingerprint: undefined, sha256, ca: undefined, credentialsFile: undefined };
}

Deno.test("networkFile() returns the released checksum, also for a mirror", () => {
  for (const { name, releases: [{ url, sha256 }] } of networkProviders) {
    assert.deepEqual(networkFile(withNetwork(name)), { url, sha256 });
    assert.deepEqual(
      networkFile(withNetwork(name, { manifests: { [name]: mirror("http://x/y") } })),
      { url: "http://x/y", sha256 },
    );
  }
});

Deno.test("networkFile() uses the definition's checksum", () => {
  const any = "c".repeat(64);
  const manifests = { calico: mirror("http://x/calico.yaml", { any }) };
  assert.equal(networkFile(withNetwork("calico", { manifests }))?.sha256, any);
});

Deno.test("earlierNetworkFiles() allows another release only at a mirror without a checksum", () => {
  const count = (manifests: Mirrors["manifests"]): number =>
    earlierNetworkFiles(withNetwork("flannel", { manifests })).length;
  assert.equal(count({ flannel: mirror("http://x/y") }), 1);
  assert.equal(count({ flannel: mirror("http://x/y", { any: "c".repeat(64) }) }), 0);
  assert.equal(count({}), 0);
});

Deno.test("networkFile() and helmDownload() return undefined without a bundled file", () => {
  assert.equal(networkFile(withNetwork("none")), undefined);
  assert.equal(helmDownload(withNetwork("none")), undefined);
  assert.equal(helmDownload(withNetwork("flannel")), undefined);
});

Deno.test("helmDownload() uses the mirror's checksum, otherwise the released one", () => {
  const released = helmDownload(withNetwork("cilium"));
  assert.equal(released?.url, "https://get.helm.sh");
  for (const sum of [released?.sha256.amd64, released?.sha256.arm64]) {
    assert.match(sum ?? "", /^[0-9a-f]{64}$/);
  }
  const arm64 = "d".repeat(64);
  const own = helmDownload(withNetwork("cilium", { helmReleases: mirror("http://x", { arm64 }) }));
  assert.equal(own?.url, "http://x");
  // A mirror may lack Helm 4.
  assert.deepEqual(own?.sha256, { amd64: helm3.sha256.amd64, arm64 });
});
