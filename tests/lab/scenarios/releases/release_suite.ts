import { Administrator } from "../../cluster/administrator.ts";
import type { Suite } from "../../runner/suite.ts";
import { measureSeconds } from "../operations/running_cluster.ts";
import { releaseSteps } from "./release_steps.ts";
import { releaseTable } from "./release_table.ts";
import { releaseTrials } from "./release_trials.ts";

/** Installs, operates and upgrades each supported release of Kubernetes. */
export const releaseSuite: Suite = {
  name: "releases",
  tests: releaseTrials.map((trial) => ({
    ...trial,
    attempt: async (addMetric) => {
      await using admin = await Administrator.withFreshMachines(trial.machines);
      for (const [name, step] of Object.entries(releaseSteps)) {
        addMetric(name, await measureSeconds(() => step(admin, trial)));
      }
    },
  })),
  section: releaseTable,
};
