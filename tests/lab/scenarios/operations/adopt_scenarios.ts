import assert from "node:assert/strict";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { lab, labDefinition, masters, onMachine } from "../../cluster/lab.ts";
import { newerEtcd } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { documentsIn } from "../../../support/json_documents.ts";
import { adoptCustomized } from "./adopt_customized.ts";
import { adopt, defineLogin, makeKubeadmCluster } from "./kubeadm_cluster.ts";
import { oldDefinition, oldRelease } from "./old_release.ts";
import { assertHealthy, killAtStep, measureSeconds, now } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addServiceMetrics, ServiceClient } from "./service_client.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";

/** Tests `hakube adopt` with clusters that kubeadm created without hakube. */
export const adoptScenarios: readonly Scenario[] = [{
  id: "adopt",
  title: "Take over a cluster of kubeadm",
  what:
    "kubeadm has created a cluster of three masters with stacked etcd. It runs a service. hakube takes it over while " +
    "clients use the API and the service. It is killed on the second master, and continues. Then hakube upgrades the " +
    "cluster to the next minor version. The first master is wiped and reinstalled, and a drill stops each master",
  build: [oldRelease.kubernetesVersion],
  run: adoptMasters,
}, {
  id: "adopt-upgrade",
  title: "Upgrade a cluster of kubeadm",
  what:
    "A cluster of kubeadm with one master is taken over, and upgraded to the next minor version",
  build: [oldRelease.kubernetesVersion],
  run: adoptAndUpgrade,
}, {
  id: "adopt-newest",
  title: "Take over a cluster of the newest kubeadm",
  what: "A cluster with one master is taken over with the etcd that the newest kubeadm installs",
  build: [oldRelease.kubernetesVersion],
  run: adoptNewest,
}, {
  id: "adopt-customized",
  title: "Take over a customized cluster of kubeadm",
  what:
    "A master has two addresses, no controlPlaneEndpoint, OIDC, its own encryption, a larger etcd and a static pod " +
    "with the mounts of kube-vip. The pod network is unknown. A manifest, a kubelet and containerd were edited by hand. " +
    "hakube refuses without a change until its hints are followed, and then keeps these settings",
  run: adoptCustomized,
}];

async function adoptMasters(addMetric: AddMetric): Promise<void> {
  const names = [...masters, "w0", "w1"];
  await using admin = await makeKubeadmCluster(names, await oldDefinition("", names));
  const written = await defineLogin(admin, await oldDefinition(admin.key));
  const dryRun = (await admin.succeed(...adopt, "--dry-run", "--json")).stdout;
  assert.ok(documentsIn(dryRun).some(({ kind }) => kind === "AdoptionPlan"));
  assert.equal(await Deno.readTextFile(admin.definitionFile), written);
  await until(180, "all system pods Running", () => admin.findPodProblem());
  const service = await ServiceClient.start(admin);
  const before = await podsOf(admin);

  const start = now();
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const seconds = await measureSeconds(async () => {
    await killAtStep(admin, "etcd", adopt, "m1");
    await admin.succeed(...adopt);
  });
  addMetric("cluster taken over", seconds);
  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  addServiceMetrics(addMetric, await service.assertNoOutage(start));

  await assertHealthy(admin, masters, names.length);
  await assertAdopted(admin);
  assert.deepEqual(await podsOf(admin), before, "pods were replaced");
  await admin.succeed("status");

  // Nothing would start this pod on another node, so hakube would not drain its node.
  await expectSuccess(admin.kubectl("delete", "pod", "client"));
  await upgrade(admin, addMetric, masters, names.length);
  await lab("wipe", "m0");
  await admin.succeed("known-hosts", "forget", "m0");
  const install = ["install", "m0", "--accept-new-host-keys"];
  addMetric("m0 reinstalled", await measureSeconds(() => admin.succeed(...install)));
  await assertHealthy(admin, masters, names.length);
  await admin.succeed("drill", "--yes");
  await ServiceClient.start(admin);
}

