import assert from "node:assert/strict";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

/** `tests/programs/node/launcher_lock_test.ts` has the lock on a real node. */

const colleague = { holder: "ann@desk at 2026-11-23T11:59:00Z" };
const refusal = /another command is changing the cluster, started by ann@desk at 2026-11-23T11:59/;

Deno.test("while a colleague has the lock, changes exit with 7, and everything else works", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ host: { packages: ["jq"] } });
  // The colleague could not reach m0.
  cluster.locks.set("m1", colleague);
  const changes = ["apply", "install", "upgrade", "reset w0", "reboot", "rotate ssh-keys"];
  for (const line of [...changes, "certs renew --force", "etcd defrag", "upgrade --rehearse"]) {
    assert.match((await cluster.fail(7, ...line.split(" "), "--yes")).stderr, refusal);
    assert.deepEqual([cluster.runs, [...cluster.locks.keys()], cluster.kept.size], [[], ["m1"], 0]);
  }
  for (const line of ["apply --dry-run", "etcd snapshot", "kubeconfig"]) {
    await cluster.succeed(...line.split(" "));
  }
  for (const line of ["status", "verify"]) {
    assert.doesNotMatch((await cluster.hakube(...line.split(" "))).stderr, refusal);
  }
  await cluster.hakube("reset", "--all", "--confirm", cluster.plan.definition.clusterName);
  assert.ok(cluster.runs.includes("m1 clean"));
});

Deno.test("each run has the lock on all masters that answer, and the command gives it back", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ host: { packages: ["jq"] } });
  await cluster.succeed("apply", "--dry-run");
  assert.equal(cluster.kept.size, 0);
  const held = new Set<string>();
  cluster.onRun = () => Boolean(held.add([...cluster.locks.keys()].join()));
  cluster.unreachable.add("m0");
  await cluster.succeed("reset", "w0", "--yes");
  assert.deepEqual([[...held], cluster.locks.size], [["m1,m2"], 0]);
});

Deno.test("a command starts no run after a rescue has taken its lock", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.onRun = () => Boolean(cluster.locks.set("m1", colleague));
  const { stderr } = await cluster.fail(7, "certs", "renew", "--force", "--yes");
  assert.match(stderr, refusal);
  assert.deepEqual(cluster.runs, ["m0 renew"]);
});

Deno.test("of two commands that start together, one changes nothing and exits with 7", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ host: { packages: ["jq"] } });
  const results = await Promise.all([1, 2].map(() => cluster.hakube("apply", "--yes")));
  assert.deepEqual(results.map(({ code }) => code).sort(), [0, 7]);
  assert.deepEqual(cluster.runs.filter((run) => run === "w0 node"), ["w0 node"]);
});

/** Renews certificates, and lets the lock end during the first run. */
async function afterPause(meanwhile: (cluster: SimulatedCluster) => void) {
  const cluster = await SimulatedCluster.install();
  cluster.onRun = () => {
    if (cluster.runs.length > 1) return true;
    cluster.endLocks();
    meanwhile(cluster);
    return true;
  };
  return { ...await cluster.hakube("certs", "renew", "--force", "--yes"), runs: cluster.runs };
}

Deno.test("a lock that has ended is lost if a colleague has it on one master only", async () => {
  const { code, runs, stderr } = await afterPause(({ locks }) => locks.set("m2", colleague));
  assert.deepEqual([code, runs], [7, ["m0 renew"]]);
  assert.match(stderr, refusal);
});

Deno.test("a lock that has ended is lost if the history is gone, as after reset --all", async () => {
  const { code, runs, stderr } = await afterPause(({ kept }) => kept.clear());
  assert.deepEqual([code, runs], [7, ["m0 renew"]]);
  assert.match(stderr, /another command has changed the cluster/);
});

Deno.test("a command waits for the lock of its own broken connection, and continues", async () => {
  const { code, runs, stderr } = await afterPause(({ locks }) => {
    // It lasts for 15 requests, which is 45 seconds.
    let requests = 0;
    locks.set("m1", {
      get holder() {
        if (++requests === 15) locks.delete("m1");
        return "me@here at 2026-11-23T12:00:00Z";
      },
    });
  });
  assert.deepEqual([code, runs.includes("m2 renew")], [0, true], stderr);
  assert.match(stderr, /lock has ended/);
});

Deno.test("no run starts on a worker while no master can confirm the lock", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.onRun = () => {
    if (cluster.runs.at(-1) !== "m0 drain_nodes") return true;
    cluster.endLocks();
    for (const name of ["m0", "m1", "m2"]) {
      cluster.breakConnections(name);
      cluster.unreachable.add(name);
    }
    return true;
  };
  const { stderr } = await cluster.fail(7, "reboot", "w0", "--yes", "--reconnect-timeout=1");
  assert.match(stderr, /the cluster's lock has ended, and no master answers/);
  assert.equal(cluster.runs.at(-1), "m0 drain_nodes");
});

Deno.test("a broken connection to the masters does not stop a command", async () => {
  const cluster = await SimulatedCluster.install();
  const held: number[] = [];
  cluster.onRun = () => {
    held.push(cluster.locks.size);
    cluster.endLocks();
    for (const name of ["m0", "m1", "m2"]) cluster.breakConnections(name);
    return true;
  };
  await cluster.succeed("rotate", "ssh-keys", "--yes", "--concurrency=1");
  assert.deepEqual([...new Set(held)], [3]);
});
