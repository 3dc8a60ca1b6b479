import {
  affectedNodes,
  describeDifference,
  type Difference,
} from "../../cluster/compare/difference.ts";
import type { Stage } from "../plan.ts";

/** Starts the services and timers that are stopped, or turned off for the next boot. */
export function servicesStage(differences: readonly Difference[]): Stage {
  const stopped = differences.filter((one) => one.repair === "start");
  // A service may need a file or a setting that a later stage repairs.
  const mayFail = differences.some(({ repair, isNote }) => repair !== "start" && !isNote);
  return {
    title: "start services",
    repairs: affectedNodes(stopped),
    details: stopped.map(describeDifference),
    runs: [{
      operation: "start_services",
      nodes: affectedNodes(stopped),
      parameters: { mayFail },
      inputs: (name) => ({
        units: stopped.filter(({ node }) => node === name).map(({ unit }) => unit).join(" "),
      }),
    }],
  };
}
