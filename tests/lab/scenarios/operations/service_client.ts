import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { labManifest } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { longestGap } from "./scenario.ts";

/** What a client in the cluster measured when it used a service. */
export interface ServiceRecord {
  readonly requests: number;
  readonly failed: number;
  /** The longest time between two successful requests, in seconds. */
  readonly longestGap: number;
}

/** A pod that sends requests to a service twice a second and logs the results. */
export class ServiceClient {
  private constructor(readonly admin: Administrator) {}

  /** Starts the pod on a node, and waits for the first successful request. */
  static async start(admin: Administrator, nodeName = "w0"): Promise<ServiceClient> {
    const manifest = await labManifest(new URL("service_client.yaml", import.meta.url));
    await admin.apply(manifest.replace("nodeName: w0", `nodeName: ${nodeName}`));
    const client = new ServiceClient(admin);
    await until(120, "the client to reach the service", async () => {
      const { stdout, stderr } = await admin.kubectl("logs", "client", "--tail=1");
      return stdout.startsWith("ok ") ? undefined : `${stdout}${stderr}`;
    });
    await expectSuccess(
      admin.kubectl(
        "rollout",
        "status",
        "deployment",
        "web",
        "--timeout=60s",
        "--request-timeout=0",
      ),
    );
    return client;
  }

  /** Returns the results since a time in seconds since 1970. */
  async since(start: number): Promise<ServiceRecord> {
    const log = await expectSuccess(this.admin.kubectl("logs", "client", "--request-timeout=30s"));
    const lines = log.trim().split("\n").map((line) => line.split(" "))
      .map(([result, time]) => ({ ok: result === "ok", time: Number(time) }))
      .filter(({ time }) => time >= start);
    const answered = [...lines.filter(({ ok }) => ok), ...lines.slice(-1)];
    return {
      requests: lines.length,
      failed: lines.filter(({ ok }) => !ok).length,
      longestGap: longestGap([start, ...answered.map(({ time }) => time)]),
    };
  }

  /** Asserts that no request failed, and that the client was sending them the whole time. */
  async assertNoOutage(start: number): Promise<ServiceRecord> {
    const record = await this.since(start);
    assert.ok(
      record.requests > (Date.now() / 1000 - start) / 4,
      `only ${record.requests} requests`,
    );
    assert.equal(record.failed, 0, `${record.failed} of ${record.requests} requests failed`);
    assert.ok(record.longestGap < 5, `no response for ${record.longestGap} s`);
    return record;
  }
}

/** Adds the results to the scenario's metrics. */
export function addServiceMetrics(
  addMetric: AddMetric,
  { requests, failed, longestGap }: ServiceRecord,
): void {
  addMetric("failed requests to a service", { failed, of: requests });
  addMetric("longest time without the service", longestGap);
}
