import { fileURLToPath } from "node:url";
import { runChosen } from "../../runner/run_chosen.ts";
import { labScenarios } from "./lab_scenarios.ts";
import { labClusters } from "./running_cluster.ts";
import type { Metric } from "./scenario.ts";
import { formatMetric, writeScenarioPage } from "./scenario_page.ts";
import { addRun } from "./scenario_record.ts";
import { SharedCluster } from "./shared_cluster.ts";
import { SteadyClient } from "./steady_client.ts";

/**
 * `deno task test:operations` tests operations on running clusters. `--write` adds the results to the record and
 * updates `docs/test-results.md`.
 */

const recordFile = fileURLToPath(new URL("scenario_record.json", import.meta.url));
const cluster = new SharedCluster(labClusters);
const metrics = new Map<string, Record<string, Metric>>();

await runChosen({
  task: "test:operations",
  noun: "scenario",
  all: labScenarios,
  attempt: async (scenario) => {
    const added: Record<string, Metric> = {};
    metrics.set(scenario.id, added);
    await cluster.run(scenario, (name, metric) => {
      added[name] = rounded(metric);
      // deno-lint-ignore no-console -- the metrics are part of the test output
      console.log(`  ${name}: ${formatMetric([metric])}`);
    }).finally(() => SteadyClient.abortAll());
  },
  cleanUp: () => cluster.remove(),
  write: async (run) => {
    const record = addRun(JSON.parse(await Deno.readTextFile(recordFile)), run, metrics);
    await Deno.writeTextFile(recordFile, `${JSON.stringify(record, null, 2)}\n`);
    await writeScenarioPage();
  },
});

/** Rounds seconds to one decimal place. */
function rounded(metric: Metric): Metric {
  return typeof metric === "number" ? Math.round(metric * 10) / 10 : metric;
}
