import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { makeExpiringKey } from "./expiring_key.ts";
import { FileServer } from "./file_server.ts";
import { ScriptedNode } from "./scripted_node.ts";

/** The step `packages` with the real apt, and a repository that is no longer published. */

const packages = ["1.31.2", "1.31.10", "1.31.9"].map((version) =>
  `Package: kubelet\nVersion: ${version}-1.1\nArchitecture: all\nFilename: k.deb\nSize: 1\n\n`
).join("");
const sha256 = createHash("sha256").update(packages).digest("hex");
const key = await makeExpiringKey(
  `Date: Sat, 01 Jun 2024 00:00:00 UTC\nSHA256:\n ${sha256} ${packages.length} Packages`,
);
const path = (minor: number) => `/core:/stable:/v1.${minor}/deb`;

async function addRepository(node: ScriptedNode, server: FileServer) {
  server.files.set(`${path(31)}/Release.key`, key.expired).set(`${path(31)}/InRelease`, key.signed)
    .set(`${path(31)}/Packages`, packages);
  await node.write("/etc/apt/apt.conf.d/test", 'APT::Sandbox::User "root"; Dir::Cache "/run/apt";');
  await node.write("/var/lib/dpkg/status", "");
  const url = `${server.url}${path(31)}`;
  return await node.call(
    "add_repository",
    "test",
    url,
    "/",
    "",
    `${url}/Release.key`,
    key.fingerprint,
  );
}

Deno.test("an expired key is named with its date, if no newer repository has a valid copy", async () => {
  await using server = new FileServer();
  await using node = await ScriptedNode.make();
  server.files.set(`${path(32)}/Release.key`, key.expired).set(
    `${path(33)}/Release.key`,
    key.other,
  );
  server.files.set(`${path(34)}/Release.key`, key.revoked);
  const { code, stderr } = await addRepository(node, server);
  assert.equal(code, 1);
  assert.match(
    stderr,
    /v1\.31\/deb\/Release\.key expired on 2024-12-01, and there is no newer copy/,
  );
  assert.equal((await node.node.shell("ls /etc/hakube/apt")).stdout, "");
});

Deno.test("apt reads a repository with an expired key, with the copy from a newer one", async (t) => {
  await using server = new FileServer();
  await using node = await ScriptedNode.make();
  server.files.set(`${path(32)}/Release.key`, key.other).set(
    `${path(35)}/Release.key`,
    key.extended,
  );
  const added = await addRepository(node, server);
  assert.equal(added.code, 0, added.stderr);
  assert.match(added.stdout, /expired on 2024-12-01, so the newer copy at \S+v1\.35\S+ is used/);
  assert.equal((await node.node.shell("ls /etc/hakube/apt")).stdout, "test.gpg\ntest.sources\n");
  const updated = await node.call("cluster_apt", "update", "--error-on=any");
  assert.equal(updated.code, 0, updated.stderr);

  await t.step("the key has both of its owner's signatures", async () => {
    const { stdout } = await node.call(
      "gpg_without_home",
      "--list-packets",
      "/etc/hakube/apt/test.gpg",
    );
    assert.equal(stdout.match(/^:signature packet:/gm)?.length, 2, stdout);
  });
  await t.step("a missing version is reported with those that exist", async () => {
    assert.equal((await node.call("assert_available", "kubelet=1.31.9-*")).code, 0);
    const { code, stderr } = await node.call("assert_available", "kubelet=1.31.1-*");
    assert.equal(code, 1);
    assert.equal(
      stderr,
      "the repository has no kubelet 1.31.1; set kubernetesVersion in the definition to one that it has: " +
        "1.31.2 1.31.9 1.31.10\n",
    );
    const containerd = await node.call("assert_available", "containerd.io=2.3.7-*");
    assert.match(containerd.stderr, /no containerd\.io 2\.3\.7; set containerdVersion .*: none\n$/);
  });
});

Deno.test("a revoked key is refused", async () => {
  await using server = new FileServer();
  await using node = await ScriptedNode.make();
  server.files.set("/key", key.revoked);
  const { code, stderr } = await node.call(
    "install_key",
    "/run/key.gpg",
    key.fingerprint,
    `${server.url}/key`,
  );
  assert.equal(code, 1);
  assert.match(stderr, /has been revoked/);
});
