import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { lab } from "../../cluster/lab.ts";
import { Chance } from "../../../support/property/chance.ts";
import { endProgramsOnInterruption } from "../../runner/interruption.ts";
import { print } from "../../runner/print.ts";
import { writeScenarioPage } from "./scenario_page.ts";
import { sleep, SoakCluster } from "./soak_cluster.ts";
import { addSoakResult, soakChecksum, soakRecordFor, type SoakResult } from "./soak_record.ts";
import { type SoakStep, soakSteps } from "./soak_steps.ts";
import { assertNothingLost } from "./steady_client.ts";

/**
 * `deno run -P=tests tests/lab/scenarios/operations/run_soak.ts [STEP...] [--minutes=N] [--seed=N] [--write] [--keep]`: a cluster is
 * used for some time, while it is changed or has a fault every few minutes. Without names, all steps run in random
 * order. `--write` adds the result of each step to the record and to `docs/test-results.md`.
 * `--keep` does not delete the machines after a failure.
 */

const recordFile = fileURLToPath(new URL("soak_record.json", import.meta.url));
const { values, positionals } = parseArgs({
  args: Deno.args,
  allowPositionals: true,
  options: {
    minutes: { type: "string", default: "60" },
    seed: { type: "string", default: `${crypto.getRandomValues(new Uint16Array(1))[0]}` },
    write: { type: "boolean", default: false },
    keep: { type: "boolean", default: false },
  },
});
const steps = positionals.length === 0
  ? soakSteps
  : soakSteps.filter(({ id }) => positionals.includes(id));
if (steps.length < positionals.length || !(Number(values.minutes) > 0)) {
  const known = soakSteps.map(({ id }) => id).join(", ");
  throw new Error(`expected --minutes=NUMBER, and steps from this list: ${known}`);
}

const repeat = [
  "deno run -P=tests tests/lab/scenarios/operations/run_soak.ts",
  ...positionals,
  `--minutes=${values.minutes}`,
];
await print(`to repeat: ${repeat.join(" ")} --seed=${values.seed}`);
endProgramsOnInterruption();
const code = await soakChecksum();
const cluster = await SoakCluster.create();
let passed = 0;
let failed = await succeeds(() => cluster.install()) ? 0 : 1;
const start = performance.now();
const chance = new Chance(Number(values.seed));
while (failed === 0 && secondsSince(start) < Number(values.minutes) * 60) {
  const before = passed + failed;
  // Every step runs once before one is repeated.
  for (const step of chance.choose(steps, steps.length)) {
    if (failed > 0 || secondsSince(start) >= Number(values.minutes) * 60) break;
    if (await step.isPossible?.(cluster) === false) continue;
    const result = await attempt(step);
    if (values.write) await write(result, passed === 0);
    if (result.ok) passed++;
    else failed++;
  }
  if (passed + failed === before) {
    await print("none of these steps is possible now");
    if (passed === 0) failed++;
    break;
  }
}
// The same format as `deno test`.
await print(
  `\n${failed === 0 ? "ok" : "FAILED"} | ${passed} passed | ${failed} failed ` +
    `(${secondsSince(start).toFixed(0)}s)`,
);
if (failed > 0) await cluster.collectLogs();
await cluster.stop();
if (failed > 0) {
  await print(`seed: ${values.seed}; logs: ${cluster.admin.directory}`);
  if (values.keep) await print("the machines are running; to delete them: tests/lab/lab down");
  else await lab("down");
} else {
  await cluster.admin[Symbol.asyncDispose]();
}
Deno.exit(failed === 0 ? 0 : 1);

/** Waits for up to a minute, runs a step, and checks the cluster. */
async function attempt({ id, run }: SoakStep): Promise<SoakResult> {
  const begin = performance.now();
  await sleep(chance.between(5, 60));
  await print(`${new Date().toISOString().slice(11, 19)} ${passed + 1}. ${id}`);
  const isHealthy = await succeeds(async () => {
    await run(cluster, chance);
    await cluster.assertIntact();
  });
  const client = await cluster.report();
  const isComplete = await succeeds(() => Promise.resolve(assertNothingLost(client)));
  const ok = isHealthy && isComplete && client.requests > 0;
  const seconds = secondsSince(begin);
  await print(
    `  ${id} ... ${ok ? "ok" : "FAILED"} (${seconds.toFixed(0)} s); ` +
      `${client.failed.length} of ${client.requests} requests failed, ` +
      `longest time without a response: ${client.longestGap.toFixed(1)} s, ` +
      `watch restarts: ${client.watchRestarts}`,
  );
  return { id, ok, seconds, client };
}

async function succeeds(work: () => Promise<void>): Promise<boolean> {
  try {
    await work();
    return true;
  } catch (error) {
    await print(error instanceof Error ? error.stack ?? error.message : String(error));
    return false;
  }
}

async function write(result: SoakResult, isFirst: boolean): Promise<void> {
  const record = soakRecordFor(code, JSON.parse(await Deno.readTextFile(recordFile)));
  const next = addSoakResult(record, result, new Date().toISOString(), isFirst);
  await Deno.writeTextFile(recordFile, `${JSON.stringify(next, null, 2)}\n`);
  await writeScenarioPage();
}

function secondsSince(time: number): number {
  return (performance.now() - time) / 1000;
}
