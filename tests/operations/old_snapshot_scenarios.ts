import assert from "node:assert/strict";
import { type Administrator, etcdctl, expectSuccess } from "../e2e/administrator.ts";
import { addressOf, labDefinition, masters, onMachine } from "../e2e/lab.ts";
import { until } from "../e2e/timeline.ts";
import { outputOf } from "../run_program.ts";
import {
  installCluster,
  killAtStep,
  measureSeconds,
  untilHealthyStatus,
  withSettings,
} from "./running_cluster.ts";
import type { AddMetric, Scenario } from "./scenario.ts";
import { ServiceClient } from "./service_client.ts";
import { wipe } from "./snapshot_cluster.ts";
import {
  addClientMetrics,
  assertNothingLost,
  combineReports,
  SteadyClient,
} from "./steady_client.ts";

/** Tests snapshots and assets that are older than the keys or the settings of their cluster. */
export const oldSnapshotScenarios: readonly Scenario[] = [{
  id: "restore-rotated",
  title: "Restore a snapshot with old keys",
  what:
    "After a snapshot, hakube replaces all keys and the CAs, and changes settings. Then it restores the snapshot, is " +
    "killed, and continues. A client reads and writes. The restore takes its writes back, and it loses none afterwards",
  run: restoreRotated,
}, {
  id: "restore-address",
  title: "Restore a snapshot with an old address",
  what:
    "After a snapshot, the API gets another address, and a flag and a kubelet setting change. hakube restores the " +
    "snapshot, and a new Service works",
  run: restoreAddress,
}, {
  id: "old-assets",
  title: "Refuse old assets",
  what:
    "A master loses its disk after a key was replaced. hakube refuses to install it with a copy of the assets from " +
    "before, and installs it with the current ones",
  run: refuseOldAssets,
}];

const restore = ["etcd", "restore", "cluster.json", "old.db", "--confirm", "lab"];
const settings = { arguments: { "event-ttl": "2h" }, kubelet: { maxPods: 123 } };

async function restoreRotated(addMetric: AddMetric): Promise<void> {
  const names = [...masters, "w0"];
  await using admin = await installCluster(names);
  const hakube = (...words: string[]) => expectSuccess(admin.hakube(...words));
  const kubeconfig = `${admin.directory}/kubeconfig`;
  await createSecrets(admin);
  const oldClient = await SteadyClient.start(kubeconfig);
  await hakube("etcd", "snapshot", "cluster.json", "old.db");
  for (const key of ["ssh-keys", "encryption-key", "ca"]) {
    await hakube("rotate", key, "cluster.json");
  }
  const reports = [await oldClient.stop()];
  await hakube("kubeconfig", "cluster.json", "--output", kubeconfig, "--force");
  const client = await SteadyClient.start(kubeconfig);
  for (const key of ["ca", "service-account-key"]) {
    await hakube("rotate", key, "cluster.json", "--finish");
  }
  await change(admin, withSettings(await labDefinition(admin.key, names), settings));
  await assertRotationsTookSnapshots(admin);
  reports.push(await client.report());

  const { differences } = JSON.parse(
    await hakube("etcd", "verify", "cluster.json", "old.db", "--json"),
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
    assert.match((await admin.hakube("status", "cluster.json")).stdout, /to finish the restore/);
    await hakube(...restore);
  });
  addMetric("restore, resumed after it was killed", seconds);
  assert.equal((await client.report()).lost.length, 1);
  await assertSecretsAreCurrent(admin);
  await assertCurrentSettings(admin);
  await hakube("verify", "cluster.json");
  reports.push(await client.stop());
  const report = combineReports(reports);
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
}

/** Creates a Secret with a password, and one with a token. */
async function createSecrets(admin: Administrator): Promise<void> {
  await expectSuccess(
    admin.kubectl("create", "secret", "generic", "old", "--from-literal=key=old"),
  );
  await admin.apply(JSON.stringify({
    apiVersion: "v1",
    kind: "Secret",
    type: "kubernetes.io/service-account-token",
    metadata: { name: "token", annotations: { "kubernetes.io/service-account.name": "default" } },
  }));
  await until(60, "a token", async () => await read(admin, "token", "token") ? undefined : "none");
}

async function read(admin: Administrator, secret: string, key: string): Promise<string> {
  const words = ["get", "secret", secret, `--output=jsonpath={.data.${key}}`];
  return atob(await expectSuccess(admin.kubectl(...words)));
}

