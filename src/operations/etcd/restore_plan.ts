import * as z from "zod";
import { describeDifferences, describeKubernetes } from "../../snapshots/compare_snapshot.ts";
import { differencesSchema, fileFields, originFields } from "../../snapshots/snapshot_fields.ts";
import { recordPath, type SnapshotRecord } from "../../snapshots/snapshot_record.ts";
import { type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import { findNetworkProvider } from "../../spec/network/network_providers.ts";
import { formatCount, linesIf } from "../../text.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import type { Claim } from "../../runs/launcher.ts";
import { scriptsField } from "../planned_scripts.ts";
import { repairsMeaning } from "./after_restore.ts";
import { type AfterRestore, keepsOldAddress } from "./plan_after_restore.ts";
import { movesPodRanges } from "./pod_ranges.ts";
import { backupDirectoryField } from "./run_claimed.ts";
import { describeMovedVolumes, type MovedVolume, movedVolumesField } from "./moved_volumes.ts";

export const restorePlanDocument = jsonDocument("RestorePlan", {
  commands: ["etcd restore"],
  meaning: "The data that will be replaced. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  snapshot: z.object({
    path: z.string().describe("The snapshot file."),
    ...fileFields,
    record: z.object(originFields).optional().describe(
      "Absent if there is no record next to the file.",
    ),
  }).describe("The snapshot to restore."),
  differences: differencesSchema.optional()
    .describe("What has changed since the snapshot. Absent if hakube cannot read it."),
  repairs: z.array(z.string()).describe(repairsMeaning),
  ...movedVolumesField,
  resumes: z.boolean().describe("True if this completes an interrupted restore of this snapshot."),
  masters: z.array(z.string()).describe("Masters whose data will be replaced."),
  workers: z.array(z.string()).describe("Workers whose kubelets will be restarted."),
  backupDirectory: backupDirectoryField,
  ...scriptsField,
});

export interface RestoreSummary {
  readonly definition: ClusterDefinition;
  readonly snapshot: {
    readonly path: string;
    readonly size: number;
    readonly sha256: string;
    /** undefined when there is none next to the file. */
    readonly record: SnapshotRecord | undefined;
    /** undefined if hakube cannot read the snapshot. */
    readonly fit: Pick<AfterRestore, "differences" | "repairs" | "leftToApply"> | undefined;
  };
  /** The claim of an interrupted restore of this snapshot, which is completed now. */
  readonly resumed: Claim | undefined;
  readonly movedVolumes?: readonly MovedVolume[] | undefined;
  /** Directory on the masters with a copy of the replaced data. */
  readonly backupDirectory: string;
}

/** Says that nothing is restored a second time. */
export function describeResumed({ startedBy, startedAt }: Claim): string {
  return `This completes the restore that ${startedBy} started at ${startedAt}. ` +
    "To go back to the snapshot once more, run the command again afterwards.";
}

/** Describes what a restore will do, one line each. */
export function describeRestore(
  { definition, snapshot, resumed, movedVolumes, backupDirectory }: RestoreSummary,
): string[] {
  const { masters, workers, clusterName } = definition;
  const { path, record, size, fit } = snapshot;
  const origin = record === undefined
    ? `${size} bytes, unknown origin`
    : `taken from ${record.node} at ${record.takenAt}, revision ${record.revision}, ${record.keys} keys`;
  return [
    `${path}: ${origin}`,
    ...linesIf([
      // The CA in a snapshot shows whose it is.
      record === undefined && fit?.differences.otherCA !== false,
      `warning: ${
        recordPath(path.replace(/\.age$/, ""))
      } does not exist, so hakube cannot check which cluster the snapshot belongs to`,
    ]),
    ...(resumed === undefined ? [] : [describeResumed(resumed)]),
    `This replaces the etcd data on ${namesOf(masters).join(", ")}. ` +
    "Their API servers are down in the meantime.",
    `All changes to "${clusterName}" since the snapshot will be lost.`,
    "Containers keep running, except those that are not in the snapshot.",
    ...linesIf([
      movesPodRanges(definition),
      "If a node has joined or was replaced since the snapshot, its pods may restart with new addresses.",
    ]),
    `Each master keeps a copy of its current data in ${backupDirectory}`,
    ...linesIf([
      workers.length > 0,
      `The kubelet restarts on ${formatCount(workers.length, "worker")}.`,
    ]),
    ...linesIf([
      findNetworkProvider(definition)?.restartInterrupts ?? false,
      "flannel restarts on each node. With WireGuard, this interrupts the traffic between nodes for a moment.",
    ]),
    ...describeAfterRestore(fit),
    ...describeMovedVolumes(movedVolumes),
  ];
}

export const oldAddressWarning =
  "Until then, kube-proxy has the old address of the API, so Services and new pods may not work.";

/** Says what hakube updates in the restored data. */
export function describeAfterRestore(fit: RestoreSummary["snapshot"]["fit"]): string[] {
  if (fit === undefined) {
    return ["hakube cannot read this snapshot, so it does not compare its keys and settings."];
  }
  const lines = describeDifferences(fit.differences);
  if (lines.length === 0) return [];
  return [
    "The cluster has changed since the snapshot. So hakube will also:",
    ...lines.map((line) => `  ${line}`),
    ...(fit.leftToApply === undefined ? [] : [
      "The definition has changes that are not applied yet, so the settings need: hakube apply",
    ]),
    ...linesIf([keepsOldAddress(fit), oldAddressWarning]),
    ...describeKubernetes(fit.differences),
  ];
}

/** Describes what a restore will do, as JSON. */
export function restoreFields(
  { definition, snapshot, resumed, movedVolumes, backupDirectory }: RestoreSummary,
): DocumentFields<typeof restorePlanDocument> {
  const { path, size, sha256, record, fit } = snapshot;
  return {
    kind: "RestorePlan",
    clusterName: definition.clusterName,
    snapshot: { path, size, sha256, record: record && originOf(record) },
    differences: fit?.differences,
    repairs: fit?.repairs ?? [],
    movedVolumes,
    resumes: resumed !== undefined,
    masters: namesOf(definition.masters),
    workers: namesOf(definition.workers),
    backupDirectory,
  };
}

function originOf({ node, takenAt, revision, keys }: SnapshotRecord) {
  return { node, takenAt, revision, keys };
}
