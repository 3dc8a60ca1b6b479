import {
  affectedNodes,
  describeDifference,
  type Difference,
} from "../../cluster/compare/difference.ts";
import type { Stage } from "../plan.ts";

/** Starts the services and timers that are stopped, or turned off for the next boot. */
export function servicesStage(differences: readonly Difference[]): Stage {
  const stopped = differences.filter((one) => one.fixedBy === "start");
  // A service may need a file or a setting that a later stage repairs.
  const mayFail = differences.some(({ fixedBy, isNote }) => fixedBy !== "start" && !isNote);
  return {
    title: "start services",
    changes: affectedNodes(stopped),
    details: stopped.map(describeDifference),
    runs: [{
      script: "start_services",
      nodes: affectedNodes(stopped),
      parameters: { mayFail },
      inputs: (name) => ({
        units: stopped.filter(({ node }) => node === name).map(({ unit }) => unit).join(" "),
      }),
    }],
  };
}
