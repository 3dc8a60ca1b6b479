import assert from "node:assert/strict";
import { damage, damagedStates } from "../../tests/support/fakes/damaged_states.ts";
import { SimulatedCluster } from "../../tests/support/fakes/simulated_cluster.ts";

/** The requests of the last command that wait for a dead master to time out. */
function slowRequests({ requests }: SimulatedCluster): string[] {
  return requests.filter((request) => ["etcd", "master", "status"].includes(request)).toSorted();
}

Deno.test("observeNodes() asks one master about a healthy cluster", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.succeed("status");
  assert.deepEqual(slowRequests(cluster), ["master", "master", "status"]);
});

Deno.test("observeNodes() lets each master wait only once for one that is off", async () => {
  const cluster = await SimulatedCluster.install();
  const state = damagedStates.find(({ title }) => title === "a master is off") ?? assert.fail();
  damage(cluster, cluster.plan, state);
  await cluster.fail(7, "status");
  assert.deepEqual(slowRequests(cluster), ["status", "status"]);
});
