import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { HakubeProcess } from "../../cluster/hakube_process.ts";
import { addressOf, lab, masters, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { defaultCluster } from "./cluster_shapes.ts";
import { measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";

/** Tests high availability, and the reports of hakube when masters are down. */
export const drillScenarios: readonly Scenario[] = [
  {
    id: "drill",
    title: "Drill: stop each master",
    what: "A drill stops each of three masters in turn while a client reads and writes. " +
      "hakube is then killed during a second drill",
    cluster: defaultCluster,
    run: async (admin, addMetric) => {
      await drillUnderLoad(admin, addMetric);
      await assertKilledDrillRecovers(admin, addMetric);
    },
  },
  {
    id: "status",
    title: "Status and verify",
    what: "`hakube status` and `hakube verify` with all masters, and with one or two masters down",
    cluster: defaultCluster,
    run: async (admin, addMetric) => {
      await assertNoProblems(admin, addMetric);
      await lab("kill", "m2");
      const one = await expectFailedCheck(admin, addMetric, "status with one master down", [
        "--json",
        "status",
      ]);
      assert.ok(one.seconds <= 15, `status took ${one.seconds} s with one master down`);
      assert.match(one.stdout, /"rule":"unreachable","node":"m2"/);
      assert.match(one.stdout, /etcd cannot lose another member: 2 of 3 members are healthy/);
      const verify = await expectFailedCheck(admin, addMetric, "verify with one master down", [
        "verify",
      ]);
      assert.match(verify.stdout, /the etcd member on m2 does not answer/);
      await lab("kill", "m1");
      const two = await expectFailedCheck(admin, addMetric, "status with two masters down", [
        "status",
      ]);
      assert.match(two.stdout, /etcd has no quorum: 1 of 3 members answers, 2 are needed/);
      await lab("start", "m1", "m2");
    },
  },
];

/** Asserts that status and verify report no problems. */
async function assertNoProblems(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await until(180, "all system pods Running", () => admin.findPodProblem());
  addMetric("status", await measureSeconds(() => admin.succeed("status")));
  const verify = await measureSeconds(async () => {
    const report = (await admin.succeed("verify")).stdout;
    assert.match(report, /lab: passed, highly available/);
  });
  addMetric("verify", verify);
  assert.equal(await leftByVerify(admin), "");
}

/** Returns objects that verify has left behind, or an empty string. */
async function leftByVerify(admin: Administrator): Promise<string> {
  return await expectSuccess(
    admin.kubectl("get", "namespace", "hakube-verify", "--ignore-not-found"),
  );
}

async function drillUnderLoad(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const page = `${admin.directory}/drill.html`;
  const args = ["drill", "--yes", "--json", "--html", page];
  const { code, stdout, stderr } = await admin.hakube(...args);
  const clientReport = await client.stop();
  assert.equal(code, 0, `${stderr}${stdout}`);
  const report = JSON.parse(stdout.trim().split("\n").at(-1) ?? "");
  assert.equal(report.kind, "DrillReport");
  assert.deepEqual(report.masters.map(({ master }: { master: string }) => master), masters);
  for (const { master, outageSeconds, unstableSeconds, failed, writes, lost } of report.masters) {
    addMetric(`API outage after stopping ${master}`, outageSeconds);
    addMetric(`unstable API after stopping ${master}`, unstableSeconds);
    addMetric(`failed writes after stopping ${master}`, { failed, of: writes });
    assert.ok(unstableSeconds <= 15);
    assert.deepEqual(lost, []);
  }
  addClientMetrics(addMetric, clientReport);
  assertNothingLost(clientReport);
  assert.ok(clientReport.longestGap <= 15, `no response for ${clientReport.longestGap} s`);
  assert.match(await Deno.readTextFile(page), /<svg /);
}

async function assertKilledDrillRecovers(
  admin: Administrator,
  addMetric: AddMetric,
): Promise<void> {
  const process = new HakubeProcess(admin.directory, ["drill", "--yes"]);
  await until(120, "m0's etcd to be stopped", async () => {
    const { code } = await onMachine("m0", "systemctl", "is-active", "--quiet", "etcd");
    return code === 0 ? "etcd is still running" : undefined;
  });
  await process.kill();
  const seconds = await until(180, "all masters to be ready", () => mastersComplaint(admin));
  addMetric("all masters ready after hakube was killed", seconds);
  await until(60, "the observer to clean up", async () => {
    const label = "--selector=app.kubernetes.io/managed-by=hakube-drill";
    const left = await admin.kubectl(
      "get",
      "configmaps",
      "--all-namespaces",
      label,
      "--no-headers",
    );
    return left.stdout === "" ? undefined : left.stdout;
  });
  // The masters can be ready before the timer's service has ended.
  await until(120, "the timer to end", async () => {
    const { stdout } = await onMachine("m0", "systemctl", "is-active", "hakube-restore.timer");
    return stdout.trim() === "inactive" ? undefined : stdout;
  });
}

/** @returns the first master whose API server is not ready, with the error; undefined if all are ready */
async function mastersComplaint(admin: Administrator): Promise<string | undefined> {
  for (const name of masters) {
    const server = `--server=https://${addressOf(name)}:6443`;
    const { code, stderr } = await admin.kubectl("get", "--raw=/readyz", server);
    if (code !== 0) return `${name}: ${stderr}`;
  }
  return undefined;
}

/** Runs a command and asserts that it exits with code 7. */
async function expectFailedCheck(
  admin: Administrator,
  addMetric: AddMetric,
  metric: string,
  [command = "", ...more]: readonly string[],
): Promise<{ readonly stdout: string; readonly seconds: number }> {
  const start = performance.now();
  const { code, stdout, stderr } = await admin.hakube(command, ...more);
  const seconds = (performance.now() - start) / 1000;
  assert.equal(code, 7, `${stderr}${stdout}`);
  addMetric(metric, seconds);
  return { stdout, seconds };
}
