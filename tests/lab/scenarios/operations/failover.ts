import assert from "node:assert/strict";
import {
  drillReportSchema,
  slowestReconnects,
} from "../../../../src/features/drill/drill_report.ts";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { lab, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { now } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { longestGap } from "./scenario.ts";

/** Kubelets and pods must reach the API again within this time. */
const maxSeconds = 10;

/** The kubelet renews its Lease this often (https://kubernetes.io/docs/reference/node/node-status/#heartbeats). */
const heartbeatSeconds = 10;

/** Times in seconds, by the name of the metric. */
export type FailoverTimes = Readonly<Record<string, number>>;

/**
 * Cuts the power of a master, and measures how long the worker w0 and a pod on it are affected. The master stays off.
 * The pod of `ServiceClient` must be running.
 */
export async function measurePowerCut(master: string): Promise<FailoverTimes> {
  const search = ["pgrep", "--oldest", "--full", "^bash -c while sleep"];
  const [hostProcess, podProcess] = ["1", (await expectSuccess(onMachine("w0", ...search))).trim()];
  const [worker, pod, cutAt] = await Promise.all([
    runClient("worker", hostProcess, "127.0.0.1:7443", master),
    runClient("pod", podProcess, "10.96.0.1:443", master),
    cutPower(master, ["worker", "pod"]),
  ]);
  const secondsUntilLast = (times: number[]) => Math.max(cutAt, ...times) - cutAt;
  for (const client of [worker, pod]) {
    assert.ok(secondsUntilLast(client("reconnected")) > 0, "the watch ended before the power cut");
  }
  const heartbeats = [...worker("heartbeat").toSorted((a, b) => a - b), ...worker("end")];
  return {
    "a worker's open connection hangs": secondsUntilLast(worker("reconnected")),
    "a worker's new connections fail": secondsUntilLast(worker("failed")),
    "a pod's open connection hangs": secondsUntilLast(pod("reconnected")),
    "a pod's new connections fail": secondsUntilLast(pod("failed")),
    "delay of the kubelet's heartbeat": longestGap(heartbeats) - heartbeatSeconds,
  };
}

/** Records the longest time of each kind, and asserts that none is above the limit. */
export function assertFastFailover(addMetric: AddMetric, cuts: readonly FailoverTimes[]): void {
  const times = cuts.flatMap((cut) => Object.entries(cut));
  for (const [name, group] of Map.groupBy(times, ([name]) => name)) {
    addMetric(name, Math.max(...group.map(([, seconds]) => seconds)));
  }
  assert.ok(times.every(([, seconds]) => seconds <= maxSeconds), JSON.stringify(cuts));
}

/** Runs `hakube drill` with the same limit, and asserts that it measured both clients on each master. */
export async function assertDrillPasses(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const options = ["--yes", "--json", `--max-seconds=${maxSeconds}`];
  const { code, stdout, stderr } = await admin.hakube("drill", ...options);
  const report = drillReportSchema.safeParse(JSON.parse(stdout.trim().split("\n").at(-1) || "{}"));
  assert.ok(report.success, stdout + stderr);
  const { masters, problems } = report.data;
  for (const { client, seconds } of slowestReconnects(masters)) {
    addMetric(`drill: ${client} connections hang`, seconds);
  }
  assert.equal(code, 0, `${problems.join("\n")}\n${stderr}`);
  for (const { reconnects } of masters) {
    // If a client moves at once, the drill has not blocked the API server.
    const clients = reconnects.filter(({ seconds }) => seconds > 2).map(({ client }) => client);
    assert.deepEqual(clients, ["kubelet", "pod"]);
  }
}

/** Waits until the clients are connected. @returns the time of the cut, in seconds since 1970 */
async function cutPower(master: string, clients: readonly string[]): Promise<number> {
  for (const name of clients) {
    await until(60, `the ${name} to connect to ${master}`, async () => {
      const { code } = await onMachine("w0", "test", "-s", `/run/${name}.watch`);
      return code === 0 ? undefined : "it is not connected";
    });
  }
  const cutAt = now();
  // Unplug the cable first. Otherwise the host's kernel would close the connections of the killed processes.
  await lab("net", "ip", "link", "set", `vb-${master}`, "down");
  await lab("kill", master);
  return cutAt;
}

/**
 * Runs `failover_client.sh` in the network namespace of a process on w0.
 * @returns a function that lists the times of an event
 */
async function runClient(
  name: string,
  processId: string,
  server: string,
  master: string,
): Promise<(event: string) => number[]> {
  const script = await Deno.readTextFile(new URL("failover_client.sh", import.meta.url));
  const bash = ["nsenter", "--net", `--target=${processId}`, "bash", "-c", script, "-"];
  const output = await expectSuccess(
    onMachine("w0", ...bash, server, master, `/run/${name}.watch`),
  );
  const lines = output.trim().split("\n").map((line) => line.split(" "));
  return (event) => lines.filter(([first]) => first === event).map(([, time]) => Number(time));
}
