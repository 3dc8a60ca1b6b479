// needs: node namespaces, sshd, ssh
import assert from "node:assert/strict";
import type { ProgramResult } from "../../support/run_program.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/** The path of the cluster's CA certificate on a node. */
const caPath = "/etc/kubernetes/pki/ca.crt";

async function hakube(site: InstallSite, ...args: string[]): Promise<ProgramResult> {
  return await site.hakube(...args, "cluster.json");
}

/** Makes a node look like a member of another cluster. @returns the path of its CA certificate */
async function moveToOtherCluster(site: InstallSite, name: string): Promise<string> {
  const path = `${site.node(name).directory}${caPath}`;
  await Deno.mkdir(path.slice(0, path.lastIndexOf("/")), { recursive: true });
  await Deno.writeTextFile(path, "another cluster's\n");
  return path;
}

sshTest(
  "reset and upgrade refuse a machine of another cluster, unless --other-cluster is given",
  async () => {
    await using site = await InstallSite.make({ masters: 1, workers: 1 });
    const { clusterName } = site.spec.definition;
    assert.equal((await hakube(site, "render", "--quiet")).code, 0);
    const path = await moveToOtherCluster(site, "w0");
    const login = ["--yes", "--accept-new-host-keys"];

    const all = ["reset", "--all", "--confirm", clusterName, ...login];
    const refused = await hakube(site, ...all);
    assert.equal(refused.code, 4, refused.stderr);
    assert.match(refused.stderr, /"w0" belongs to another cluster/);
    assert.match(refused.stderr, /--other-cluster in: hakube help reset/);
    assert.equal(await Deno.readTextFile(path), "another cluster's\n");
    const upgrade = await hakube(site, "upgrade", ...login);
    assert.equal(upgrade.code, 4, upgrade.stderr);

    const accepted = await hakube(site, ...all, "--other-cluster", "--dry-run");
    assert.equal(accepted.code, 0, accepted.stderr);
    assert.match(accepted.stderr, /w0: clean the machine \(belongs to another cluster\)/);
    assert.match(accepted.stderr, /m0: clean the machine and delete its etcd data\n/);
    assert.match(accepted.stderr, /also if a disk is mounted there: \/var\/lib\/kubelet, /);
  },
);

sshTest("etcd snapshot refuses the assets of another cluster", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 0 });
  assert.equal((await hakube(site, "render", "--quiet")).code, 0);
  await moveToOtherCluster(site, "m0");
  const refused = await hakube(site, "etcd", "snapshot", "--accept-new-host-keys");
  assert.equal(refused.code, 4, refused.stderr);
  assert.match(refused.stderr, /"m0" belongs to another cluster/);
});

sshTest(
  "reset --other-cluster cleans only machines of other clusters, even before the first installation",
  async () => {
    await using site = await InstallSite.make({ masters: 1, workers: 1 });
    assert.equal((await hakube(site, "render", "--quiet")).code, 0);
    await moveToOtherCluster(site, "w0");
    const reset = (name: string) =>
      site.hakube(
        ...["reset", "--other-cluster", "--dry-run", "--accept-new-host-keys"],
        ...["cluster.json", name],
      );
    const accepted = await reset("w0");
    assert.equal(accepted.code, 0, accepted.stderr);
    assert.match(accepted.stderr, /Only the machines are cleaned/);
    const own = await reset("m0");
    assert.equal(own.code, 7, own.stderr);
    assert.match(own.stderr, /these assets have no record of the cluster/);
  },
);
