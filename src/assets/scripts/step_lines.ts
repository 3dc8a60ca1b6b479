import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { type NodePart, resolve } from "../../plan/parts/node_part.ts";

const secondsEnd = 25;
const probeWidth = 30;

/** Writes the steps of these parts as a table that bash can run. */
export function stepLines(
  parts: readonly NodePart[],
  definition: ClusterDefinition,
  node: NodeDefinition,
): string {
  return parts.map((part) => {
    const step = resolve(part.step, definition, node);
    const [kind, functions] = "probe" in step
      ? ["step", `${step.probe.padEnd(probeWidth)} ${step.action}`]
      : "wait" in step
      ? ["wait_step", step.wait]
      : ["hook", step.hook];
    const start = `${kind} ${part.name} `;
    const report = step.report === undefined ? "" : `  report ${step.report}\n`;
    return `  ${start}${
      `${step.seconds}`.padStart(secondsEnd - start.length)
    } ${functions}\n${report}`;
  }).join("");
}
