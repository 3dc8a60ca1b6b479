import { tableRows } from "../../runner/page_sections.ts";
import type { LabResult } from "../../runner/lab_results.ts";
import type { Fault } from "./fault.ts";
import { integrationFaults, untestedFaults } from "./integration_faults.ts";
import { labFaults } from "./lab_faults.ts";

/** The table row of a fault, without its result. */
export function faultRow({ what, seen }: Pick<Fault, "what" | "seen">): string {
  return `| ${what} | ${seen} |`;
}

/**
 * Returns the section about faults of `docs/test-results.md`.
 * @param before the old section; faults that did not run keep their result
 */
export function faultSection(results: readonly LabResult[], before: string): string {
  const outcome = ({ id, what }: Fault): string => {
    const result = results.find((result) => result.id === id);
    if (result !== undefined) return result.ok ? "passed" : "**failed**";
    return tableRows(before).find(([first]) => first === what)?.at(-1) ?? "not run";
  };
  return [
    "| fault | result | test |",
    "| --- | --- | --- |",
    ...labFaults.map((fault) => `${faultRow(fault)} ${outcome(fault)} |`),
    ...integrationFaults.map((fault) => `${faultRow(fault)} [${fault.id}](../${fault.file}) |`),
    "",
    "The tests cannot simulate these faults:",
    "",
    ...untestedFaults.map(({ what, why }) => `- **${what}.** ${why}.`),
  ].join("\n");
}
