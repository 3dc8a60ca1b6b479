import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import type { Claim } from "../../runs/launcher.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import { type PlannedScript, scriptsOf } from "../planned_scripts.ts";
import { RunSequence } from "../sequence.ts";
import { type Run, runInOrder } from "../stage_runs.ts";

/** Inputs for the scripts on the masters. */
export type RestoreInputs = {
  /** Name of the new etcd cluster. */
  readonly token: string;
  /** SHA-256 of the snapshot, in hexadecimal; empty for a recovery, which uses the data on the master. */
  readonly sha256: string;
  /** `m0=https://10.0.0.10:2380,…` */
  readonly members: string;
  /** The new etcd cluster continues above this revision, because clients may have seen it. */
  readonly revisionFloor: string;
  /** Whether no master has a control plane. `hakube install` must create one then, whatever the restored data says. */
  readonly bare: "yes" | "no";
  /** The masters also get older programs. */
  readonly rollback?: "yes";
};

/** Describes the etcd cluster that a restore creates. */
export function planRestore(
  masters: readonly Pick<NodeDefinition, "nodeName" | "privateIP">[],
  { token, revisionFloor }: Pick<Claim, "token" | "revisionFloor">,
  snapshotSha256: string,
  bare: boolean,
): RestoreInputs {
  const members = masters.map((master) => `${master.nodeName}=${peerUrl(master)}`).join(",");
  return { token, sha256: snapshotSha256, members, revisionFloor, bare: bare ? "yes" : "no" };
}

/** Returns the directory in which each master keeps its old etcd data. */
export function backupDirectory({ token }: RestoreInputs): string {
  return `/var/lib/etcd/before-${token}`;
}

/** Identifies etcd after a restore. */
export interface RestoredEtcd {
  readonly etcdClusterId: string;
  readonly etcdRevision: string;
}

export interface RestoreResult {
  /** Absent if the restore is not complete. */
  readonly restored?: RestoredEtcd;
  /** The first revision of the new etcd cluster, if a master has reported it. The restore may still be incomplete. */
  readonly revision?: string | undefined;
  /** Whether all masters have their old data, so that other operations may use them. */
  readonly isUnchanged?: boolean;
}

/** The nodes of a restore, by name. */
export interface RestoreNodes {
  /** Their data is replaced. They are the members of the new etcd cluster. */
  readonly masters: readonly string[];
  /** Their kubelets are restarted, because they may know objects that no longer exist. */
  readonly workers: readonly string[];
}

/** What {@link restoreEtcd} can run. */
export function restoreScripts({ sha256, bare }: RestoreInputs): PlannedScript[] {
  const scripts = ["restore_prepare", "restore_data", "restore_undo", "restore_start"] as const;
  return [...scriptsOf(scripts, { sha256, bare }), ...scriptsOf(["restart_kubelet"])];
}

/** What {@link recoverEtcd} can run. */
export function recoveryScripts({ members }: RestoreInputs): PlannedScript[] {
  return [
    ...scriptsOf([
      "recover_check",
      "recover_stop",
      "restore_data",
      "restore_start",
      "recover_aside",
    ], { members }),
    ...scriptsOf(["restart_kubelet"]),
  ];
}

/**
 * Replaces etcd's data with a snapshot. The masters must have received the snapshot before. Each script runs on all
 * masters before the next one starts.
 * @param resumes whether an interrupted run may have started the restored etcd already
 * @param whileStopped runs on masters that have the new data, before etcd starts
 */
export async function restoreEtcd(
  sequence: RunSequence,
  nodes: RestoreNodes,
  inputs: RestoreInputs,
  resumes: boolean,
  whileStopped?: Run,
): Promise<RestoreResult> {
  const { masters } = nodes;
  if (!await sequence.runAll(masters, "restore_prepare", inputs)) return { isUnchanged: !resumes };
  if (await sequence.runAll(masters, "restore_data", inputs)) {
    // A claimed master accepts only runs with this token.
    if (whileStopped) {
      await runInOrder(sequence, [{ ...whileStopped, inputs: () => ({ token: inputs.token }) }]);
    }
    return await startRestored(sequence, nodes, inputs);
  }
  // Only before the first restored etcd starts: later there could be two clusters.
  const undo = new RunSequence(sequence.runs);
  return { isUnchanged: !resumes && await undo.runAll(masters, "restore_undo", inputs) };
}

/** The nodes of a recovery, by name. */
export interface RecoveryNodes {
  /** The master whose data is used. It becomes the only member of the new etcd cluster. */
  readonly survivor: string;
  /** The other masters that answer. */
  readonly others: readonly string[];
  readonly workers: readonly string[];
}

/**
 * Creates a new etcd cluster from the data of one master. Before it starts, etcd is stopped and disabled on all masters
 * that answer. So if hakube is killed at any point, either the old cluster can run or the new one.
 * @param save saves the survivor's data as a snapshot; undefined: an interrupted run has already replaced it
 */
export async function recoverEtcd(
  sequence: RunSequence,
  { survivor, others, workers }: RecoveryNodes,
  inputs: RestoreInputs,
  save: (() => Promise<void>) | undefined,
): Promise<RestoreResult> {
  const masters = [survivor, ...others];
  if (save !== undefined && !await sequence.runAll(masters, "recover_check", inputs)) {
    return { isUnchanged: true };
  }
  if (!await sequence.runAll(masters, "recover_stop", inputs)) return {};
  await save?.();
  if (!await sequence.runAll([survivor], "restore_data", inputs)) return {};
  const result = await startRestored(sequence, { masters: [survivor], workers }, inputs);
  if (result.restored === undefined) return result;
  return await sequence.runAll(others, "recover_aside", inputs)
    ? result
    : { revision: result.revision };
}

/** Starts etcd with its new data, and then everything that has to forget the old data. */
async function startRestored(
  sequence: RunSequence,
  { masters, workers }: RestoreNodes,
  inputs: RestoreInputs,
): Promise<RestoreResult> {
  const reported = new Map<string, string>();
  const hasStarted = await sequence.runAll(
    masters,
    "restore_start",
    inputs,
    (message, value) => void reported.set(message, value),
  );
  const etcdClusterId = reported.get("etcdClusterId");
  const revision = reported.get("etcdRevision");
  if (!hasStarted) return { revision };
  for (
    const outcome of await Promise.all(
      workers.map((name) => sequence.runs.run(name, "restart_kubelet")),
    )
  ) {
    // The kubelet of an unreachable node probably restarts anyway, with the node. The same command retries failed nodes.
    if (outcome.state === "unreachable") sequence.tolerate(outcome);
    else sequence.add(outcome);
  }
  const isDone = sequence.failed === undefined && etcdClusterId !== undefined &&
    revision !== undefined;
  return isDone ? { restored: { etcdClusterId, etcdRevision: revision }, revision } : { revision };
}
