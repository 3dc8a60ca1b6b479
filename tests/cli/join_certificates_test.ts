import assert from "node:assert/strict";
import type { NodeGreeting } from "../../src/runs/launcher.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

/** Tests which nodes get a certificate for joining with their boot script. */

/** Runs `install`. @returns the names of the nodes that have got one */
async function certifiedNodes(cluster: SimulatedCluster): Promise<string[]> {
  const names: string[] = [];
  cluster.onRun = (bundle) => {
    const { node } = JSON.parse(bundle.get("run.json") ?? "");
    const kubeconfig = bundle.get("secrets/discovery.conf");
    assert.notEqual(kubeconfig, undefined, "a boot script refuses a bundle without this file");
    if (kubeconfig?.includes("client-key-data")) names.push(node);
    return true;
  };
  await cluster.succeed("install", "--yes");
  return names.sort();
}

const masters = ["m0", "m1", "m2"];

Deno.test("a worker gets a certificate for joining unless it and the API say that it is a member", async () => {
  const cluster = await SimulatedCluster.install();
  assert.deepEqual(await certifiedNodes(cluster), masters);

  const doubts: Partial<NodeGreeting>[] = [
    { joined: false },
    { unfinished: true },
    { kubeletHasCertificate: false },
  ];
  for (const facts of doubts) {
    cluster.ownState = (name) => name === "w0" ? { facts } : {};
    assert.deepEqual(await certifiedNodes(cluster), [...masters, "w0"], JSON.stringify(facts));
  }

  cluster.ownState = () => ({});
  cluster.answers = { versions: { apiServer: "", nodes: "", etcdFiles: "", upgrading: "" } };
  await assert.rejects(certifiedNodes(cluster), /the list of nodes could not be read/);

  cluster.answers = {};
  cluster.wipe("w0");
  assert.deepEqual(await certifiedNodes(cluster), [...masters, "w0"], "an empty machine");
});