/** The IDs of the pods of flannel and of the service, which hakube has no reason to replace. */
async function podsOf(admin: Administrator): Promise<string[]> {
  const pods = ["get", "pods", "--output=jsonpath={.items[*].metadata.uid}"];
  const ids = await Promise.all(
    ["kube-flannel", "default"].map((namespace) =>
      expectSuccess(admin.kubectl(...pods, `--namespace=${namespace}`))
    ),
  );
  return ids.flatMap((text) => text.split(" ")).sort();
}

/** Asserts that the cluster has kept its settings, and that nothing is left to do. */
async function assertAdopted(admin: Administrator): Promise<void> {
  for (const name of masters) {
    const server = await expectSuccess(onMachine(name, "pgrep", "--list-full", "kube-apiserver"));
    assert.match(server, / --event-ttl=2h\s/);
    const keys = await expectSuccess(
      onMachine(name, "find", "/etc/kubernetes/pki", "-name", "*ca.key"),
    );
    assert.equal(keys.trim(), "/etc/kubernetes/pki/ca.key");
  }
  const pods = await expectSuccess(
    admin.kubectl("get", "nodes", "--output=jsonpath={.items[*].status.capacity.pods}"),
  );
  assert.equal(pods, "105 105 105 105 105");
  const { stderr } = await admin.hakube("apply", "--yes");
  assert.match(stderr, /already matches the definition/);
}

async function adoptAndUpgrade(addMetric: AddMetric): Promise<void> {
  const names = ["m0", "w0"];
  await using admin = await makeKubeadmCluster(names, await oldDefinition("", names));
  await defineLogin(admin, await oldDefinition(admin.key));
  addMetric(
    "cluster taken over",
    await measureSeconds(() => admin.succeed(...adopt)),
  );
  await until(180, "all system pods Running", () => admin.findPodProblem());
  await admin.succeed("status");
  await upgrade(admin, addMetric, ["m0"], names.length);
}

async function adoptNewest(addMetric: AddMetric): Promise<void> {
  const names = ["m0", "w0"];
  const versions = { etcdVersion: newerEtcd };
  await using admin = await makeKubeadmCluster(names, await labDefinition("", names, versions));
  // Without a version, hakube would take the newest patch release, which the lab does not have.
  await defineLogin(admin, await labDefinition(admin.key, names, versions), versions);
  addMetric(
    "cluster taken over",
    await measureSeconds(() => admin.succeed(...adopt)),
  );
  await until(180, "all system pods Running", () => admin.findPodProblem());
  await admin.succeed("status");
  const definition = (await admin.succeed("show", "--json")).stdout;
  assert.equal(JSON.parse(definition).etcdVersion, newerEtcd);
}

/** Upgrades an adopted cluster to the lab's current versions. */
async function upgrade(
  admin: Administrator,
  addMetric: AddMetric,
  masters: readonly string[],
  nodeCount: number,
): Promise<void> {
  const definition = JSON.parse(
    (await admin.succeed("show", "--json")).stdout,
  );
  const kubernetesVersion = defaultKubernetes;
  const versions = { kubernetesVersion, etcdVersion: newerEtcd };
  const { mirrors } = await labDefinition("", masters, versions) as typeof definition;
  await admin.define({ ...definition, ...versions, mirrors });
  await admin.succeed("render");
  const command = ["upgrade", "--yes"];
  addMetric("upgraded", await measureSeconds(() => admin.succeed(...command)));
  await assertHealthy(admin, masters, nodeCount);
  const kubelets = ["get", "nodes", "--output=jsonpath={.items[*].status.nodeInfo.kubeletVersion}"];
  const found = await expectSuccess(admin.kubectl(...kubelets));
  assert.deepEqual(found.split(" "), Array(nodeCount).fill(`v${kubernetesVersion}`));
}
