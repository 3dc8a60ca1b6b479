import assert from "node:assert/strict";
import { exitCodes } from "../../src/errors.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

/** Tests the policies of kubelets for CPUs and memory with simulated nodes. */

const reserved = { kubeReserved: { cpu: "500m" } };

Deno.test("apply refuses another policy for CPUs or memory before it changes a node", async () => {
  const cluster = await SimulatedCluster.install();
  const reservedMemory = [{ numaNode: 0, limits: { memory: "100Mi" } }];
  const policies = [{ cpuManagerPolicy: "static" }, {
    memoryManagerPolicy: "Static",
    reservedMemory,
  }];
  for (const policy of policies) {
    await cluster.edit({ kubeadm: { kubeletConfiguration: { ...reserved, ...policy } } });
    const { code, stderr } = await cluster.hakube("apply", "--yes");
    assert.match(stderr, /ManagerPolicy can only change on a drained node.* m0 and 3 more/);
    assert.match(stderr, /kubectl drain m0/);
    assert.deepEqual([code, cluster.runs], [exitCodes["check-failed"], []]);
  }
  await cluster.edit({ kubeadm: { kubeletConfiguration: { cpuManagerPolicy: "none" } } });
  assert.equal((await cluster.hakube("apply", "--yes")).code, 0);
});

Deno.test("apply gives a drained node another policy", async () => {
  const cluster = await SimulatedCluster.install();
  const [worker] = JSON.parse(await cluster.definition()).workers;
  const kubeletConfiguration = { ...reserved, cpuManagerPolicy: "static" };
  await cluster.edit({ workers: [{ ...worker, kubeletConfiguration }] });
  assert.match((await cluster.hakube("apply", "--dry-run")).stderr, /would change on w0\n/);
  cluster.cordoned.add("w0");
  await cluster.hakube("apply", "--yes");
  assert.ok(cluster.runs.includes("w0 apply_settings"), cluster.runs.join());
});

Deno.test("apply leaves a policy from a flag alone, but not one that the definition has lost", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ kubeadm: { kubeletConfiguration: { maxPods: 200 } } });
  const from = '"policyName":"none"';
  cluster.damages.add({ node: "w0", from, to: '"policyName":"static"' });
  assert.equal((await cluster.hakube("apply", "--dry-run")).code, 0);
  const to = "$&\n/var/lib/kubelet/config.yaml:cpuManagerPolicy:";
  cluster.damages.add({ node: "w0", from: '"policyName":"static"', to });
  assert.match((await cluster.hakube("apply", "--dry-run")).stderr, /would change on w0\n/);
});
