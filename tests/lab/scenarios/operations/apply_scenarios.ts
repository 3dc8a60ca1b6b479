import assert from "node:assert/strict";
import { type Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, lab, labDefinition, masters, onMachine } from "../../cluster/lab.ts";
import { condaReleases, labVersion } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { oneWorkerCluster } from "./cluster_shapes.ts";
import {
  assertHealthy,
  installCluster,
  killAtStep,
  type LabSettings,
  measureSeconds,
  untilHealthyStatus,
  withSettings,
} from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";

/** The lab does not have to compile these. */
const [installed = "", upgraded = ""] = condaReleases.slice(-2);

const { names } = oneWorkerCluster;

/** Tests changes to the settings of a cluster in use. */
export const applyScenarios: readonly Scenario[] = [{
  id: "apply",
  title: "Change settings",
  what:
    "An API server flag changes on three masters, and settings of the kubelets and of kube-proxy on all nodes. All " +
    "Secrets are encrypted, which they were not before. hakube is killed on the second master, and continues. A " +
    "client reads and writes",
  cluster: { names, changes: { encryptionAtRest: false } },
  leaves: "nothing",
  run: changeSettings,
}, {
  id: "apply-undo",
  title: "Reject settings",
  what:
    "hakube refuses to remove an API server flag that was added by hand. With a wrong flag, the first master gets " +
    "its old settings back, and the others stay as they are. A correct definition can be applied afterwards. A " +
    "client reads and writes",
  cluster: oneWorkerCluster,
  leaves: "nothing",
  run: rejectSettings,
}, {
  id: "apply-together",
  title: "Replace a master, change a flag and upgrade",
  what:
    "The disk of a master is wiped. One `apply` renders the changed definition, replaces the master, changes an API " +
    "server flag and upgrades Kubernetes by a minor release. It logs in to each node once. A client reads and writes",
  build: [installed, upgraded],
  run: changeEverything,
}];

const apply = ["apply", "--yes"];

/** Changes the definition, and renders it. Encryption is on afterwards. */
async function changeDefinition(admin: Administrator, settings: LabSettings): Promise<void> {
  await admin.define(withSettings({ ...admin.definition, encryptionAtRest: undefined }, settings));
  await admin.succeed("render");
}

/** Returns the masters whose API server runs with an argument. */
async function mastersWith(argument: string): Promise<string[]> {
  const commands = await Promise.all(
    masters.map((name) => expectSuccess(onMachine(name, "pgrep", "--list-full", "kube-apiserver"))),
  );
  return masters.filter((_, index) => commands[index]?.split(/\s/).includes(argument));
}

async function changeSettings(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const nothing = await admin.succeed(...apply);
  assert.match(nothing.stderr, /already matches the definition/);
  await createSecret(admin, "old");
  assert.match(await storedSecret("old"), /^k8s\0/);

  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  await changeDefinition(admin, {
    arguments: { "event-ttl": "2h" },
    kubelet: { maxPods: 123 },
    kubeProxy: { iptables: { minSyncPeriod: "2s" } },
  });
  const seconds = await measureSeconds(async () => {
    await killAtStep(admin, "control-plane", apply, "m1");
    await admin.succeed(...apply);
  });
  addMetric("settings changed on all nodes", seconds);
  const report = await client.stop();
  addClientMetrics(addMetric, report);

  assert.deepEqual(await mastersWith("--event-ttl=2h"), masters);
  const pods = await expectSuccess(
    admin.kubectl("get", "nodes", "--output=jsonpath={.items[*].status.capacity.pods}"),
  );
  assert.equal(pods, names.map(() => "123").join(" "));
  const kubeProxy = ["--namespace=kube-system", "get", "configmap", "kube-proxy"];
  assert.match(
    await expectSuccess(admin.kubectl(...kubeProxy, "--output=yaml")),
    /minSyncPeriod: 2s/,
  );
  await createSecret(admin, "new");
  for (const name of ["old", "new"]) await assertEncrypted(admin, name);
  await assertHealthy(admin, masters, names.length);
  assert.match((await admin.hakube(...apply)).stderr, /already matches the definition/);
  assertNothingLost(report);
  assert.deepEqual(report.failed, []);
}

async function createSecret(admin: Administrator, name: string): Promise<void> {
  const create = ["create", "secret", "generic", name, "--from-literal=key=plain"];
  await expectSuccess(admin.kubectl(...create));
}

