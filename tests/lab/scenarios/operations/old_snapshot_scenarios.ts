import assert from "node:assert/strict";
import { type Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, labDefinition, masters, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { oneWorkerCluster } from "./cluster_shapes.ts";
import { newCAs, newKeys } from "./rotation_scenarios.ts";
import { killAtStep, measureSeconds, untilHealthyStatus, withSettings } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { ServiceClient } from "./service_client.ts";
import { wipe } from "./snapshot_cluster.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";
import { readSecret } from "./stored_secrets.ts";

/** Tests snapshots and assets that are older than the keys or the settings of their cluster. */
export const oldSnapshotScenarios: readonly Scenario[] = [{
  id: "restore-rotated",
  title: "Restore a snapshot with old keys",
  what:
    "All keys and the CAs were replaced after a snapshot, and settings change. hakube restores the snapshot, is " +
    "killed, and continues. A client reads and writes. The restore takes its writes back, and it loses none afterwards",
  cluster: oneWorkerCluster,
  follows: [newKeys, newCAs],
  run: restoreRotated,
}, {
  id: "restore-address",
  title: "Restore a snapshot with an old address",
  what:
    "After a snapshot, the API gets another address, and a flag and a kubelet setting change. hakube restores the " +
    "snapshot, and a new Service works",
  cluster: { names: ["m0", "w0"], changes: { loadBalancer: { type: "local" } } },
  leaves: "nothing",
  run: restoreAddress,
}, {
  id: "old-assets",
  title: "Refuse old assets",
  what:
    "A master loses its disk after keys were replaced. hakube refuses to install it with a copy of the assets from " +
    "before, and installs it with the current ones",
  cluster: oneWorkerCluster,
  follows: [newKeys],
  run: refuseOldAssets,
}];

const restore = ["etcd", "restore", "old.db", "--confirm", "lab"];
const settings = { arguments: { "event-ttl": "2h" }, kubelet: { maxPods: 123 } };

async function restoreRotated(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await assertRotationsTookSnapshots(admin);
  await change(admin, withSettings(admin.definition, settings));
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);

  const { differences } = JSON.parse(
    (await admin.succeed("etcd", "verify", "old.db", "--json")).stdout,
  );
  assert.deepEqual(differences, {
    missingKeys: [],
    oldKeys: ["key1"],
    outdatedSecrets: 2,
    outdatedTokens: 1,
    otherCA: true,
    joinTokens: false,
    settings: ["--event-ttl", "kubelet.maxPods"],
  });
  const seconds = await measureSeconds(async () => {
    await killAtStep(admin, "secrets", restore);
    assert.match((await admin.hakube("status")).stdout, /to finish the restore/);
    await admin.succeed(...restore);
  });
  addMetric("restore, resumed after it was killed", seconds);
  assert.equal((await client.report()).lost.length, 1);
  await assertSecretsAreCurrent(admin);
  await assertCurrentSettings(admin);
  await admin.succeed("verify");
  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
}

async function change(admin: Administrator, definition: object): Promise<void> {
  await admin.define(definition);
  await admin.succeed("render");
  await admin.succeed("apply", "--yes");
}

async function assertRotationsTookSnapshots(admin: Administrator): Promise<void> {
  const files = (await Array.fromAsync(Deno.readDir(`${admin.directory}/snapshots`)))
    .map(({ name }) => name).filter((name) => name.endsWith(".db")).sort();
  assert.equal(files.length, 5);
  const verify = ["etcd", "verify", `snapshots/${files.at(-1)}`, "--json"];
  const { secret, differences } = JSON.parse((await admin.succeed(...verify)).stdout);
  assert.equal(secret.keyName, "key2");
  assert.deepEqual([differences.oldKeys, differences.outdatedTokens, differences.otherCA], [
    [],
    0,
    false,
  ]);
}

