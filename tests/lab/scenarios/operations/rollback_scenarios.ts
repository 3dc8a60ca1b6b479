import assert from "node:assert/strict";
import { parse } from "yaml";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { condaReleases, labVersion, newerEtcd } from "../../../support/lab_versions.ts";
import { Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { labDefinition, labManifest, masters } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { oneWorkerCluster } from "./cluster_shapes.ts";
import { oldRelease } from "./old_release.ts";
import { killAtStep, measureSeconds } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";
import { assertRuns, expectFailure, nodesWith, olderCluster } from "./versions_in_use.ts";

const { kubernetesVersion: oldMinor } = oldRelease;
const [oldPatch, newPatch = ""] = [labVersion("earlier_patch"), condaReleases.at(-1)];

/** Tests the ways back from an upgrade. */
export const rollbackScenarios: readonly Scenario[] = [{
  id: "rollback-halfway",
  title: "Take back an upgrade that stopped halfway",
  what:
    "hakube is killed while it gives the second master the next minor release. One command takes the cluster " +
    "back. A file in a volume is unchanged",
  build: [oldMinor],
  cluster: olderCluster,
  run: rollBackHalfway,
}, {
  id: "rollback",
  title: "Take back a complete upgrade",
  what:
    "Kubernetes and etcd get their next minor releases, and go back. A download that fails stops nothing. hakube " +
    "is killed while the masters are stopped, and continues. A file in a volume is unchanged",
  build: [oldMinor],
  cluster: olderCluster,
  run: rollBackMinor,
}, {
  id: "rollback-patch",
  title: "Take back a patch release",
  what:
    "A cluster gets a newer patch release and goes back node by node, while a client reads and writes. hakube " +
    "is killed at the second master, and continues",
  build: [oldPatch, newPatch],
  cluster: { ...oneWorkerCluster, changes: { kubernetesVersion: oldPatch } },
  leaves: "nothing",
  run: rollBackPatch,
}];

const rollback = ["rollback", "--confirm", "lab"];

async function rollBackHalfway(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const before = admin.definition;
  await startStore(admin);
  await admin.redefine({ kubernetesVersion: defaultKubernetes });
  await killAtStep(admin, "control-plane", ["upgrade", "--render", "--yes"], "m1");
  await writeAfterUpgrade(admin, "halfway");
  await expectFailure(admin.hakube("rollback", "--yes"), 2, /is lost[^]*add --confirm lab/);
  addMetric("rollback", await measureSeconds(() => admin.succeed(...rollback)));
  assert.deepEqual(
    parse(await Deno.readTextFile(admin.definitionFile)),
    JSON.parse(JSON.stringify(before)),
  );
  await admin.define(before);
  await assertBack(admin, "halfway");
}

async function rollBackMinor(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const before = admin.definition;
  await startStore(admin);
  await admin.define(
    await labDefinition(admin.key, undefined, {
      kubernetesVersion: defaultKubernetes,
      etcdVersion: newerEtcd,
    }),
  );
  await admin.succeed("upgrade", "--render", "--yes", "--max-unavailable", "100%");
  await writeAfterUpgrade(admin, "complete");

  // The lab's mirror has its own checksum for each etcd, and the definition still names that of the new one.
  await expectFailure(admin.hakube(...rollback), 6, /does not have the expected checksum/);
  assert.deepEqual(await nodesWith(admin, oldMinor), []);
  await admin.define({ ...before, etcdVersion: labVersion("etcd") });
  const seconds = await measureSeconds(async () => {
    await killAtStep(admin, "packages", [...rollback, "--render"], "m1");
    await admin.succeed(...rollback);
  });
  addMetric("rollback", seconds);
  for (const name of masters) {
    const status = await expectSuccess(etcdctl(name, "endpoint", "status"));
    assert.ok(status.includes(`, ${labVersion("etcd")},`), status);
  }
  await assertBack(admin, "complete");
}

async function rollBackPatch(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  await admin.redefine({ kubernetesVersion: newPatch });
  await admin.succeed("upgrade", "--render", "--yes");
  assert.deepEqual(await nodesWith(admin, oldPatch), []);
  const seconds = await measureSeconds(async () => {
    await killAtStep(admin, "control-plane", ["rollback", "--yes"], "m1");
    await admin.succeed("rollback", "--yes");
  });
  addMetric("rollback", seconds);
  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  await assertRuns(admin, oldPatch);
}

/** Starts an application with a persistent volume on w0. */
async function startStore(admin: Administrator): Promise<void> {
  await admin.apply(await labManifest(new URL("store.yaml", import.meta.url)));
  await inStore(admin, "true");
}

/** This also proves that an API server may talk to the kubelet. */
async function inStore(admin: Administrator, command: string): Promise<void> {
  await until(180, command, async () => {
    const { code, stderr } = await admin.kubectl(
      "exec",
      "deployment/store",
      "--",
      "bash",
      "-c",
      command,
    );
    return code === 0 ? undefined : stderr;
  });
}

async function writeAfterUpgrade(admin: Administrator, word: string): Promise<void> {
  await inStore(admin, `echo ${word} >/data/file`);
  await expectSuccess(admin.kubectl("create", "configmap", word));
}

async function assertBack(admin: Administrator, word: string): Promise<void> {
  await assertRuns(admin, oldMinor);
  await inStore(admin, `[ "$(</data/file)" = ${word} ]`);
  assert.match((await admin.kubectl("get", "configmap", word)).stderr, /NotFound/);
  assert.match(
    (await admin.hakube(...rollback)).stderr,
    /all nodes already have the versions from before/,
  );
}