/** Returns what etcd has stored for a Secret. */
async function storedSecret(name: string): Promise<string> {
  const key = `/registry/secrets/default/${name}`;
  return await expectSuccess(etcdctl("m0", "get", "--print-value-only", key));
}

/** Asserts that a Secret is encrypted in etcd, and that every API server can read it. */
async function assertEncrypted(admin: Administrator, name: string): Promise<void> {
  assert.match(await storedSecret(name), /^k8s:enc:secretbox:v1:key1:/);
  for (const master of masters) {
    const secret = ["get", "secret", name, "--output=jsonpath={.data.key}"];
    const server = `--server=https://${addressOf(master)}:6443`;
    assert.equal(atob(await expectSuccess(admin.kubectl(...secret, server))), "plain");
  }
}

async function rejectSettings(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const manual = "--max-requests-inflight=500";
  const edit =
    `sed 's/^    - --allow-privileged=true$/&\\n    - ${manual}/' $1 >/run/edited && mv /run/edited $1`;
  const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
  await expectSuccess(onMachine("m1", "bash", "-c", edit, "-", manifest));
  await until(120, "the flag on m1", async () => {
    const found = await mastersWith(manual).catch(() => []);
    return found.length === 1 ? undefined : "no such flag yet";
  });
  await assertHealthy(admin, masters, names.length);
  await changeDefinition(admin, { arguments: { "event-ttl": "3h" } });
  const refused = await admin.fail(7, ...apply);
  assert.match(refused.stderr, /m1: --max-requests-inflight=500 in \/etc\/kubernetes\/manifests/);
  assert.deepEqual(await mastersWith("--event-ttl=3h"), []);

  await changeDefinition(admin, {
    arguments: { "max-requests-inflight": "500", "max-mutating-requests-inflight": "no number" },
  });
  let failed = { code: 0, stderr: "" };
  const seconds = await measureSeconds(async () => failed = await admin.hakube(...apply));
  addMetric("wrong setting undone", seconds);
  assert.equal(failed.code, 6, failed.stderr);
  assert.match(failed.stderr, /kube-apiserver did not start with its new settings/);
  await assertHealthy(admin, masters, names.length);
  assert.deepEqual(await mastersWith(manual), ["m1"]);

  await changeDefinition(admin, { arguments: { "max-requests-inflight": "500" } });
  await admin.succeed(...apply);
  assert.deepEqual(await mastersWith(manual), masters);
  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  assert.deepEqual(report.failed, []);
}

async function changeEverything(addMetric: AddMetric): Promise<void> {
  const versions = (kubernetesVersion: string) => ({
    kubernetesVersion,
    etcdVersion: labVersion("etcd"),
  });
  await using admin = await installCluster(names, versions(installed));
  await lab("wipe", "m2");
  await admin.succeed("known-hosts", "forget", "m2");
  const definition = { ...await labDefinition(admin.key, names), ...versions(upgraded) };
  await admin.define(withSettings(definition, { arguments: { "event-ttl": "2h" } }));

  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const before = await countLogins();
  const seconds = await measureSeconds(() =>
    admin.succeed(...apply, "--render", "--accept-new-host-keys")
  );
  const logins = (await countLogins()).map((count, index) => count - (before[index] ?? 0));
  const report = await client.stop();
  addMetric("all changes", seconds);
  addClientMetrics(addMetric, report);

  assert.deepEqual(logins, names.map(() => 1));
  assertNothingLost(report);
  assert.deepEqual(await mastersWith("--event-ttl=2h"), masters);
  await assertHealthy(admin, masters, names.length);
  const kubelets = ["get", "nodes", "--output=jsonpath={.items[*].status.nodeInfo.kubeletVersion}"];
  assert.equal(
    await expectSuccess(admin.kubectl(...kubelets)),
    names.map(() => `v${upgraded}`).join(" "),
  );
  await untilHealthyStatus(admin, 120);
  assert.match((await admin.hakube(...apply)).stderr, /already matches the definition/);
}

/** How many logins the SSH server of each node has accepted. */
function countLogins(): Promise<number[]> {
  return Promise.all(names.map(async (name) => {
    const journal = await expectSuccess(
      onMachine(name, "journalctl", "--unit=ssh", "--output=cat"),
    );
    return journal.match(/^Accepted /gm)?.length ?? 0;
  }));
}
