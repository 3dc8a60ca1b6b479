import { describeDifferences } from "../../../cluster/snapshot/compare_snapshot.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import { limitLines } from "../../output/table.ts";
import type { snapshotReportDocument } from "./etcd_documents.ts";

export type SnapshotReport = DocumentFields<typeof snapshotReportDocument>;

/** Describes the result of `hakube etcd verify`, as text. */
export function describeReport(report: SnapshotReport): SafeText {
  const { snapshot: { name, size, takenAt }, objects, node } = report;
  const total = objects.reduce((sum, { count }) => sum + count, 0);
  const width = `${objects[0]?.count}`.length;
  const differences = report.restorable ? describeDifferences(report.differences) : [];
  return safeLines([
    `${name}: ${size} bytes${takenAt === undefined ? "" : `, taken at ${takenAt}`}`,
    `${total} objects, tried in a temporary etcd on ${node}:`,
    ...limitLines(
      objects.map(({ resource, count }) => `${`${count}`.padStart(width)} ${resource}`),
      100,
    ),
    ...describeSecret(report),
    ...(differences.length === 0 ? [] : ["A restore would also:", ...limitLines(differences)]),
    ...report.problems.map((problem) => `problem: ${problem}`),
    ...report.hints.map((hint) => `  hint: ${hint}`),
    `This snapshot ${report.restorable ? "can" : "cannot"} be restored with these assets.`,
  ]);
}

function describeSecret({ secret, objects, restorable }: SnapshotReport): string[] {
  if (secret?.keyName !== undefined) {
    return [`The Secret ${secret.name} was decrypted with ${secret.keyName}.`];
  }
  if (secret !== undefined) return [`The Secret ${secret.name} was read. It is not encrypted.`];
  if (!restorable) return [];
  return objects.some(({ resource }) => resource === "secrets")
    ? ["No Secret was decrypted, because you manage their keys yourself."]
    : ["It has no Secrets, so no key was tested."];
}
