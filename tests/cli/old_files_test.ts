import assert from "node:assert/strict";
import { keyDigests } from "../../src/assets/definition_digest.ts";
import { localPaths } from "../../src/assets/local_paths.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";

/** Two copies of the files change one cluster. `tests/programs/computer/old_clones_test.ts` has the part of Git. */

/** Copies the administrator's files. @returns a function that puts back those whose paths match */
function copyFiles(cluster: SimulatedCluster): (paths?: RegExp) => Promise<void> {
  const { files } = cluster.files;
  const old = structuredClone(files);
  return async (paths = /./) => {
    for (const [path, file] of old) if (paths.test(path)) files.set(path, file);
    await cluster.define({});
  };
}

async function afterColleaguesChange() {
  const cluster = await SimulatedCluster.install();
  const change = async (packages: string[]) => {
    cluster.clock.advance({ days: 1 });
    await cluster.edit({ host: { packages } });
    return await cluster.hakube("apply", "--yes");
  };
  await change(["jq"]);
  const restore = copyFiles(cluster);
  await change(["jq", "lvm2"]);
  return { cluster, change, restore };
}

const named = /me@\S+ has changed host\.packages\.lvm2, on 2026-11-25 at 12:00 UTC/;

Deno.test("an old copy is refused with who changed what, until a flag allows it", async () => {
  const { cluster, change, restore } = await afterColleaguesChange();
  await restore();
  cluster.unreachable.add("m0");
  for (const command of ["apply", "install", "upgrade"]) {
    const { code, stderr } = await cluster.hakube(command, "--yes");
    assert.deepEqual([code, cluster.runs], [4, []]);
    assert.match(
      stderr,
      /me@\S+ has changed host\S+, on 2026-11-25[^]*git pull[^]*--allow-old-files/,
    );
  }
  cluster.unreachable.clear();
  await cluster.succeed("etcd", "snapshot");
  await cluster.succeed("reboot", "w0", "--yes");
  assert.equal((await change(["jq", "vim"])).code, 4);
  assert.match((await cluster.succeed("apply", "--yes", "--allow-old-files")).stderr, named);
  assert.match((await cluster.hakube("apply", "--yes")).stderr, /^the cluster already matches/m);
});

Deno.test("the copy that has made a change takes it back without a word", async () => {
  const { change } = await afterColleaguesChange();
  const { code, stderr } = await change(["jq"]);
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(stderr, named);
});

Deno.test("a copy that has got a change can take it back", async () => {
  const { change, restore } = await afterColleaguesChange();
  await restore(/\.local/);
  const { code, stderr } = await change(["jq"]);
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(stderr, named);
});

