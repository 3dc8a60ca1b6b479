import assert from "node:assert/strict";
import { etcdSha256 } from "../catalog/etcd.ts";
import { defaultKubernetes, newestKubernetes, releases } from "../catalog/kubernetes.ts";
import { publishedContainerd, publishedKubernetes } from "../catalog/published_packages.ts";
import { repositoryKeys } from "../catalog/repositories.ts";
import { findRelease, releaseCatalog } from "./release_catalog.ts";

Deno.test("releases lists the minor releases 1.31 to 1.38 in order", () => {
  const minors = ["1.31", "1.32", "1.33", "1.34", "1.35", "1.36", "1.37", "1.38"];
  assert.deepEqual(releases.map((release) => release.minor), minors);
  assert.deepEqual(releaseCatalog.minors, minors);
});

Deno.test("releases have a patch of the same minor release and an etcd version with checksums", () => {
  for (const release of releases) {
    assert.ok(release.newestPatch.startsWith(`${release.minor}.`), release.minor);
    assert.ok(releaseCatalog.hasEtcdSha256(release.etcd), release.etcd);
    assert.match(release.endOfLife, /^20\d\d-\d\d-\d\d$/);
  }
});

Deno.test("releases have a default containerd that is not older than their minimum", () => {
  const number = (version: string) =>
    version.split(".").reduce((sum, part) => sum * 1000 + Number(part), 0);
  for (const release of releases) {
    assert.ok(number(release.containerd) >= number(release.minimumContainerd), release.minor);
    // containerd 1 cannot read the configuration that hakube writes.
    assert.ok(number(release.minimumContainerd) >= number("2.0.0"), release.minor);
  }
});

Deno.test("newestKubernetes is the newest patch in the last row", () => {
  assert.equal(releases.at(-1)?.newestPatch, newestKubernetes);
  assert.equal(releaseCatalog.newest, newestKubernetes);
});

Deno.test("findRelease() accepts a version with or without the patch number", () => {
  assert.equal(findRelease("1.36.4")?.minor, "1.36");
  assert.equal(findRelease("1.36")?.minor, "1.36");
  assert.equal(findRelease("1.3.7"), undefined);
  assert.equal(findRelease("1.39.0"), undefined);
  assert.equal(releaseCatalog.release("1.30"), undefined);
});

Deno.test("etcdSha256 has a different checksum for each version and architecture", () => {
  const sums = Object.values(etcdSha256).flatMap(({ amd64, arm64 }) => [amd64, arm64]);
  for (const sum of sums) assert.match(sum, /^[0-9a-f]{64}$/);
  assert.equal(new Set(sums).size, sums.length);
  // kubeadm rejects older versions.
  assert.equal(releaseCatalog.hasEtcdSha256("3.5.23"), false);
  assert.equal(releaseCatalog.hasEtcdSha256("toString"), false);
});

Deno.test("repositoryKeys are well-formed fingerprints", () => {
  for (const key of Object.values(repositoryKeys)) assert.match(key, /^[0-9A-F]{40}$/);
});

Deno.test("releases have only defaults that are known to be published", () => {
  for (const { containerd } of releases) {
    assert.ok(publishedContainerd.versions.includes(containerd), `containerd.io ${containerd}`);
  }
  assert.equal(defaultKubernetes, "1.37.3");
  assert.equal(releaseCatalog.defaultVersion, defaultKubernetes);
  const last = releases.findIndex(({ newestPatch }) => newestPatch === defaultKubernetes);
  for (const { newestPatch } of releases.slice(0, last + 1)) {
    assert.ok(publishedKubernetes.versions.includes(newestPatch), `kubelet ${newestPatch}`);
  }
});
