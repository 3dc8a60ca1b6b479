import assert from "node:assert/strict";
import { etcdSha256 } from "../../../src/catalog/etcd.ts";
import {
  defaultKubernetes,
  longTermContainerd,
  releases,
} from "../../../src/catalog/kubernetes.ts";
import { findRelease } from "../../../src/spec/release_catalog.ts";
import { labVersion, newerEtcd, olderEtcd, otherImages } from "../../support/lab_versions.ts";

Deno.test("the lab builds the versions that users get by default", () => {
  const { newestPatch, etcd, containerd, coreDNS, pause } = findRelease(defaultKubernetes) ?? {};
  assert.deepEqual(
    ["kubernetes", "etcd", "newer_containerd", "containerd", "coredns", "pause"].map(labVersion),
    [newestPatch, etcd, containerd, longTermContainerd, coreDNS, pause],
  );
  assert.deepEqual([...new Set(releases.map(({ etcd }) => etcd))], [olderEtcd, etcd]);
});

Deno.test("the lab has the images that the other releases ask for", () => {
  assert.equal(otherImages.length, releases.length - 1);
  for (const { version, coreDNS, pause } of otherImages) {
    const release = findRelease(version);
    assert.deepEqual([coreDNS, pause], [release?.coreDNS, release?.pause], version);
  }
});

Deno.test("hakube has the checksums of the etcd that kubeadm installs by itself", () => {
  assert.ok(Object.hasOwn(etcdSha256, newerEtcd));
});
