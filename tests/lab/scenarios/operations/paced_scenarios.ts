import assert from "node:assert/strict";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { lab, masters, onMachine } from "../../cluster/lab.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { oldRelease } from "./old_release.ts";
import { measureSeconds, onEach, untilHealthyStatus } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";
import { assertRuns, expectFailure, nodesWith, olderCluster } from "./versions_in_use.ts";

/** Tests a cluster that is half upgraded. */
export const pacedScenarios: readonly Scenario[] = [{
  id: "upgrade-in-parts",
  title: "Upgrade in several parts",
  what:
    "The masters are upgraded while a client reads and writes. A check stops that after the first one, and the " +
    "same command continues. A snapshot is taken, and a worker and a master are replaced. The other worker is " +
    "upgraded, goes back, and is upgraded again",
  build: [oldRelease.kubernetesVersion],
  cluster: olderCluster,
  leaves: "nothing",
  run: upgradeInParts,
}];

const check =
  `if [ "$HAKUBE_MOMENT" = after ] && ! kubectl get configmap healthy >/dev/null 2>&1; then
  echo "the replicas on $1 are rebuilding"
  exit 1
fi
`;

async function upgradeInParts(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const upgraded = () => nodesWith(admin, defaultKubernetes);
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  await Deno.writeTextFile(`${admin.directory}/check.sh`, check);
  await admin.redefine({
    kubernetesVersion: defaultKubernetes,
    applicationCheck: { script: "./check.sh", timeout: "15s" },
  });
  await admin.succeed("render");
  await expectFailure(admin.hakube("upgrade", "w0"), 7, /upgrade the masters first/);
  assert.match(
    (await admin.succeed("upgrade", "--dry-run", "--json")).stdout,
    /"unread":\[\]/,
  );

  const first = () => admin.hakube("upgrade", "--role", "master");
  await expectFailure(first(), 6, /check: the replicas on m0 are rebuilding/);
  assert.deepEqual(await upgraded(), ["m0"]);
  await expectSuccess(admin.kubectl("create", "configmap", "healthy"));
  await expectSuccess(first());
  assert.deepEqual(await upgraded(), masters);
  await useHalfUpgraded(admin);
  assert.deepEqual(await upgraded(), [...masters, "w1"]);

  await admin.succeed("upgrade", "--selector", "disk in (ssd)");
  addMetric(
    "rollback of a worker",
    await measureSeconds(() => admin.succeed("rollback", "w0")),
  );
  assert.deepEqual(await upgraded(), [...masters, "w1"]);
  await untilHealthyStatus(admin, 120);
  await admin.succeed("upgrade");
  await rebootIfNeeded(admin);

  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  await assertRuns(admin, defaultKubernetes);
}

async function useHalfUpgraded(admin: Administrator): Promise<void> {
  // A script that checks the cluster between the parts does not wait either.
  const { code, stdout, stderr } = await admin.hakube("status");
  assert.equal(code, 0, stdout + stderr);
  assert.match(stdout + stderr, /the upgrade of w0, w1 remains/);
  await admin.succeed("etcd", "snapshot");
  await lab("wipe", "m2", "w1");
  for (const name of ["m2", "w1"]) await admin.succeed("known-hosts", "forget", name);
  await Deno.writeTextFile(`${admin.directory}/motd`, "half upgraded\n");
  await admin.redefine({ host: { files: { "/etc/motd.lab": "./motd" } } });
  await admin.succeed("apply", "--render", "--skip-upgrade", "--accept-new-host-keys");
  assert.equal(await expectSuccess(onMachine("w0", "cat", "/etc/motd.lab")), "half upgraded\n");
  await expectFailure(admin.hakube("rollback", "--dry-run"), 7, /a master was replaced/);
}

async function rebootIfNeeded(admin: Administrator): Promise<void> {
  await onEach(["w1"], "touch /run/reboot-required");
  assert.match(
    (await admin.succeed("reboot", "--if-needed", "--json")).stdout,
    /"masters":\[\],"workers":\[\["w1"\]\]/,
  );
  assert.match(
    (await admin.hakube("reboot", "--if-needed")).stderr,
    /none of these nodes needs a reboot/,
  );
}
