import { Chance } from "../../support/property/chance.ts";
import { expectSuccess } from "../cluster/administrator.ts";
import { evidence, labProgram, run } from "../cluster/lab.ts";
import { formatMetric } from "./format_metric.ts";
import { endProgramsOnInterruption } from "./interruption.ts";
import type { LabResult, Metric } from "./lab_results.ts";
import { print } from "./print.ts";
import type { RunnableTest, Suite } from "./suite.ts";

/** A result, without the code that it is for. */
export type Outcome = Omit<LabResult, "version" | "code">;

/**
 * Runs the tests of these suites, one after the other.
 * @param record gets each result at once, so that an interrupted run can continue
 * @returns whether all have passed
 */
export async function runChosen(
  suites: readonly Pick<Suite, "name" | "tests" | "cleanUp">[],
  seed: number,
  record: (outcome: Outcome) => void,
): Promise<boolean> {
  endProgramsOnInterruption();
  const outcomes: Outcome[] = [];
  for (const { name, tests, cleanUp } of suites) {
    for (const test of tests) {
      const outcome = await runTest(name, test, seed);
      record(outcome);
      outcomes.push(outcome);
    }
    await cleanUp?.();
  }
  const failed = outcomes.filter(({ ok }) => !ok).length;
  const time = outcomes.reduce((sum, { seconds }) => sum + seconds, 0);
  // The same format as `deno test`.
  await print(
    `\n${failed === 0 ? "ok" : "FAILED"} | ${
      outcomes.length - failed
    } passed | ${failed} failed (${time}s)`,
  );
  return failed === 0;
}

async function runTest(
  suite: string,
  { id, what, build, attempt }: RunnableTest,
  seed: number,
): Promise<Outcome> {
  await print(`${id}: ${what} ...`);
  const metrics: Record<string, Metric> = {};
  const addMetric = (name: string, metric: Metric): void => {
    metrics[name] = typeof metric === "number" ? Math.round(metric * 10) / 10 : metric;
    // JSON has no such numbers.
    if (typeof metric === "number" && !Number.isFinite(metric)) metrics[name] = `${metric}`;
    // deno-lint-ignore no-console -- the metrics are part of the test output
    console.log(`  ${name}: ${formatMetric([metric])}`);
  };
  let start = performance.now();
  let ok = true;
  try {
    if (build !== undefined) {
      await expectSuccess(run(labProgram, ["build", ...build], { seconds: 3600 }));
      start = performance.now();
    }
    await attempt(addMetric, new Chance(seed));
  } catch (error) {
    ok = false;
    const text = error instanceof Error ? error.stack ?? error.message : String(error);
    await print(text);
    await print(evidence.keep(`${id}: ${text}`));
  }
  evidence.finish();
  const seconds = Math.round((performance.now() - start) / 1000);
  await print(`${id} ... ${ok ? "ok" : "FAILED"} (${seconds} s)`);
  return { suite, id, endedAt: new Date().toISOString(), ok, seconds, metrics };
}
