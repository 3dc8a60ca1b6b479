// needs: kubeadm
import assert from "node:assert/strict";
import { join } from "node:path";
import type { ClusterDefinition, JsonObject } from "../../../src/definition/cluster_definition.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { findRelease } from "../../../src/spec/release_catalog.ts";
import { kubernetesImages } from "../../../src/spec/sources/kubernetes_images.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { runLabProgram } from "../../support/lab_program.ts";

/** A definition for the release of the lab's kubeadm, because kubeadm does not know the images of other releases. */
async function labDefinition(clusterConfiguration: JsonObject): Promise<ClusterDefinition> {
  const { stdout } = await runLabProgram("kubeadm", ["version", "--output=short"]);
  const kubernetesVersion = stdout.trim().replace(/^v/, "");
  const release = findRelease(kubernetesVersion);
  assert.ok(release, `kubeadm ${kubernetesVersion} is not in the release catalog`);
  const { kubeadm } = resolvedDefinition();
  return resolvedDefinition({
    kubernetesVersion,
    etcdVersion: release.etcd,
    kubeadm: { ...kubeadm, clusterConfiguration },
  });
}

async function assertSameImages(clusterConfiguration: JsonObject): Promise<void> {
  const spec = clusterSpec(await labDefinition(clusterConfiguration));
  const document = spec.nodes[0]?.files.find(({ path }) => path.endsWith("kubeadm-init.yaml"));
  assert.ok(document);
  const directory = await Deno.makeTempDir();
  try {
    const file = join(directory, "init.yaml");
    await Deno.writeTextFile(file, document.content);
    const { code, stdout, stderr } = await runLabProgram("kubeadm", [
      ...["config", "images", "list", "--config", file],
    ]);
    assert.equal(code, 0, stderr);
    const { pause, others } = kubernetesImages(spec, "master");
    const planned = new Set([pause, ...others]);
    const listed = stdout.trim().split("\n");
    for (const image of listed) assert.ok(planned.has(image), `kubeadm also pulls ${image}`);
    // kubeadm may not list containerd's own pause image.
    assert.deepEqual(
      [...planned].filter((image) => image !== pause && !listed.includes(image)),
      [],
    );
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("kubeadm lists the planned images", async () => {
  await assertSameImages({});
});

Deno.test("kubeadm lists the planned images from a custom repository", async () => {
  await assertSameImages({ imageRepository: "registry.example.com/k8s" });
});

Deno.test("kubeadm lists the planned images with a custom CoreDNS image", async () => {
  await assertSameImages({
    dns: { imageRepository: "registry.example.com/dns", imageTag: "v1.99.0" },
  });
});

Deno.test("kubeadm lists the planned images without CoreDNS", async () => {
  await assertSameImages({ dns: { disabled: true } });
});
