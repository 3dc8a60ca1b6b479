import { recordRepairs } from "../../assets/cluster_record.ts";
import { EncryptionKeyAssets } from "../../assets/rotate_shared_keys.ts";
import { findReadyMasters } from "../../cluster/coordinator.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { isRemoved } from "../../cluster/removed_nodes.ts";
import type { SnapshotDifferences } from "../../snapshots/compare_snapshot.ts";
import { type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import type { Stage } from "../plan.ts";
import { type PlannedScript, scriptsOf } from "../planned_scripts.ts";
import type { RunSequence } from "../sequence.ts";
import { movesPodRanges, podRangeNodes, podRangeRepair, restorePodRanges } from "./pod_ranges.ts";

/** The repair for a snapshot that may still have nodes which were removed since. */
export const removedNodesRepair = "removed-nodes";

/** Names what has to be updated in restored data. The assets record this list until it is done. */
export function workAfterRestore(differences: SnapshotDifferences): string[] {
  const needed = {
    settings: differences.settings.length > 0,
    secrets: differences.outdatedSecrets > 0 || differences.oldKeys.length > 0,
    tokens: differences.outdatedTokens > 0,
    ca: differences.otherCA,
    "join-tokens": differences.joinTokens,
  };
  return Object.entries(needed).filter(([, isNeeded]) => isNeeded).map(([name]) => name);
}

export interface UpdateOptions {
  /** Names of all masters. */
  readonly masters: readonly string[];
  /** The encryption key that is in use. */
  readonly keyName: string;
  /** Removes the other encryption keys from the assets. @returns false if they have to stay */
  readonly dropOldKeys: () => Promise<boolean>;
}

/** Updates restored data in a cluster that runs again. Each step can be repeated. */
export async function updateRestored(
  sequence: RunSequence,
  repairs: readonly string[],
  { masters, keyName, dropOldKeys }: UpdateOptions,
): Promise<void> {
  const [first = ""] = masters;
  // First, because Services and webhooks only work if kube-proxy knows the address of the API.
  if (repairs.includes("settings")) await sequence.run(first, "restore_settings");
  if (repairs.includes("ca")) await sequence.run(first, "remove_old_cas");
  if (repairs.includes("tokens")) await sequence.run(first, "replace_tokens");
  if (repairs.includes("join-tokens")) await sequence.run(first, "disable_join_tokens");
  if (!repairs.includes("secrets")) return;
  await sequence.run(first, "rewrite_secrets", { keyName });
  if (sequence.failed !== undefined || !await dropOldKeys()) return;
  for (const name of masters) await sequence.run(name, "use_keys");
}

/** What {@link finishRestore} can run. @param repairs undefined: they are not known yet */
export function afterRestoreScripts(
  definition: ClusterDefinition,
  repairs?: readonly string[],
): PlannedScript[] {
  const has = (name: string): boolean => repairs?.includes(name) ?? true;
  return scriptsOf([
    has(removedNodesRepair) && "forget",
    has("settings") && "restore_settings",
    has("ca") && "remove_old_cas",
    has("tokens") && "replace_tokens",
    has("join-tokens") && "disable_join_tokens",
    has("secrets") && "rewrite_secrets",
    has("secrets") && "use_keys",
    movesPodRanges(definition) && "restore_pod_range",
  ]);
}

/** Describes the field `repairs`. */
export const repairsMeaning =
  "What will be updated in the restored data: `removed-nodes`, `settings`, `secrets`, `tokens`, `ca` or `join-tokens`. " +
  "After a restore to empty machines, also `pod-ranges`.";

/**
 * Does the work that a restore has recorded in the assets, and moves pods into the restored ranges of their nodes.
 * @param bare names of the masters without a control plane. `hakube install` gives them the current keys
 */
export async function finishRestore(
  sequence: RunSequence,
  cluster: LiveCluster,
  bare: readonly string[] = [],
): Promise<void> {
  const { spec, assets, ports } = cluster;
  const { directory, clusterRecord } = assets;
  const encryption = new EncryptionKeyAssets({ spec, directory, ports });
  const repairs = clusterRecord?.repairs ?? [];
  const masters = mastersToRestore(cluster).filter((name) => !bare.includes(name));
  // First, because until then, their machines can read the Secrets of the pods that the snapshot has on them.
  for (const leaving of repairs.includes(removedNodesRepair) ? stillRemoved(cluster) : []) {
    await sequence.run(masters[0] ?? "", "forget", { leaving });
  }
  await updateRestored(sequence, repairs, {
    masters,
    keyName: (await encryption.keys())[0]?.name ?? "",
    dropOldKeys: () => assets.change(() => encryption.dropOldKeys()),
  });
  await restorePodRanges(sequence, podRangeNodes(cluster), cluster.say);
  if (sequence.failed === undefined) await recordRepairs(ports, directory, []);
}

/** Names of the masters of the definition, except those that were removed. */
export function mastersToRestore({ spec, runs }: LiveCluster): string[] {
  return namesOf(spec.definition.masters).filter((name) => !isRemoved(runs.failures, name));
}

/** The command that finishes a restore may have brought some of them back, and has logged in to those. */
function stillRemoved({ removedNodes, runs }: LiveCluster): string[] {
  return removedNodes.filter((name) => !runs.nodes.has(name));
}

/** Leaves {@link finishRestore} to the command that creates the control plane, even if the data needs no update. */
export async function finishRestoreLater({ spec, assets, ports }: LiveCluster): Promise<void> {
  if (!movesPodRanges(spec.definition)) return;
  const repairs = new Set(assets.clusterRecord?.repairs).add(podRangeRepair);
  await recordRepairs(ports, assets.directory, [...repairs]);
}

/**
 * Finishes an earlier restore. After a restore to empty machines, no API server was there yet.
 * @param options.onlyIfReady leaves this work for a later command unless all masters work
 * @returns no stage if nothing is left
 */
export function afterRestoreStages(
  cluster: LiveCluster,
  options: { onlyIfReady: boolean },
): Stage[] {
  const repairs = cluster.assets.clusterRecord?.repairs ?? [];
  const { definition } = cluster.spec;
  const masters = mastersToRestore(cluster);
  const nodes = [...new Set([...masters, ...podRangeNodes(cluster)])];
  const run = async (sequence: RunSequence): Promise<void> => {
    if (options.onlyIfReady && (await findReadyMasters(cluster)).length < masters.length) {
      return cluster.say("the restore stays unfinished until all masters work");
    }
    await finishRestore(sequence, cluster);
  };
  return repairs.length === 0 ? [] : [{
    title: "finish the restore, and update in its data",
    rescue: "restored data is not healthy before this stage",
    changes: masters,
    details: repairs,
    runs: { nodes, scripts: afterRestoreScripts(definition, repairs), run },
  }];
}