async function change(admin: Administrator, definition: object): Promise<void> {
  await admin.define(definition);
  await expectSuccess(admin.hakube("render", "cluster.json"));
  await expectSuccess(admin.hakube("apply", "cluster.json", "--yes"));
}

async function assertRotationsTookSnapshots(admin: Administrator): Promise<void> {
  const files = (await Array.fromAsync(Deno.readDir(`${admin.directory}/snapshots`)))
    .map(({ name }) => name).filter((name) => name.endsWith(".db")).sort();
  assert.equal(files.length, 4);
  const verify = ["etcd", "verify", "cluster.json", `snapshots/${files.at(-1)}`, "--json"];
  const { secret, differences } = JSON.parse(await expectSuccess(admin.hakube(...verify)));
  assert.equal(secret.keyName, "key2");
  assert.deepEqual([differences.oldKeys, differences.outdatedTokens, differences.otherCA], [
    [],
    0,
    false,
  ]);
}

/** The old Secrets work, and neither etcd nor a master has the old key. */
async function assertSecretsAreCurrent(admin: Administrator): Promise<void> {
  assert.equal(await read(admin, "old", "key"), "old");
  const spec = { token: await read(admin, "token", "token") };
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
  assert.match((await admin.hakube("apply", "cluster.json")).stderr, /already matches/);
  return stored;
}

async function restoreAddress(addMetric: AddMetric): Promise<void> {
  const names = ["m0", "w0"];
  const local = { masterLoadBalancerAddress: undefined, loadBalancer: { type: "local" } };
  await using admin = await installCluster(names, local);
  await expectSuccess(admin.hakube("etcd", "snapshot", "cluster.json", "old.db"));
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
  addMetric("restore", await measureSeconds(() => expectSuccess(admin.hakube(...restore))));
  const stored = await assertCurrentSettings(admin);
  assert.ok(stored.includes(`server: https://${masterLoadBalancerAddress}`), stored);

  // With a change that is not applied yet, the restore leaves all settings to apply.
  await admin.define(withSettings(definition, { ...settings, kubelet: { maxPods: 124 } }));
  await expectSuccess(admin.hakube("render", "cluster.json"));
  assert.match((await admin.hakube(...restore)).stderr, /settings of the snapshot: hakube apply/);
  await until(180, "all nodes Ready", () => admin.findNodeProblem(names.length));
  await change(admin, withSettings(definition, settings));
  await assertCurrentSettings(admin);
}

async function refuseOldAssets(addMetric: AddMetric): Promise<void> {
  await using admin = await installCluster(masters);
  await outputOf(["cp", "--archive", `${admin.directory}/assets`, `${admin.directory}/copy`]);
  await expectSuccess(admin.hakube("rotate", "service-account-key", "cluster.json", "--finish"));
  const publicKey = "/etc/kubernetes/pki/sa.pub";
  const oldKey = await Deno.readTextFile(`${admin.directory}/copy/pki/kubernetes/sa.pub`);
  await expectSuccess(onMachine("m2", "bash", "-c", `printf %s "$0" >${publicKey}`, oldKey));
  const status = await admin.hakube("status", "cluster.json");
  assert.equal(status.code, 7);
  assert.match(status.stdout, /m2: .*has another service account key than other masters/);
  const wrongMaster = await admin.hakube("install", "cluster.json", "m2");
  assert.match(wrongMaster.stderr, /most masters agree, but not "m2".*\n.*hakube reset/);
  await expectSuccess(admin.hakube("reset", "cluster.json", "m2", "--yes"));

  await wipe(["m2"]);
  const install = ["install", "cluster.json", "m2", "--accept-new-host-keys"];
  const copy = ["--assets-dir", "copy"];
  for (const assets of [copy, []]) {
    await expectSuccess(admin.hakube("known-hosts", "forget", "cluster.json", "m2", ...assets));
  }
  const refused = await admin.hakube(...install, ...copy);
  assert.equal(refused.code, 4, refused.stderr);
  assert.match(refused.stderr, /these assets are an old copy.*service account key/);
  assert.equal((await onMachine("m2", "test", "-e", publicKey)).code, 1);
  const backup = await admin.hakube("etcd", "snapshot", "cluster.json", "--quiet", ...copy);
  assert.equal(backup.code, 0, backup.stderr);
  assert.match(backup.stderr, /^warning: these assets are an old copy/);
  addMetric(
    "master installed",
    await measureSeconds(() => expectSuccess(admin.hakube(...install))),
  );
  await untilHealthyStatus(admin, 120);
}
