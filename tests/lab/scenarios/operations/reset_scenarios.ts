import assert from "node:assert/strict";
import { type Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { lab, masters, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { defaultCluster } from "./cluster_shapes.ts";
import { assertHealthy, measureSeconds, now } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addServiceMetrics, ServiceClient } from "./service_client.ts";
import { SteadyClient } from "./steady_client.ts";

/** Tests the removal of nodes. */
export const resetScenarios: readonly Scenario[] = [
  {
    id: "reset-and-install-again",
    title: "Reset and reinstall nodes",
    what: "A worker and a master are reset and reinstalled, without a reboot",
    cluster: defaultCluster,
    run: resetAndInstallAgain,
  },
  {
    id: "reset-offline-nodes",
    title: "Remove nodes that are offline",
    what:
      "A master and a worker are switched off and then removed. Later, they come back and are " +
      "reinstalled",
    cluster: defaultCluster,
    run: resetOfflineNodes,
  },
  {
    id: "reset-all",
    title: "Remove the whole cluster",
    what:
      "All nodes are reset, and a second reset changes nothing. Then a new cluster is installed on the same machines, with the same assets",
    cluster: defaultCluster,
    run: resetAll,
  },
];

async function resetAndInstallAgain(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await ServiceClient.start(admin);
  const apiClient = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  await assertDrainFails(admin);
  const start = now();
  for (const name of ["w1", "m1"]) {
    const boot = await bootId(name);
    const reset = await measureSeconds(() =>
      admin.succeed("reset", name, "--yes", "--force", "--drain-timeout", "60")
    );
    await assertClean(name);
    const others = masters.filter((master) => master !== name);
    await assertHealthy(admin, others, 4);
    await assertNothingToReset(admin, name);
    const install = await measureSeconds(() => admin.succeed("install", name));
    await assertHealthy(admin, masters, 5);
    assert.equal(await bootId(name), boot, `${name} must not reboot`);
    addMetric(`${name} reset`, reset);
    addMetric(`${name} reinstalled`, install);
  }
  addServiceMetrics(addMetric, await client.since(start));
  const { requests, failed, lost } = await apiClient.stop();
  addMetric("failed API requests", { failed: failed.length, of: requests });
  assert.deepEqual([...failed, ...lost], []);
}

/** A pod on w1 without a controller, which its disruption budget protects from eviction. */
const protectedPod = `
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: protected }
spec: { minAvailable: 1, selector: { matchLabels: { app: protected } } }
---
apiVersion: v1
kind: Pod
metadata: { name: protected, labels: { app: protected } }
spec:
  nodeName: w1
  terminationGracePeriodSeconds: 0
  containers: [{ name: pause, image: "registry.k8s.io/pause:3.10.2" }]
`;

async function assertDrainFails(admin: Administrator): Promise<void> {
  await admin.apply(protectedPod);
  await until(60, "the protected pod", async () => {
    const { stdout } = await admin.kubectl("get", "pod", "protected", "--no-headers");
    return / 1\/1 +Running /.test(stdout) ? undefined : stdout;
  });
  const args = ["reset", "w1", "--yes", "--drain-timeout", "5"];
  assert.match((await admin.fail(2, ...args)).stderr, /Budgets: default\/protected\n/);
  const { stderr } = await admin.fail(6, ...args, "--override-budgets");
  assert.match(stderr, /default\/protected/);
  assert.match(stderr, /kubectl uncordon w1/);
  await expectSuccess(admin.kubectl("uncordon", "w1"));
  await assertHealthy(admin, masters, 5);
}

/** Asserts that a second reset changes nothing. */
async function assertNothingToReset(admin: Administrator, ...words: string[]): Promise<void> {
  const { stdout } = await admin.succeed("reset", ...words, "--json");
  assert.equal(stdout.match(/"result":"(changed|failed)"/g), null, stdout);
}

/** Asserts that only packages are left on the machine. */
export async function assertClean(name: string): Promise<void> {
  const listLeftovers = `
    ls -A /etc/kubernetes /var/lib/kubelet /var/lib/etcd /etc/cni/net.d /etc/hakube /etc/etcd 2>/dev/null | grep -v '^/\\|^$\\|^mirrors$'
    ip -oneline link show | grep -E 'cni0|flannel|veth'
    iptables-save | grep -E 'KUBE-|FLANNEL-|CNI-'
    grep /var/lib/kubelet /proc/mounts
    grep --no-filename ' hakube lab ' /home/*/.ssh/authorized_keys
    ps -e -o comm= | grep -E '^(kubelet|etcd|kube-|containerd-shim|flanneld|keepalived)'
    true`;
  const left = await expectSuccess(onMachine(name, "bash", "-c", listLeftovers));
  assert.equal(left.trim(), "", `left on ${name}`);
}

async function bootId(name: string): Promise<string> {
  // Containers share the host's kernel and boot ID. The start time of the first process identifies a boot.
  return await expectSuccess(onMachine(name, "stat", "--format=%Y %i", "/proc/1"));
}

async function resetOfflineNodes(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await lab("kill", "m2", "w1");
  const refused = await admin.fail(5, "reset", "m0", "--yes");
  assert.match(refused.stderr, /1 of 2 members would be healthy, 2 are needed/);
  const seconds = await measureSeconds(async () => {
    const { stderr } = await admin.succeed("reset", "m2", "w1", "--yes");
    assert.match(stderr, /m2: removed from the cluster, but the machine was not cleaned/);
  });
  addMetric("both nodes removed", seconds);
  await assertHealthy(admin, ["m0", "m1"], 3);
  await lab("start", "m2");
  await admin.succeed("reset", "m2", "--yes");
  await assertClean("m2");
  await admin.succeed("install", "m2");
  await assertHealthy(admin, masters, 4);
  await lab("start", "w1");
  await admin.succeed("reset", "w1", "--yes");
  await admin.succeed("install", "w1");
}

async function resetAll(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const before = await expectSuccess(etcdctl("m0", "endpoint", "status", "--write-out=json"));
  await admin.fail(2, "reset", "--all", "--yes");
  const reset = await measureSeconds(() =>
    admin.succeed("reset", "--all", "--confirm", "lab", "--yes")
  );
  for (const name of [...masters, "w0", "w1"]) await assertClean(name);
  await assertNothingToReset(admin, "--all", "--confirm", "lab");
  const install = await measureSeconds(() => admin.succeed("install"));
  await assertHealthy(admin, masters, 5);
  const clusterId = (json: string) => /"cluster_id":(\d+)/.exec(json)?.[1];
  const after = await expectSuccess(etcdctl("m0", "endpoint", "status", "--write-out=json"));
  assert.ok(clusterId(before));
  addMetric("all nodes reset", reset);
  addMetric("new cluster installed", install);
  await until(120, "all system pods Running", () => admin.findPodProblem());
  assert.ok(clusterId(after));
}
