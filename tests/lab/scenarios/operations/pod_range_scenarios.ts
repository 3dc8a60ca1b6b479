import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { lab, onMachine } from "../../cluster/lab.ts";
import { labVersion } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

const workers = ["w0", "w1"];

/** Tests snapshots in which nodes have other ranges of pod addresses than in the running cluster. */
export const podRangeScenarios: readonly Scenario[] = [{
  id: "restore-ranges",
  title: "Restore a snapshot after workers were replaced",
  what: "After a snapshot, two workers join again, and each gets the pod addresses of the other. " +
    "hakube restores the snapshot, and then a later one to an empty master. Each time, running pods " +
    "get new addresses, and new pods reach each other",
  cluster: { names: ["m0", ...workers] },
  leaves: "nothing",
  run: restoreRanges,
}];

async function restoreRanges(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const restore = (file: string) =>
    admin.succeed("etcd", "restore", file, "--confirm", "lab", "--accept-new-host-keys");
  const original = await rangesOf(admin);
  await admin.succeed("etcd", "snapshot", "original.db");
  await swapRanges(admin, original);
  for (const name of workers) await startStaticPod(name);
  await assertPodsAreIn(admin, original.toReversed());
  await admin.succeed("etcd", "snapshot", "swapped.db");

  addMetric("restore", await measureSeconds(() => restore("original.db")));
  await untilChecksPass(admin);
  await assertPodsAreIn(admin, original);

  await lab("wipe", "m0");
  await admin.succeed("known-hosts", "forget", "m0");
  await restore("swapped.db");
  await admin.succeed("install");
  await untilChecksPass(admin);
  await assertPodsAreIn(admin, original.toReversed());
}

/** With one master, the exit code of `verify` only says that the cluster is not highly available. */
async function untilChecksPass(admin: Administrator): Promise<void> {
  await until(300, "all checks of verify to pass", async () => {
    const { stdout, stderr } = await admin.hakube("verify");
    return /^lab: passed/m.test(stdout) ? undefined : `${stderr}${stdout}`;
  });
}

async function rangesOf(admin: Administrator): Promise<string[]> {
  const output = "--output=jsonpath={.items[*].spec.podCIDR}";
  return (await expectSuccess(admin.kubectl("get", "nodes", ...workers, output))).split(" ");
}

/** A controller manager that has just started hands out the lowest free range first. */
async function swapRanges(
  admin: Administrator,
  [first = "", second = ""]: string[],
): Promise<void> {
  await admin.succeed("reset", ...workers, "--yes", "--force");
  await expectSuccess(onMachine("m0", "sh", "-c", "kill $(pidof kube-controller-manager)"));
  for (const name of first > second ? workers : workers.toReversed()) {
    await admin.succeed("install", name);
  }
}

/** A static pod keeps running through a restore, whatever the snapshot has. */
async function startStaticPod(node: string): Promise<void> {
  const image = `registry.k8s.io/pause:${labVersion("pause")}`;
  const spec = { containers: [{ name: "pause", image }] };
  const pod = JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "stays" }, spec });
  const write = 'echo "$0" | install -D /dev/stdin /etc/kubernetes/manifests/stays.json';
  await expectSuccess(onMachine(node, "sh", "-c", write, pod));
}

/** The workers have these ranges, and the master reaches each static pod at an address in them. */
async function assertPodsAreIn(admin: Administrator, ranges: readonly string[]): Promise<void> {
  assert.deepEqual(await rangesOf(admin), ranges);
  for (const [index, range] of ranges.entries()) {
    const pod = `stays-${workers[index]}`;
    await until(120, `${pod} to answer in ${range}`, async () => {
      const { stdout } = await admin.kubectl(
        "get",
        "pod",
        pod,
        "--output=jsonpath={.status.podIP}",
      );
      if (!stdout.startsWith(range.replace("0/24", ""))) return `its address is "${stdout}"`;
      // The pod listens on no port, so a refusal is its answer.
      const { stderr } = await onMachine(
        "m0",
        "timeout",
        "3",
        "bash",
        "-c",
        `: </dev/tcp/${stdout}/1`,
      );
      return stderr.includes("Connection refused") ? undefined : `no answer from ${stdout}`;
    });
  }
}
