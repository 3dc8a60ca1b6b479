import assert from "node:assert/strict";
import { machineProfile } from "../../tests/support/samples/machine_profile.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { flannel } from "../spec/network/flannel.ts";
import { listSources } from "./measurements.ts";

const { masters: [master], workers: [worker] } = resolvedDefinition();
assert.ok(master && worker);

function urls(node: NodeDefinition): string[] {
  const profile = machineProfile(node);
  return listSources(resolvedDefinition(), node, profile).map(({ url }) => url);
}

Deno.test("listSources() returns the downloads of the boot script", () => {
  assert.deepEqual(urls(master), [
    "https://pkgs.k8s.io/core:/stable:/v1.37/deb/Release.key",
    "https://download.docker.com/linux/debian/gpg",
    "https://github.com/etcd-io/etcd/releases/download/v3.6.14/etcd-v3.6.14-linux-amd64.tar.gz",
    flannel.releases[0].url,
  ]);
  assert.equal(urls(worker).length, 2);
});

Deno.test("listSources() puts no unexpected text from a machine into a URL", () => {
  const profile = machineProfile(master, { osId: "../../x", architecture: "amd64 http://x" });
  const all = listSources(resolvedDefinition(), master, profile).map(({ url }) => url);
  assert.ok(!all.join().includes("x/gpg") && !all.join().includes(" "), all.join());
});
