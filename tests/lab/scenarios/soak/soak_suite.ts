import assert from "node:assert/strict";
import type { Chance } from "../../../support/property/chance.ts";
import { lab } from "../../cluster/lab.ts";
import { metricsSection } from "../../runner/format_metric.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { print } from "../../runner/print.ts";
import {
  byNames,
  LabUsageError,
  type RunnableTest,
  type Suite,
  type SuiteOptions,
} from "../../runner/suite.ts";
import { oldRelease } from "../operations/old_release.ts";
import { assertNothingLost, type ClientReport } from "../operations/steady_client.ts";
import { sleep, SoakCluster } from "./soak_cluster.ts";
import { type SoakStep, soakSteps } from "./soak_steps.ts";

const minutesForRelease = 60;

/** Uses a cluster for some time, while it is changed or has a fault every few minutes. */
export const soakSuite: Suite = {
  name: "soak",
  tests: [soakTest([], {})],
  choose: soakTest,
  section: metricsSection,
};

/** What the API client has noticed during one step. */
interface StepReport extends ClientReport {
  readonly step: SoakStep;
}

function soakTest(names: readonly string[], options: SuiteOptions): RunnableTest {
  const steps = byNames(soakSteps, names);
  const minutes = Number(options.minutes ?? minutesForRelease);
  if (!(minutes > 0)) throw new LabUsageError("--minutes must be a number above 0");
  return {
    id: steps.length === soakSteps.length && minutes >= minutesForRelease ? "all" : "some",
    what: `${minutes} minutes of random operations and faults`,
    build: [oldRelease.kubernetesVersion],
    attempt: async (addMetric, chance) => {
      const cluster = await SoakCluster.create();
      try {
        await cluster.install();
        const reports = await runSteps(cluster, steps, minutes, chance);
        addMetric("duration", `${minutes} min`);
        addTotals(reports, addMetric);
      } catch (error) {
        await cluster.collectLogs();
        await cluster.stop();
        await print(`logs: ${cluster.admin.directory}`);
        if (options.keep) {
          await print("the machines are running; to delete them: tests/lab/lab down");
        } else await lab("down");
        throw error;
      }
      await cluster.stop();
      await cluster.admin[Symbol.asyncDispose]();
    },
  };
}

/** Runs steps in random order until the time is up. Every step runs once before one is repeated. */
async function runSteps(
  cluster: SoakCluster,
  steps: readonly SoakStep[],
  minutes: number,
  chance: Chance,
): Promise<StepReport[]> {
  const end = performance.now() + minutes * 60_000;
  const reports: StepReport[] = [];
  for (;;) {
    const before = reports.length;
    for (const step of chance.choose(steps, steps.length)) {
      if (await step.isPossible?.(cluster) === false) continue;
      reports.push(await runStep(cluster, step, chance));
      if (performance.now() >= end) return reports;
    }
    assert.ok(reports.length > 0, "none of these steps is possible");
    if (reports.length === before) return reports;
  }
}

/** Waits for up to a minute, runs a step, and checks the cluster. */
async function runStep(cluster: SoakCluster, step: SoakStep, chance: Chance): Promise<StepReport> {
  await sleep(chance.between(5, 60));
  await print(`${new Date().toISOString().slice(11, 19)} ${step.id}`);
  await step.run(cluster, chance);
  await cluster.assertIntact();
  const client = await cluster.report();
  await print(
    `  ${client.failed.length} of ${client.requests} requests failed, ` +
      `longest time without a response: ${client.longestGap.toFixed(1)} s, ` +
      `watch restarts: ${client.watchRestarts}`,
  );
  assertNothingLost(client);
  assert.ok(client.requests > 0, "the client has sent no request");
  return { ...client, step };
}

function addTotals(reports: readonly StepReport[], addMetric: AddMetric): void {
  const sum = (count: (report: StepReport) => number): number =>
    reports.reduce((total, report) => total + count(report), 0);
  const slowest = reports.reduce((one, other) => other.longestGap > one.longestGap ? other : one);
  const notRun = soakSteps.filter((one) => !reports.some(({ step }) => step === one));
  addMetric("operations and faults", `${reports.length}`);
  addMetric("failed API requests", {
    failed: sum(({ failed }) => failed.length),
    of: sum(({ requests }) => requests),
  });
  addMetric("lost writes", `${sum(({ lost }) => lost.length)}`);
  addMetric("missed watch events", `${sum(({ missed }) => missed.length)}`);
  addMetric(
    "longest time without a response",
    `${slowest.longestGap.toFixed(1)} s (${slowest.step.what})`,
  );
  addMetric("steps that did not run", notRun.map(({ what }) => what).join("; ") || "none");
}
