import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { lab, machines, masters, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { defaultCluster } from "./cluster_shapes.ts";
import {
  assertHealthy,
  killAtStep,
  measureSeconds,
  now,
  untilHealthyStatus,
} from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addServiceMetrics, ServiceClient } from "./service_client.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";

/** Tests reboots of whole machines. */
export const rebootScenarios: readonly Scenario[] = [
  {
    id: "reboot-for-updates",
    title: "Reboot all machines, one after another",
    what:
      "`hakube reboot` runs a command on all five machines and reboots them, while clients use the API and a " +
      "service with two replicas. hakube is killed during the first reboot, and continues when it is started again",
    cluster: defaultCluster,
    run: rebootForUpdates,
  },
  {
    id: "reboot",
    title: "Power cuts: one machine at a time, then all",
    what:
      "The masters lose power and start again, one after another, while a client reads and writes. Then all " +
      "machines lose power at the same time. Two of them start with another hostname. hakube only watches",
    cluster: defaultCluster,
    run: rebootMachines,
  },
];

async function rebootForUpdates(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const apiClient = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const before = await bootIds(admin);
  // The client's pod has no controller, so its own worker reboots later.
  const others = [...masters, "w1"];
  const client = await ServiceClient.start(admin, "w0");
  const start = now();
  const reboot = (...names: readonly string[]) => {
    const command = 'echo "updated by $(id --user --name)" >>/var/lib/updates';
    return ["reboot", ...names, "--yes", "--run", command];
  };
  await killAtStep(admin, "reboot", reboot(...others));
  await until(240, "m0 to reboot", async () => {
    const ready = await admin.kubectl(
      "get",
      "--raw=/readyz",
      `--server=https://${machines["m0"]}:6443`,
    );
    if (ready.code !== 0) return ready.stderr;
    return (await bootIds(admin)).get("m0") === before.get("m0") ? "the same boot" : undefined;
  });
  const afterKill = await bootIds(admin);
  const rest = () => admin.succeed(...reboot(...others));
  addMetric("three masters and a worker rebooted", await measureSeconds(rest));
  addServiceMetrics(addMetric, await client.assertNoOutage(start));
  assert.equal((await bootIds(admin)).get("m0"), afterKill.get("m0"), "m0 rebooted only once");

  await expectSuccess(admin.kubectl("delete", "pod", "client"));
  const otherClient = await ServiceClient.start(admin, "w1");
  const otherStart = now();
  const last = () => admin.succeed(...reboot("w0"));
  addMetric("a worker rebooted", await measureSeconds(last));
  await otherClient.assertNoOutage(otherStart);

  const report = await apiClient.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  await assertHealthy(admin, masters, 5);
  const after = await bootIds(admin);
  for (const name of Object.keys(machines)) {
    assert.notEqual(after.get(name), before.get(name), `${name} has not rebooted`);
    const updates = await expectSuccess(onMachine(name, "cat", "/var/lib/updates"));
    assert.equal(updates, "updated by root\n", "the command ran once");
  }
}

/** The boot ID of each node, as its kubelet reports it. */
async function bootIds(admin: Administrator): Promise<Map<string, string>> {
  const text = await expectSuccess(admin.kubectl(
    ...["get", "nodes"],
    '--output=jsonpath={range .items[*]}{.metadata.name}={.status.nodeInfo.bootID}{"\\n"}{end}',
  ));
  return new Map(text.trim().split("\n").map((line) => line.split("=") as [string, string]));
}

async function rebootMachines(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  for (const name of masters) {
    const seconds = await measureSeconds(async () => {
      await lab("kill", name);
      await lab("start", name);
      await assertHealthy(admin, masters, 5);
    });
    addMetric(`${name} healthy again`, seconds);
  }
  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);

  for (const name of ["m1", "w1"]) {
    await expectSuccess(onMachine(name, "sh", "-c", "echo renamed-by-dhcp >/etc/hostname"));
  }
  await lab("kill", ...Object.keys(machines));
  const seconds = await measureSeconds(async () => {
    await lab("start", ...Object.keys(machines));
    await untilHealthyStatus(admin, 300);
  });
  addMetric("healthy after all machines were off", seconds);
  await assertHealthy(admin, masters, 5);
  await admin.succeed("verify");
}
