import assert from "node:assert/strict";
import { SimulatedCluster } from "../../tests/fakes/simulated_cluster.ts";

/** The requests of the last command that wait for a dead master to time out. */
function slowRequests({ requests }: SimulatedCluster): string[] {
  return requests.filter((request) => ["etcd", "master", "status"].includes(request)).toSorted();
}

Deno.test("observeNodes() asks one master about a healthy cluster", async () => {
  const cluster = await SimulatedCluster.install();
  assert.equal((await cluster.hakube("status")).code, 0);
  assert.deepEqual(slowRequests(cluster), ["master", "master", "status"]);
});

Deno.test("observeNodes() lets each master wait only once for one that is off", async () => {
  const cluster = await SimulatedCluster.install();
  for (const name of ["m0", "m1", "m2"]) {
    cluster.unreachable.clear();
    cluster.unreachable.add(name);
    assert.equal((await cluster.hakube("status")).code, 7);
    assert.deepEqual(slowRequests(cluster), ["status", "status"], `without ${name}`);
  }
});
