import type { Suite } from "../../runner/suite.ts";
import type { LabResult } from "../../runner/lab_results.ts";
import type { Fault } from "./fault.ts";
import { integrationFaults, untestedFaults } from "./integration_faults.ts";
import { labFaults } from "./lab_faults.ts";

/** Causes faults during an installation. */
export const faultSuite: Suite = {
  name: "faults",
  tests: labFaults.map((fault) => ({ ...fault, attempt: (_, chance) => fault.inject(chance) })),
  section: faultSection,
};

/** The table row of a fault, without its result. */
function faultRow({ what, seen }: Pick<Fault, "what" | "seen">): string {
  return `| ${what} | ${seen} |`;
}

function faultSection(results: readonly LabResult[]): string {
  const outcome = ({ id }: Fault): string => {
    const result = results.findLast((result) => result.id === id);
    if (result === undefined) return "not run";
    return result.ok ? "passed" : "**failed**";
  };
  return [
    "| fault | result | test |",
    "| --- | --- | --- |",
    ...labFaults.map((fault) => `${faultRow(fault)} ${outcome(fault)} |`),
    ...integrationFaults.map((fault) => `${faultRow(fault)} [${fault.id}](../../${fault.file}) |`),
    "",
    "The tests cannot simulate these faults:",
    "",
    ...untestedFaults.map(({ what, why }) => `- **${what}.** ${why}.`),
  ].join("\n");
}
