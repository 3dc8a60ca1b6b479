import assert from "node:assert/strict";
import { ProgramFiles } from "../support/fakes/cli_context.ts";
import { Workstation } from "../support/in_process/workstation.ts";
import type { ProgramResult } from "../support/run_program.ts";

const relay = "quay.io/cilium/hubble-relay:v1.20.2";
const ownFlannel = { version: "0.29.0", sha256: "a".repeat(64) };
const masters = [{ nodeName: "m0", privateIP: "10.0.0.10" }];

class Site {
  readonly files = new ProgramFiles();

  define(podNetwork: object, others: object = {}): this {
    const definition = { masters, masterLoadBalancerAddress: "10.0.0.10:6443", podNetwork };
    this.files.edit("/site/cluster.json", JSON.stringify({ ...definition, ...others }));
    return this;
  }

  succeed(...words: string[]): Promise<ProgramResult> {
    return new Workstation({ files: this.files }).succeed(...words, "/site/cluster.json");
  }

  images(): Promise<ProgramResult> {
    return this.succeed("images", "--format", "list");
  }

  async text(path: string): Promise<string> {
    return new TextDecoder().decode(await this.files.read(`/site/assets/${path}`));
  }
}

Deno.test("images names podNetwork.images where it cannot know the images, and lists those of this key", async () => {
  const cases: [object, string][] = [
    [ownFlannel, "ghcr.io/flannel-io/flannel:v0.29.0"],
    [{ provider: "cilium", values: { hubble: { relay: { enabled: true } } } }, relay],
  ];
  for (const [podNetwork, image] of cases) {
    assert.match((await new Site().define(podNetwork).images()).stderr, /in podNetwork\.images/);
    const { stdout, stderr } = await new Site().define({ ...podNetwork, images: [image] }).images();
    assert.ok(stdout.split("\n").includes(image), stdout);
    assert.doesNotMatch(stderr, /does not include/);
  }
});

Deno.test("podNetwork.images adds to the known images, needs a mirror, and changes no script", async () => {
  const site = new Site().define({ provider: "cilium" });
  await site.succeed("render");
  const script = await site.text("scripts/m0.sh");
  assert.match(script, /cilium/);
  await site.define({ provider: "cilium", images: [relay] }).succeed("render");
  assert.equal(await site.text("scripts/m0.sh"), script);
  assert.match((await site.images()).stdout, /cilium\/cilium:[^]*hubble-relay/);
  assert.match((await site.succeed("show")).stdout, /hubble-relay/);

  const url = "https://mirror.example";
  site.define({ images: [relay] }, {
    mirrors: { images: { "registry.k8s.io": url, "ghcr.io": url } },
  });
  assert.match((await site.succeed("validate")).stderr, /images from quay.io, which has no mirror/);
});

Deno.test("a new cluster gets Calico 3.32.2, and a running one keeps 3.33.0 with its images", async () => {
  const site = new Site().define({ provider: "calico" });
  assert.match((await site.images()).stdout, /calico\/node:v3\.32\.2/);

  await site.define({ provider: "calico", version: "3.33.0" }).succeed("render");
  site.define({ provider: "calico" });
  assert.match((await site.images()).stdout, /calico\/node:v3\.32\.2/, "nothing is installed yet");

  // Earlier releases did not record the version.
  const { components: _, ...manifest } = JSON.parse(await site.text("manifest.json"));
  site.files.edit("/site/assets/manifest.json", JSON.stringify(manifest));
  const { clusterName, clusterId, versions } = manifest;
  const installed = {
    createdWith: "0.2.0",
    etcdClusterId: "1",
    initialisedAt: "2026-11-01T00:00:00Z",
    initialisedBy: "m0",
  };
  const record = { clusterName, clusterId, versions, ...installed };
  site.files.edit("/site/assets/cluster.json", JSON.stringify(record));
  for (const _ of ["first", "again"]) {
    await site.succeed("render");
    assert.match(await site.text("scripts/m0.sh"), /^network_url=.*v3\.33\.0/m);
    const { stdout } = await site.images();
    assert.match(stdout, /calico\/node:v3\.33\.0/);
    assert.doesNotMatch(stdout, /v3\.32\.2/);
  }
  site.define({ provider: "calico", version: "3.32.2" });
  assert.match((await site.images()).stdout, /calico\/node:v3\.32\.2/);
});
