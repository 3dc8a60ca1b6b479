import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { type NodeStep, resolve } from "../../spec/steps/node_step.ts";

const secondsEnd = 25;
const probeWidth = 30;

/** Writes these steps as a table that bash can run. */
export function stepLines(
  steps: readonly NodeStep[],
  definition: ClusterDefinition,
  node: NodeDefinition,
): string {
  return steps.map((step) => {
    const code = resolve(step.code, definition, node);
    const [kind, functions] = "probe" in code
      ? ["step", `${code.probe.padEnd(probeWidth)} ${code.action}`]
      : "wait" in code
      ? ["wait_step", code.wait]
      : ["hook", code.hook];
    const start = `${kind} ${step.name} `;
    const report = code.report === undefined ? "" : `  report ${code.report}\n`;
    return `  ${start}${
      `${code.seconds}`.padStart(secondsEnd - start.length)
    } ${functions}\n${report}`;
  }).join("");
}
