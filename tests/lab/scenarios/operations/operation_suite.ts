import type { Suite } from "../../runner/suite.ts";
import { labScenarios } from "./lab_scenarios.ts";
import { labClusters } from "./running_cluster.ts";
import { scenarioSection } from "./scenario_page.ts";
import { SharedCluster } from "./shared_cluster.ts";
import { SteadyClient } from "./steady_client.ts";

const cluster = new SharedCluster(labClusters);

/** Tests operations on running clusters. */
export const operationSuite: Suite = {
  name: "operations",
  tests: labScenarios.map((scenario) => ({
    ...scenario,
    attempt: (addMetric) => cluster.run(scenario, addMetric).finally(() => SteadyClient.abortAll()),
  })),
  cleanUp: () => cluster.remove(),
  section: scenarioSection,
};
