import type { ClusterDefinition } from "../../../definition/cluster_definition.ts";
import type { SnapshotRecord } from "../../../cluster/snapshot/snapshot_record.ts";
import type { SnapshotDifferences } from "../../../cluster/snapshot/compare_snapshot.ts";
import type { Claim } from "../../../runs/launcher.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { limitLines } from "../../output/table.ts";
import type { RepairPlan } from "./plan_repairs.ts";
import type { recoveryPlanDocument, restorePlanDocument } from "./etcd_documents.ts";

export interface RestoreSummary {
  readonly definition: ClusterDefinition;
  readonly snapshot: {
    readonly path: string;
    readonly size: number;
    readonly sha256: string;
    /** undefined when there is none next to the file. */
    readonly record: SnapshotRecord | undefined;
    /** undefined if hakube cannot read the snapshot. */
    readonly fit: Pick<RepairPlan, "differences" | "repairs" | "leftToApply"> | undefined;
  };
  /** The claim of an interrupted restore of this snapshot, which is completed now. */
  readonly resumed: Claim | undefined;
  /** Directory on the masters with a copy of the replaced data. */
  readonly backupDirectory: string;
}

/** Says that nothing is restored a second time. */
export function describeResumed({ startedBy, startedAt }: Claim): string {
  return `This completes the restore that ${startedBy} started at ${startedAt}. ` +
    "To go back to the snapshot once more, run the command again afterwards.";
}

/** Describes what a restore will do, as text. */
export function describeRestore(
  { definition: { masters, workers, clusterName }, snapshot, resumed, backupDirectory }:
    RestoreSummary,
): SafeText {
  const { path, record, size } = snapshot;
  const origin = record === undefined
    ? `${size} bytes, unknown origin`
    : `taken from ${record.node} at ${record.takenAt}, revision ${record.revision}, ${record.keys} keys`;
  return safeLines([
    `${path}: ${origin}`,
    ...(resumed === undefined ? [] : [describeResumed(resumed)]),
    `This replaces the etcd data on ${nodeNames(masters).join(", ")}. ` +
    "Their API servers are down in the meantime.",
    `All changes to "${clusterName}" since the snapshot will be lost.`,
    "Containers keep running, except those that are not in the snapshot.",
    `Each master keeps a copy of its current data in ${backupDirectory}`,
    ...(workers.length === 0 ? [] : [`The kubelets of ${workers.length} workers are restarted.`]),
    ...describeRepairs(snapshot.fit),
  ]);
}

function describeRepairs(fit: RestoreSummary["snapshot"]["fit"]): string[] {
  if (fit === undefined) {
    return ["hakube cannot read this snapshot, so it does not compare its keys and settings."];
  }
  const lines = describeDifferences(fit.differences);
  if (lines.length === 0) return [];
  return [
    "The cluster has changed since the snapshot. So hakube will also:",
    ...limitLines(lines),
    ...(fit.leftToApply === undefined ? [] : [
      "The definition has changes that are not applied yet, so the settings need: hakube apply",
    ]),
  ];
}

/** Says what a restore does about each difference. */
export function describeDifferences(
  { oldKeys, outdatedSecrets, outdatedTokens, otherCA, joinTokens, settings }: SnapshotDifferences,
): string[] {
  const lines: readonly (readonly [isNeeded: boolean, line: string])[] = [
    [oldKeys.length > 0, `read its Secrets with ${oldKeys.join(", ")} from encryption.key.old`],
    [
      outdatedSecrets > 0,
      `encrypt ${outdatedSecrets} of its Secrets with the current key; then the API servers restart one by one`,
    ],
    [
      outdatedTokens > 0,
      `replace the token in ${outdatedTokens} of its Secrets, because an old key has signed it`,
    ],
    [otherCA, "replace the CA in its ConfigMaps, and restart the pods of Kubernetes itself"],
    [joinTokens, "remove the permissions of join tokens, with which anyone could become a node"],
    [
      settings.length > 0,
      `replace its settings with those of the definition: ${settings.join(", ")}`,
    ],
  ];
  return lines.filter(([isNeeded]) => isNeeded).map(([, line]) => line);
}

/** Describes what a restore will do, as JSON. */
export function restoreFields(
  { definition, snapshot, resumed, backupDirectory }: RestoreSummary,
): DocumentFields<typeof restorePlanDocument> {
  const { path, size, sha256, record, fit } = snapshot;
  return {
    kind: "RestorePlan",
    clusterName: definition.clusterName,
    snapshot: { path, size, sha256, record: record && originFields(record) },
    differences: fit?.differences,
    repairs: fit?.repairs ?? [],
    resumes: resumed !== undefined,
    masters: nodeNames(definition.masters),
    workers: nodeNames(definition.workers),
    backupDirectory,
  };
}

export interface RecoverySummary {
  readonly clusterName: string;
  readonly master: string;
  /** Whether this completes an interrupted recovery. */
  readonly resumes: boolean;
  /** File on this machine for the master's data. */
  readonly snapshot: string;
  /** Names of the masters that did not answer. */
  readonly unreachable: readonly string[];
  /** Whether these could continue the old cluster without the others. */
  readonly canReturn: boolean;
  /** Names of the masters with newer data, which will be lost. */
  readonly newerMasters: readonly string[];
  /** Directory on the masters with a copy of the replaced data. */
  readonly backupDirectory: string;
}

/** Describes what a recovery will do, as text. */
export function describeRecovery(
  { master, resumes, snapshot, unreachable, newerMasters, backupDirectory }: RecoverySummary,
): SafeText {
  const steps = resumes
    ? [`An earlier recovery has already rebuilt etcd from "${master}". This completes it.`]
    : [
      `This rebuilds etcd from the data of "${master}", with "${master}" as the only member.`,
      "Changes that only the other masters have will be lost.",
      ...(newerMasters.length === 0
        ? []
        : [`Warning: these masters have newer data: ${newerMasters.join(", ")}`]),
      "etcd is stopped on all masters that answer. Only then the new etcd cluster starts.",
      `A snapshot of the data is first saved on this machine: ${snapshot}`,
    ];
  const warning = [
    `These masters did not answer: ${unreachable.join(", ")}`,
    "Wipe them or keep them off the network. If one returns with its old data, there are two clusters.",
  ];
  return safeLines([
    ...steps,
    `The masters keep a copy of replaced data in ${backupDirectory}`,
    ...(unreachable.length === 0 ? [] : warning),
  ]);
}

/** Describes what a recovery will do, as JSON. */
export function recoveryFields(
  { snapshot, canReturn: _, ...recovery }: RecoverySummary,
): DocumentFields<typeof recoveryPlanDocument> {
  return {
    kind: "RecoveryPlan",
    ...recovery,
    snapshot: recovery.resumes ? undefined : snapshot,
  };
}

function nodeNames(nodes: readonly { readonly nodeName: string }[]): string[] {
  return nodes.map(({ nodeName }) => nodeName);
}

function originFields({ node, takenAt, revision, keys }: SnapshotRecord) {
  return { node, takenAt, revision, keys };
}
