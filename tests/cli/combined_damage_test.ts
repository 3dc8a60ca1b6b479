import assert from "node:assert/strict";
import { parseHostKey } from "../../src/ssh/known_hosts.ts";
import { damage, damagedStates } from "../support/fakes/damaged_states.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";

/** Tests what the table of damaged states cannot show: the order of runs, two damages at once, and hints. */

const row = (title: string) =>
  damagedStates.find((state) => state.title === title) ?? assert.fail(title);
const oneApiServer = row("only m0 has a working API server");
const { damages = [] } = row("containerd has failed on a worker");

Deno.test("certs renew restarts the only working API server last, and not after a failure", async () => {
  const cluster = await SimulatedCluster.install();
  damage(cluster, cluster.plan, oneApiServer);
  await cluster.hakube("certs", "renew", "--force", "--yes");
  assert.deepEqual(cluster.runs.slice(0, 3), ["m1 renew", "m2 renew", "m0 renew"]);
  cluster.failing = "m1 renew";
  await cluster.hakube("certs", "renew", "--force", "--yes");
  assert.deepEqual(cluster.runs, ["m1 renew"]);
});

Deno.test("a damaged worker does not let apply restart masters that it would refuse", async () => {
  const cluster = await SimulatedCluster.install();
  for (const node of cluster.nodes.values()) node.script += "\n# an earlier script";
  for (const state of [oneApiServer, row("a master is off")]) {
    damage(cluster, cluster.plan, { ...state, damages });
    const { stderr } = await cluster.hakube("apply", "--yes");
    assert.match(stderr, /^error: .*cannot restart now/m);
    assert.deepEqual(cluster.runs, []);
  }
});

Deno.test("no hint removes a healthy master that a colleague has added under another name", async () => {
  const cluster = await SimulatedCluster.install();
  const withAddress = ["members", "health", "statuses", "listening", "nodes"] as const;
  damage(cluster, cluster.plan, {
    unreachable: ["m2"],
    answers: [
      ...withAddress.map((field) => [field, /10\.88\.0\.12/g, "10.88.0.77"] as const),
      ...(["members", "nodes", "pods"] as const).map((field) => [field, /m2/g, "m3"] as const),
    ],
  });
  for (const words of [["status"], ["apply", "--dry-run"]]) {
    const { stdout, stderr } = await cluster.hakube(...words);
    assert.match(stdout + stderr, /"m3".* healthy.*your files may be old/);
    assert.doesNotMatch(stdout + stderr, /hakube reset .*m3|--remove-nodes/);
  }
});

Deno.test("status reports on the cluster while a new worker has an unknown host key", async () => {
  const cluster = await SimulatedCluster.install();
  const { workers } = JSON.parse(await cluster.definition());
  await cluster.edit({ workers: [...workers, { nodeName: "w1", privateIP: "10.88.0.21" }] });
  cluster.hostKeys.set("w1", parseHostKey(validHostKey) ?? assert.fail());
  const { stdout } = await cluster.fail(7, "status");
  assert.match(stdout, /^etcd: 3 of 3 members healthy/m);
  assert.match(stdout, /^note: w1: .* not checked: .*host key/m);
  await cluster.fail(5, "apply", "--yes");
  assert.deepEqual(cluster.runs, []);
});