/** The old Secrets work, and neither etcd nor a master has the old key. */
async function assertSecretsAreCurrent(admin: Administrator): Promise<void> {
  assert.equal(await readSecret(admin, "old", "key"), "old");
  const spec = { token: await readSecret(admin, "token", "token") };
  const review = `${admin.directory}/review.json`;
  const document = { apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", spec };
  await Deno.writeTextFile(review, JSON.stringify(document));
  const answer = admin.kubectl("create", "-f", review, "--output=jsonpath={.status.authenticated}");
  assert.equal(await expectSuccess(answer), "true");
  const stored = await expectSuccess(etcdctl("m0", "get", "--prefix", "/registry/secrets/"));
  assert.deepEqual(stored.match(/secretbox:v1:\w+/g), ["secretbox:v1:key2", "secretbox:v1:key2"]);
  for (const name of masters) {
    const keys = onMachine(
      name,
      "grep",
      "-o",
      "name: key.",
      "/etc/kubernetes/encryption/config.yaml",
    );
    assert.equal(await expectSuccess(keys), "name: key2\n");
  }
}

/** The cluster stores the settings of the definition, a new Service works, and hakube has nothing left to do. */
async function assertCurrentSettings(admin: Administrator): Promise<string> {
  const get = ["get", "configmap", "kubeadm-config", "kubelet-config", "kube-proxy"];
  const stored = await expectSuccess(admin.kubectl(...get, "-n", "kube-system", "-o", "yaml"));
  assert.match(stored, /event-ttl.*maxPods: 123/s);
  await untilHealthyStatus(admin, 300);
  await ServiceClient.start(admin);
  assert.match((await admin.hakube("apply")).stderr, /already matches/);
  return stored;
}

async function restoreAddress(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const names = ["m0", "w0"];
  await admin.succeed("etcd", "snapshot", "old.db");
  const fresh = await admin.hakube(...restore, "--dry-run");
  assert.doesNotMatch(fresh.stderr, /has changed since|cannot read/);
  const masterLoadBalancerAddress = `${addressOf("m0")}:6443`;
  const definition = { ...await labDefinition(admin.key, names), masterLoadBalancerAddress };
  await change(admin, withSettings(definition, settings));
  const plan = await admin.hakube(...restore, "--dry-run");
  assert.match(
    plan.stderr,
    /definition: masterLoadBalancerAddress, --event-ttl, kubelet.maxPods$/m,
  );
  addMetric("restore", await measureSeconds(() => admin.succeed(...restore)));
  const stored = await assertCurrentSettings(admin);
  assert.ok(stored.includes(`server: https://${masterLoadBalancerAddress}`), stored);

  // With a change that is not applied yet, the restore leaves all settings to apply.
  await admin.define(withSettings(definition, { ...settings, kubelet: { maxPods: 124 } }));
  await admin.succeed("render");
  const { stderr } = await admin.succeed(...restore);
  assert.match(
    stderr,
    /settings of the snapshot: hakube apply.*\nUntil then, kube-proxy has the old/,
  );
  await until(180, "all nodes Ready", () => admin.findNodeProblem(names.length));
  await change(admin, withSettings(definition, settings));
  await assertCurrentSettings(admin);
}

async function refuseOldAssets(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const publicKey = "/etc/kubernetes/pki/sa.pub";
  const oldKey = await Deno.readTextFile(`${admin.directory}/old-assets/pki/kubernetes/sa.pub`);
  await expectSuccess(onMachine("m2", "bash", "-c", `printf %s "$0" >${publicKey}`, oldKey));
  const status = await admin.fail(7, "status");
  assert.match(status.stdout, /m2: .*has another service account key than other masters/);
  const wrongMaster = await admin.hakube("install", "m2");
  assert.match(
    wrongMaster.stderr,
    /the keys on "m2" are not those of the assets.*\n.*hakube reset/,
  );
  await admin.succeed("reset", "m2", "--yes");

  await wipe(["m2"]);
  const install = ["install", "m2", "--accept-new-host-keys"];
  const copy = ["--assets-dir", "old-assets"];
  for (const assets of [copy, []]) {
    await admin.succeed("known-hosts", "forget", "m2", ...assets);
  }
  const refused = await admin.fail(4, ...install, ...copy);
  assert.match(refused.stderr, /these assets are an old copy.*service account key/);
  assert.equal((await onMachine("m2", "test", "-e", publicKey)).code, 1);
  const backup = await admin.succeed("etcd", "snapshot", "backup.db", "--quiet", ...copy);
  assert.match(backup.stderr, /^warning: these assets are an old copy/);
  addMetric(
    "master installed",
    await measureSeconds(() => admin.succeed(...install)),
  );
}
