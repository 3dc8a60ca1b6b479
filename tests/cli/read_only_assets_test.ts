import assert from "node:assert/strict";
import { AssetsError, exitCodes } from "../../src/errors.ts";
import { parseHostKey } from "../../src/ssh/known_hosts.ts";
import type { MemoryFiles } from "../support/fakes/memory_files.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";
import { clusterOfRelease } from "./compatibility/stored_cluster.ts";

/** Assets on a read-only mount, or of another user. `tests/slow/states/reading_commands_test.ts` tries all commands. */

const caKey = "/site/assets/pki/kubernetes/ca.key";
const identity = "--identity-file=/site/age.key";

function mountReadOnly(files: MemoryFiles): void {
  const tryLock = files.tryLock.bind(files);
  const refuse = (path: string): void => {
    if (path.startsWith("/site/assets")) throw new AssetsError(`cannot write ${path}`, []);
  };
  files.beforeChange = (_, path) => refuse(path);
  files.tryLock = async (path, options?: { readonly onlyReads: boolean }) => {
    if (!options?.onlyReads) refuse(path);
    return await tryLock(path);
  };
}

Deno.test("reboot works with read-only assets of 1ec70985, and a render moves their keys", async () => {
  const cluster = await clusterOfRelease("1ec70985");
  const { files } = cluster;
  const { beforeChange, tryLock } = files;
  mountReadOnly(files);
  await cluster.succeed("reboot", "w0", "--dry-run");
  await cluster.hakube("reboot", "w0", "--yes", "--reconnect-timeout=1");
  assert.match(cluster.runs.join(), /w0 /);
  Object.assign(files, { beforeChange, tryLock });
  await cluster.succeed("render");
  assert.deepEqual(
    [".secrets-seen.json", ".local/secrets.json"].map((name) =>
      files.files.has(`/site/assets/${name}`)
    ),
    [false, true],
  );
});

for (const isReadOnly of [false, true]) {
  const mount = isReadOnly ? "a read-only mount" : "a disk";
  Deno.test(`kubeconfig keeps the keys of a new clone only if it can, on ${mount}`, async () => {
    const cluster = await clusterOfRelease("5c4b18c6");
    const { files } = cluster.files;
    for (const [path, { mode }] of files) {
      if (path.startsWith("/site/assets/") && mode === 0o600) files.delete(path);
    }
    if (isReadOnly) mountReadOnly(cluster.files);
    await cluster.succeed("kubeconfig", identity);
    assert.equal(files.has(caKey), !isReadOnly);
  });

  Deno.test(`status saves an accepted host key only if it can, on ${mount}`, async () => {
    const workers = [{ nodeName: "w0", privateIP: "10.88.0.20", sshPort: 22 }];
    const cluster = await SimulatedCluster.install(undefined, { workers });
    cluster.hostKeys.set("w0", parseHostKey(validHostKey) ?? assert.fail());
    if (isReadOnly) mountReadOnly(cluster.files);
    const { stderr } = await cluster.succeed("status", "--accept-new-host-keys");
    assert.equal(stderr.includes("only this command trusts the new host keys"), isReadOnly);
    assert.equal(cluster.files.files.has("/site/assets/known_hosts"), !isReadOnly);
  });
}

Deno.test("a result reaches the disk, even if the user wants it in the assets", async () => {
  const cluster = await SimulatedCluster.install();
  const path = "/site/assets/pki/admin.conf";
  await cluster.succeed("kubeconfig", `--output=${path}`, "--force");
  assert.match(cluster.files.text(path), /client-key-data/);
});

Deno.test("an error says how to get back what root has left in the assets", async () => {
  const cluster = await clusterOfRelease("5c4b18c6");
  const { files } = cluster;
  const [local, list] = ["/site/assets/.local", files.list.bind(files)];
  const cause = Object.assign(new Error(), { code: "EACCES" });
  files.foreign.add(local);
  files.list = (path) =>
    path === local
      ? Promise.reject(new AssetsError(`cannot list ${path}`, ["check the owner"], { cause }))
      : list(path);
  const hint = /\.local belongs to another user[^]*sudo chown -R "\$\(id -un\)" \/site\/assets\/\n/;
  for (const [command, expected] of [["render", exitCodes.assets], ["kubeconfig", 0]] as const) {
    const { code, stderr } = await cluster.hakube(command);
    assert.equal(code, expected, stderr);
    assert.match(stderr, hint);
  }
  // Whoever does not own the assets must not take them.
  files.foreign.add("/site/assets");
  assert.doesNotMatch((await cluster.hakube("render")).stderr, /chown/);
});
