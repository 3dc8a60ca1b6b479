import assert from "node:assert/strict";
import { clusterSettings } from "../../src/assets/cluster_settings.ts";
import { exitCodes } from "../../src/errors.ts";
import { firstReleaseAnswer } from "../support/samples/first_release.ts";
import { controlPlaneManifests } from "../support/samples/observed_masters.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";

/** Tests nodes that are in the cluster, but no longer in the definition. */

const masters = (...numbers: readonly number[]) => ({
  masters: numbers.map((number) => ({
    nodeName: `m${number}`,
    privateIP: `10.88.0.1${number}`,
    sshHostKey: validHostKey,
  })),
});

async function withKeepalived(...numbers: readonly number[]): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.install(undefined, {
    masterLoadBalancerAddress: "10.88.0.8",
    loadBalancer: { type: "keepalived" },
  });
  await cluster.edit(masters(...numbers));
  // As after an installation whose definition did not contain the host key.
  cluster.files.edit("/site/assets/known_hosts", `10.88.0.12 ${validHostKey}\n`);
  return cluster;
}

Deno.test("a former master gives up the virtual IP before any other master changes", async () => {
  for (const words of ["apply --remove-nodes", "apply", "install m3", "reset m2"]) {
    const cluster = await withKeepalived(0, 1, 3);
    // Then preflight finds that the address answers, although no master in the definition has it.
    await cluster.edit({ ignorePreflight: ["sources", "etcd-disk"] });
    const { stderr } = await cluster.succeed(...words.split(" "), "--yes");
    assert.match(stderr, /1\. stop keepalived on masters .*:\n +m2 \(10\.88\.0\.12\)\n/);
    assert.equal(cluster.runs[0], "m2 release_address", words);
  }
});

Deno.test("a former master gives up the virtual IP also after a refused move to another one", async () => {
  const cluster = await withKeepalived(0, 1, 2);
  await cluster.edit({ masterLoadBalancerAddress: "10.88.0.7" });
  cluster.failing = "m0 api_address";
  await cluster.fail(6, "apply", "--yes");
  await cluster.edit({ masterLoadBalancerAddress: "10.88.0.8", ...masters(0, 1, 3) });
  const { stderr } = await cluster.hakube("reset", "m2", "--yes");
  assert.equal(cluster.runs[0], "m2 release_address", stderr);
});

Deno.test("a former master gives up the virtual IP without its key in the assets", async () => {
  const cluster = await withKeepalived(0, 1, 3);
  await cluster.succeed("render", "--prune");
  await cluster.succeed("reset", "m2", "--yes");
  assert.equal(cluster.runs[0], "m2 release_address");
});

Deno.test("a master that runs and refuses the login is removed only with --no-clean", async () => {
  for (const numbers of [[0, 1, 3], [0, 1, 2]]) {
    const cluster = await withKeepalived(...numbers);
    cluster.unreachable.add("m2");
    const refused = await cluster.hakube("reset", "m2", "--yes");
    assert.match(refused.stderr, /"m2" still runs at 10\.88\.0\.12 and could keep the virtual IP/);
    assert.deepEqual([refused.code, cluster.runs], [exitCodes["check-failed"], []]);
    const { stderr } = await cluster.succeed("reset", "m2", "--no-clean", "--yes");
    assert.match(stderr, /hakube does not stop keepalived on m2/);
  }
});

Deno.test("a former master that is off is replaced, and does not count as left out", async () => {
  const cluster = await withKeepalived(0, 1, 3);
  cluster.unreachable.add("m2");
  cluster.wipe("m2");
  const { stderr } = await cluster.succeed("apply", "--remove-nodes", "--yes");
  assert.match(
    stderr,
    /hakube does not stop keepalived on m2 \(10\.88\.0\.12\)\. Keep the machine off/,
  );
  assert.deepEqual([...cluster.nodes.keys()], ["m0", "m1", "w0", "m3"]);
});

Deno.test("rotate refuses to lock out a node that is not in the definition", async () => {
  const cluster = await SimulatedCluster.install();
  const controlPlane = controlPlaneManifests(clusterSettings(cluster.plan));
  cluster.answers = { settings: { ...firstReleaseAnswer(), controlPlane } };
  const rotate = (...words: string[]) => cluster.hakube("rotate", ...words, "--dry-run");
  await cluster.edit({ workers: [] });
  const refused = await rotate("ca", "--finish");
  assert.match(refused.stderr, /would lock out nodes .*\n.*w0: .* not in the definition\n/);
  assert.equal(refused.code, exitCodes["check-failed"]);
  const started = await rotate("ca");
  assert.match(started.stderr, /^Before --finish, add these nodes .*: "w0"$/m);
  assert.equal(started.code, 0);
  // Workers do not have this key, but masters do.
  assert.equal((await rotate("service-account-key", "--finish")).code, 0);
  await cluster.edit(masters(0));
  assert.match(
    (await rotate("service-account-key")).stderr,
    /cannot get new keys.*\n.*"m1".*\n.*"m2"/,
  );
});
