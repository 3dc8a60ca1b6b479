import assert from "node:assert/strict";
import { stringify } from "yaml";
import { clusterSettings } from "../../src/assets/cluster_settings.ts";
import { valueAt } from "../../src/definition/json_path.ts";
import { isNewDefault } from "../../src/earlier/defaults.ts";
import { adoptableCluster } from "../support/fakes/adoptable_cluster.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

/** Tests how a running cluster gets the limits that its `evictionHard` has removed. */

const evictionHard = { "memory.available": "500Mi" };
const added = /kubelet\.evictionHard\.nodefs\.available \(new default\): no value → 10%/;

Deno.test("apply names the limits that come back as new defaults", async () => {
  const kubelet = (more: object) => ({
    kubeadm: { kubeletConfiguration: { evictionHard, ...more } },
  });
  // This gives the kubelets only the one limit, as earlier releases did.
  const cluster = await SimulatedCluster.install(
    undefined,
    kubelet({ mergeDefaultEvictionSettings: false }),
  );
  await cluster.edit(kubelet({}));
  const { stderr } = await cluster.succeed("apply", "--yes");
  assert.match(stderr, added);
  assert.doesNotMatch(stderr, /memory\.available/);
  assert.match(
    JSON.stringify(clusterSettings(cluster.plan)["kubelet"]),
    /"memory.available":"500Mi"/,
  );
  assert.match((await cluster.succeed("apply", "--yes")).stderr, /already matches/);
  const name = "kubelet.evictionHard.memory.available";
  assert.equal(isNewDefault({ name, from: undefined }, cluster.plan), false);
});

Deno.test("adopt keeps the cluster's limit, names the others, and leaves a misspelled key out", async () => {
  const cluster = await adoptableCluster();
  const kubelet = stringify({ cgroupDriver: "systemd", evictionHard, maxPod: 1 });
  const { items } = JSON.parse(`${valueAt(cluster.answers, ["stored", "objects"])}`);
  items[1].data.kubelet = kubelet;
  Object.assign(cluster.answers.settings ?? {}, { kubelet });
  Object.assign(cluster.answers.stored ?? {}, { objects: JSON.stringify({ items }) });
  const { code, stderr } = await cluster.run(["adopt", "/other/cluster.json", "--yes"], {});
  assert.equal(code, 0, stderr);
  assert.match(stderr, /nodefs\.available.*10%/);
  const { kubeadm } = JSON.parse(
    cluster.files.text("/other/cluster.json")?.replaceAll(/^\s*\/\/.*/gm, "") ?? "",
  );
  assert.deepEqual(kubeadm.kubeletConfiguration, { evictionHard });
});
