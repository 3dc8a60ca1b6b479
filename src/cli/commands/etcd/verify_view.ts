import * as z from "zod";
import { describeDifferences, describeKubernetes } from "../../../snapshots/compare_snapshot.ts";
import { differencesSchema, fileFields } from "../../../snapshots/snapshot_fields.ts";
import { type DocumentFields, jsonDocument } from "../../../json_document.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import { limitLines } from "../../output/table.ts";

export const snapshotReportDocument = jsonDocument("SnapshotReport", {
  commands: ["etcd verify"],
  meaning: "The result of restoring a snapshot into a temporary etcd.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  snapshot: z.object({
    name: z.string().describe("The file, or `s3:NAME`."),
    ...fileFields,
    takenAt: z.iso.datetime().optional().describe("When it was taken. Absent if unknown."),
  }).describe("The snapshot. Size and checksum are those of the decrypted file."),
  node: z.string().describe("Master that ran the temporary etcd."),
  restorable: z.boolean().describe("Whether there are no problems. Otherwise the exit code is 7."),
  problems: z.array(z.string()).describe("Why the snapshot cannot be restored with these assets."),
  hints: z.array(z.string()).describe("What to do about the problems."),
  objects: z.array(z.object({
    resource: z.string().describe("For example `pods`."),
    count: z.int().describe("Number of objects."),
  })).describe("What the snapshot contains, most frequent first."),
  secret: z.object({
    name: z.string().describe("`NAMESPACE/NAME`."),
    keyName: z.string().optional().describe("Key that decrypts it. Absent if it is not encrypted."),
  }).optional().describe("The Secret that was read from the temporary etcd. Absent if none was."),
  dataBytes: z.int().describe(
    "Estimated size of the data without old revisions. It has to fit etcd's quota.",
  ),
  alarms: z.array(z.string()).describe(
    "Alarms in the snapshot, which a restore clears: `NOSPACE` or `CORRUPT`.",
  ),
  differences: differencesSchema.describe("What has changed since the snapshot."),
});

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
    ...describeKubernetes(report.differences),
    ...report.alarms.map((alarm) => `etcd had the alarm ${alarm}. A restore clears it.`),
    ...(differences.length === 0 ? [] : ["A restore would also:", ...limitLines(differences)]),
    ...report.problems.map((problem) => `problem: ${problem}`),
    ...report.hints.map((hint) => `  hint: ${hint}`),
    verdictOf(report),
  ]);
}

function verdictOf({ restorable, differences }: SnapshotReport): string {
  if (!restorable) return "This snapshot cannot be restored with these assets.";
  return differences.otherKubernetes?.isLaterRelease
    ? "This snapshot can be restored with these assets, after an upgrade of the cluster."
    : "This snapshot can be restored with these assets.";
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
