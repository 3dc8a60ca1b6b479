import {
  affectedNodes,
  describeDifference,
  type Difference,
} from "../../cluster/compare/difference.ts";
import type { Stage } from "../change.ts";
import { scriptsOf } from "../planned_scripts.ts";

/** Starts the services and timers that are stopped, or turned off for the next boot. */
export function servicesStage(differences: readonly Difference[]): Stage {
  const stopped = differences.filter((one) => one.repair === "start");
  // A service may need a file or a setting that a later stage repairs.
  const mayFail = differences.some(({ repair, isNote }) => repair !== "start" && !isNote);
  const byNode = Map.groupBy(stopped, ({ node }) => node ?? "");
  return {
    title: "start services",
    details: stopped.map(describeDifference),
    nodes: affectedNodes(stopped),
    scripts: scriptsOf(["start_services"], { mayFail }),
    async run(sequence) {
      await Promise.all([...byNode].map(([node, own]) =>
        sequence.run(node, "start_services", {
          units: own.map(({ unit }) => unit).join(" "),
          mayFail: mayFail ? "yes" : "no",
        })
      ));
    },
  };
}