Deno.test("an old archive without notes is refused, unless a flag allows it", async () => {
  const { cluster, restore } = await afterColleaguesChange();
  await restore();
  await cluster.files.remove(`/site/assets/${localPaths.changes}`);
  assert.match((await cluster.fail(4, "apply", "--yes")).stderr, named);
  const { stdout } = await cluster.succeed("apply", "--dry-run", "--json", "--allow-old-files");
  assert.match(stdout, /"undoes":\[\{"by":"me@[^}]*"parts":\["host.packages.lvm2"\]/);
});

Deno.test("an old copy does not install a node that a colleague has reset", async () => {
  const workers = [0, 1].map((number) => ({
    nodeName: `w${number}`,
    privateIP: `10.88.0.2${number}`,
    sshHostKey: validHostKey,
  }));
  const cluster = await SimulatedCluster.install(undefined, { workers });
  await cluster.succeed("apply", "--yes");
  const useOld = copyFiles(cluster);
  await cluster.succeed("reset", "w1", "--yes");
  const useNew = copyFiles(cluster);
  await useOld();
  for (const command of ["apply", "install"]) {
    assert.match((await cluster.succeed(command, "--yes")).stderr, /"w1" was removed/);
    assert.ok(!cluster.logins.includes("w1"));
  }
  await useNew();
  await cluster.edit({ workers: workers.slice(0, 1) });
  await cluster.succeed("apply", "--yes");
  await useOld();
  assert.match((await cluster.fail(4, "apply", "--yes")).stderr, /has changed workers\.w1/);
});

Deno.test("a master that was reset gets no history until it joins again", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.succeed("apply", "--yes");
  await cluster.succeed("reset", "m1", "--yes");
  // A reset deletes the history on a real machine.
  cluster.kept.delete("m1");
  await cluster.succeed("reset", "w0", "--yes");
  assert.equal(cluster.kept.get("m1")?.changes, undefined, "m1 has got the history again");
  await cluster.succeed("install", "m1", "--yes");
  assert.ok(cluster.kept.get("m0")?.changes);
  assert.equal(cluster.kept.get("m1")?.changes, cluster.kept.get("m0")?.changes);
});

Deno.test("a second reset of the whole cluster writes no history to its empty masters", async () => {
  const cluster = await SimulatedCluster.install();
  const resetAll = ["reset", "--all", "--confirm", cluster.plan.definition.clusterName];
  await cluster.succeed("apply", "--yes");
  await cluster.succeed(...resetAll);
  // The simulated machines do not run the script that empties real ones.
  cluster.ownState = () => ({ facts: { joined: false, etcdData: false } });
  cluster.kept.clear();
  await cluster.succeed(...resetAll);
  assert.deepEqual([...cluster.kept].filter(([, { changes }]) => changes !== undefined), []);
});

Deno.test("the history of 0.4.0 still stops an old copy, also after a later change", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.succeed("apply", "--yes");
  const useOld = copyFiles(cluster);
  await cluster.edit({ host: { packages: ["jq"] } });
  await cluster.succeed("apply", "--yes");
  const { clusterId } = JSON.parse(cluster.files.text("/site/assets/manifest.json") ?? "");
  const change = { number: 2, by: "ann@desk", at: "2026-11-01T08:00:00.000Z" };
  const changes = btoa(JSON.stringify({
    clusterId,
    parts: keyDigests(cluster.plan.definition),
    changes: [{ ...change, definition: "0123456789ab", before: { host: "" } }],
  }));
  for (const name of ["m0", "m1", "m2"]) cluster.kept.set(name, { changes });
  await cluster.succeed("install", "--yes");
  await useOld();
  assert.match((await cluster.fail(4, "apply", "--yes")).stderr, /ann@desk has changed host, on/);
});

Deno.test("status names the change that the files lack, and then advises nothing else", async () => {
  const { cluster, restore } = await afterColleaguesChange();
  await restore();
  const { stdout } = await cluster.fail(7, "status", "--quiet");
  assert.match(stdout, /^problem: your files lack a change: me@\S+ has changed host.packages.lvm2/);
  assert.match(stdout, /\nnext: get the current files .*: git pull\n$/);
});

Deno.test("a renewal from an old copy does not replace the lifetime that a colleague has chosen", async () => {
  const { cluster } = await afterColleaguesChange();
  const restore = copyFiles(cluster);
  await cluster.edit({
    kubeadm: { clusterConfiguration: { certificateValidityPeriod: "43800h" } },
  });
  await cluster.succeed("apply", "--yes");
  // The copy has got the new certificates, but not the definition.
  await restore(/\.local|manifest\.json$|site\/cluster\.json$/);
  await cluster.succeed("render");
  const renew = ["certs", "renew", "--force", "--dry-run"];
  assert.match((await cluster.fail(4, ...renew)).stderr, /me@\S+ has changed kubeadm/);
  await cluster.succeed(...renew, "--allow-old-files");
});

Deno.test("a reset from an old copy does not remove a node that a colleague has added", async () => {
  const { cluster } = await afterColleaguesChange();
  const restore = copyFiles(cluster);
  const { workers } = JSON.parse(await cluster.definition());
  const added = { nodeName: "w1", privateIP: "10.88.0.21", sshHostKey: validHostKey };
  await cluster.edit({ workers: [...workers, added] });
  await cluster.succeed("apply", "--yes");
  await restore();
  const { stderr } = await cluster.fail(4, "reset", "w1", "--yes");
  assert.match(stderr, /me@\S+ has changed workers.w1, /);
  await cluster.succeed("reset", "w1", "--dry-run", "--allow-old-files");
  await cluster.succeed("reset", "w0", "--dry-run");
});
