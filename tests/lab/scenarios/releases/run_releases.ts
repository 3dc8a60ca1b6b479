import { Administrator } from "../../cluster/administrator.ts";
import { print } from "../../runner/print.ts";
import { runChosen } from "../../runner/run_chosen.ts";
import { measureSeconds } from "../operations/running_cluster.ts";
import { releaseSteps } from "./release_steps.ts";
import { type ReleaseResult, writeResults } from "./release_table.ts";
import { releaseTrials } from "./release_trials.ts";

/**
 * `deno task test:releases [MINOR...] [--write]` installs, operates and upgrades each supported release of Kubernetes.
 * `--write` updates the table in `docs/test-results.md`.
 */

const results: Record<string, ReleaseResult> = {};

await runChosen({
  task: "test:releases",
  noun: "release",
  all: releaseTrials,
  attempt: async (trial) => {
    const passed: string[] = [];
    results[trial.id] = { from: trial.from, to: trial.to, passed };
    await using admin = await Administrator.withFreshMachines(trial.machines);
    for (const [name, step] of Object.entries(releaseSteps)) {
      const seconds = await measureSeconds(() => step(admin, trial));
      passed.push(name);
      await print(`  ${name}: ${seconds.toFixed(0)} s`);
    }
  },
  write: () => writeResults(results),
});
