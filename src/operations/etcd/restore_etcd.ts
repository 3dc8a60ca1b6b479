import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { peerUrl } from "../../plan/etcd_environment.ts";
import type { OperationName } from "../../plan/operations.ts";
import type { Claim } from "../../runs/launcher.ts";
import { mergedOutcome } from "../../runs/node_outcome.ts";
import type { NodeOutcome, OnFact } from "../../runs/run_events.ts";
import type { ScriptRuns } from "../../runs/script_runs.ts";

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
};

/** Describes the etcd cluster that a restore creates. */
export function planRestore(
  masters: readonly Pick<NodeDefinition, "nodeName" | "privateIP">[],
  { token, revisionFloor }: Pick<Claim, "token" | "revisionFloor">,
  snapshotSha256: string,
  bare: boolean,
): RestoreInputs {
  const members = masters.map((master) => `${master.nodeName}=${peerUrl(master)}`).join(",");
  return {
    token,
    sha256: snapshotSha256,
    members,
    revisionFloor,
    bare: bare ? "yes" : "no",
  };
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
  /** One per node. */
  readonly outcomes: NodeOutcome[];
  /** undefined: the restore is not complete. */
  readonly restored: RestoredEtcd | undefined;
  /** The first revision of the new etcd cluster, if a master has reported it. The restore may still be incomplete. */
  readonly revision: string | undefined;
  /** Whether all masters have their old data, so that other operations may use them. */
  readonly isUnchanged: boolean;
}

type Runs = Pick<ScriptRuns, "run">;

/** The nodes of a restore, by name. */
export interface RestoreNodes {
  /** Their data is replaced. They are the members of the new etcd cluster. */
  readonly masters: readonly string[];
  /** Their kubelets are restarted, because they may know objects that no longer exist. */
  readonly workers: readonly string[];
}

/**
 * Replaces etcd's data with a snapshot. The masters must have received the snapshot before. Each operation runs on all
 * masters before the next one starts.
 * @param resumes whether an interrupted run may have started the restored etcd already
 */
export async function restoreEtcd(
  runs: Runs,
  nodes: RestoreNodes,
  inputs: RestoreInputs,
  resumes: boolean,
): Promise<RestoreResult> {
  const { masters } = nodes;
  const prepared = await runOnAll(runs, masters, "restore_prepare", inputs);
  if (!areOk(prepared)) return unfinished(prepared, !resumes);
  const replaced = mergeOutcomes(
    prepared,
    await runOnAll(runs, masters, "restore_data", inputs),
  );
  if (!areOk(replaced)) {
    // Only before the first restored etcd starts: later there could be two clusters.
    const isUndone = !resumes && areOk(await runOnAll(runs, masters, "restore_undo", inputs));
    return unfinished(replaced, isUndone);
  }
  return await startRestored(runs, nodes, inputs, replaced);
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
  runs: Runs,
  { survivor, others, workers }: RecoveryNodes,
  inputs: RestoreInputs,
  save: (() => Promise<void>) | undefined,
): Promise<RestoreResult> {
  const masters = [survivor, ...others];
  if (save !== undefined) {
    const checked = await runOnAll(runs, masters, "recover_check", inputs);
    if (!areOk(checked)) return unfinished(checked, true);
  }
  const stopped = await runOnAll(runs, masters, "recover_stop", inputs);
  if (!areOk(stopped)) return unfinished(stopped, false);
  await save?.();
  const replaced = await runOnAll(runs, [survivor], "restore_data", inputs);
  if (!areOk(replaced)) return unfinished(replaced, false);
  const result = await startRestored(runs, { masters: [survivor], workers }, inputs, replaced);
  if (result.restored === undefined) return result;
  const moved = await runOnAll(runs, others, "recover_aside", inputs);
  return {
    ...result,
    outcomes: [...result.outcomes, ...moved],
    restored: areOk(moved) ? result.restored : undefined,
  };
}

/** Starts etcd with its new data, and then everything that has to forget the old data. */
async function startRestored(
  runs: Runs,
  { masters, workers }: RestoreNodes,
  inputs: RestoreInputs,
  earlier: readonly NodeOutcome[],
): Promise<RestoreResult> {
  const reported = new Map<string, string>();
  const started = mergeOutcomes(
    earlier,
    await runOnAll(runs, masters, "restore_start", inputs, (fact, value) => {
      reported.set(fact, value);
    }),
  );
  const etcdClusterId = reported.get("etcdClusterId");
  const etcdRevision = reported.get("etcdRevision");
  if (!areOk(started)) return { ...unfinished(started, false), revision: etcdRevision };
  const restarted = await Promise.all(workers.map((name) => runs.run(name, "restart_kubelet")));
  const isKnown = etcdClusterId !== undefined && etcdRevision !== undefined;
  // The kubelet of an unreachable node probably restarts anyway, with the node. The same command retries failed nodes.
  const isDone = restarted.every(({ state }) => state === "ok" || state === "unreachable");
  return {
    outcomes: [...started, ...restarted],
    restored: isKnown && isDone ? { etcdClusterId, etcdRevision } : undefined,
    revision: etcdRevision,
    isUnchanged: false,
  };
}

async function runOnAll(
  runs: Runs,
  names: readonly string[],
  operation: OperationName,
  inputs: RestoreInputs,
  onFact?: OnFact,
): Promise<NodeOutcome[]> {
  return await Promise.all(names.map((name) => runs.run(name, operation, inputs, onFact)));
}

function areOk(outcomes: readonly NodeOutcome[]): boolean {
  return outcomes.every(({ state }) => state === "ok");
}

function unfinished(outcomes: NodeOutcome[], isUnchanged: boolean): RestoreResult {
  return { outcomes, restored: undefined, revision: undefined, isUnchanged };
}

function mergeOutcomes(
  earlier: readonly NodeOutcome[],
  outcomes: readonly NodeOutcome[],
): NodeOutcome[] {
  return outcomes.map((outcome, index) => {
    const before = earlier[index];
    return before === undefined ? outcome : mergedOutcome(before, outcome);
  });
}
