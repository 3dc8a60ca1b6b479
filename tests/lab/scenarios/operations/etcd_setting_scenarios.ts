import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, lab, masters, onMachine } from "../../cluster/lab.ts";
import { oneWorkerCluster } from "./cluster_shapes.ts";
import { recipe } from "./recipes.ts";
import {
  applyDefinition,
  assertHealthy,
  measureSeconds,
  onEach,
  untilHealthyStatus,
} from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";

export const etcdSettingScenarios: readonly Scenario[] = [{
  id: "etcd-settings",
  title: "Change the settings of etcd",
  what:
    "The first member cannot open the port for its metrics, and gets its old settings back. Then quota, metrics and " +
    "timing change on three masters while a client reads and writes. A replaced master has them too",
  cluster: oneWorkerCluster,
  leaves: "nothing",
  run: changeEtcd,
}];

async function changeEtcd(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const [first, timing] = [
    await recipe(admin, "etcd.md", "Settings"),
    await recipe(admin, "etcd.md", "Masters that"),
  ];
  const definition = { ...admin.definition, etcd: { ...first.etcd, ...timing.etcd } };
  await onEach(
    ["m0"],
    `systemd-run --unit=in-the-way socat TCP-LISTEN:2381,bind=${addressOf("m0")},fork /dev/null`,
  );
  const failed = await applyDefinition(admin, definition);
  assert.equal(failed.code, 6, failed.stderr);
  assert.match(failed.stdout + failed.stderr, /so it has the old ones again/);
  await onEach(masters, "systemctl is-active etcd && ! grep QUOTA /etc/etcd/etcd.env");
  await onEach(["m0"], "systemctl stop in-the-way");
  await assertHealthy(admin, masters, oneWorkerCluster.names.length);

  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  addMetric(
    "three members changed",
    await measureSeconds(() => expectSuccess(applyDefinition(admin, definition))),
  );
  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  assert.deepEqual(report.failed, []);
  await assertInEffect();

  await lab("wipe", "m2");
  await admin.succeed("known-hosts", "forget", "m2");
  await admin.succeed("apply", "--yes", "--accept-new-host-keys");
  await assertInEffect();
  await untilHealthyStatus(admin, 120);
}

async function assertInEffect(): Promise<void> {
  for (const name of masters) {
    const metrics = await expectSuccess(
      onMachine("w0", "curl", "--silent", `http://${addressOf(name)}:2381/metrics`),
    );
    assert.equal(Number(/^etcd_server_quota_backend_bytes (\S+)/m.exec(metrics)?.[1]), 8 * 2 ** 30);
  }
  await onEach(
    masters,
    `journalctl --unit=etcd | grep '"heartbeat-interval":"250ms","election-timeout":"2.5s"'`,
  );
}
