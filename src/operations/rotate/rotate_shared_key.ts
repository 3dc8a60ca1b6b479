/**
 * This folder replaces keys and CAs in a running cluster. Each rotation can be interrupted, and the same command
 * continues it.
 */

import { unfinishedRecoveryError } from "../../assets/assets_state.ts";
import { type ClusterRecord, encryptsSecrets } from "../../assets/cluster_record.ts";
import {
  type RotationState,
  rotationStates,
  type SharedKeyAssets,
  type SharedKeyOptions,
} from "../../assets/rotate_shared_keys.ts";
import { type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { withoutGone } from "../../cluster/lost_workers.ts";
import { assertClusterInstalled } from "../../cluster/preconditions.ts";
import type { Work } from "../../cluster/rules/rule.ts";
import { newSnapshotPath, saveSnapshot } from "../../snapshots/take_snapshot.ts";
import {
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import { PreconditionError } from "../../errors.ts";
import { ask, type Operation, type Plan } from "../plan.ts";
import type { RunSequence } from "../sequence.ts";
import { type Run, runInOrder, scriptsIn } from "../stage_runs.ts";
import type { RotationPlan } from "./rotation_plan.ts";

export interface SharedKeyRotation {
  readonly key: Pick<SharedKeyAssets, "state" | "advance" | "finish">;
  /** Brings the assets, which are in this state, to all nodes. @returns false if a node failed */
  readonly apply: (state: RotationState) => Promise<boolean>;
  /** Makes sure that nothing needs the old key. @returns false to keep it for now */
  readonly replaceOldData: () => Promise<boolean>;
  /** Takes a snapshot that fits the new key. @returns false if that has failed */
  readonly takeSnapshot: () => Promise<boolean>;
}

/**
 * Replaces a key that nodes share, without downtime. A node must never see data from a key that it does not know. So each
 * state reaches all nodes before the next one starts.
 */
export async function rotateSharedKey(
  { key, apply, replaceOldData, takeSnapshot }: SharedKeyRotation,
): Promise<void> {
  let state = await key.state() ?? await key.advance();
  for (;;) {
    if (!await apply(state)) return;
    if (state === "only" || state === "used" && !await replaceOldData()) {
      // Before the end, so that the same command repeats a failed snapshot, and not the rotation.
      if (await takeSnapshot() && state === "only") await key.finish();
      return;
    }
    state = await key.advance();
  }
}

/**
 * @param record undefined before the installation
 * @throws PreconditionError if there is no encryption key to replace
 */
export function assertEncrypted(
  { clusterName, encryptionAtRest }: ClusterDefinition,
  record: Pick<ClusterRecord, "settings" | "encryption"> | undefined,
): void {
  if (encryptionAtRest && encryptsSecrets(record) && record?.encryption === undefined) return;
  throw new PreconditionError(`cluster "${clusterName}" does not encrypt its Secrets`, [
    encryptionAtRest
      ? "to encrypt them: hakube apply DEFINITION"
      : "encryptionAtRest is false in the definition, so no key exists that could be replaced",
  ]);
}

/** What differs between the keys that nodes share. */
export interface Rotation<Key extends SharedKeyAssets> {
  readonly name: Exclude<RotationPlan["key"], "ssh-keys">;
  readonly open: (options: SharedKeyOptions) => Key;
  /** The nodes that get the new key. */
  readonly nodes: (definition: ClusterDefinition) => readonly NodeDefinition[];
  /** Refuses a cluster that this rotation would damage. */
  readonly assertPossible?: (cluster: LiveCluster) => Promise<void>;
  readonly describe: (key: Key, cluster: LiveCluster) => Promise<RotationDescription>;
  /** The runs that bring the assets to the nodes, when they are in this state. */
  readonly runs: (cluster: LiveCluster, state: RotationState) => Run[];
  /** What one master runs so that nothing needs the old key any more. */
  readonly replaceOldData?: (key: Key) => Omit<Run, "nodes">;
  /** Says why the old key stays for now, one line each. Default: it does not stay. */
  readonly whyOldKeyStays?: (key: Key, now: Date) => Promise<readonly string[]>;
}

export interface RotationDescription {
  readonly action: RotationPlan["action"];
  /** What the user should know before the rotation. */
  readonly lines: readonly string[];
  /** Whether it removes CAs, which workers need too. */
  readonly removesCAs?: boolean;
}

/** The operation that replaces a shared key. */
export function rotate<Key extends SharedKeyAssets>(rotation: Rotation<Key>): Operation {
  return {
    installsKeys: true,
    prepare(cluster) {
      const { definition } = cluster.spec;
      const record = assertClusterInstalled(cluster);
      if (record.recovery !== undefined) throw unfinishedRecoveryError(cluster.assets.directory);
      if (rotation.name === "encryption-key") assertEncrypted(definition, record);
      return rotation.nodes(definition);
    },
    plan: (cluster) => planRotation(cluster, rotation),
  };
}

async function planRotation<Key extends SharedKeyAssets>(
  cluster: LiveCluster,
  rotation: Rotation<Key>,
): Promise<Plan> {
  const { spec, assets: { directory }, ports } = cluster;
  const { clusterName } = spec.definition;
  await refreshGreetings(cluster);
  const nodes = namesOf(withoutGone(cluster, rotation.nodes(spec.definition)));
  await rotation.assertPossible?.(cluster);
  const key = rotation.open({ spec, directory, ports });
  const { action, lines: [heading, ...notes], removesCAs } = await rotation.describe(key, cluster);
  const newKeys: Work = { kind: "new-keys", nodes };
  const alsoNeeds: Work[] = removesCAs ? [newKeys, { kind: "remove-cas", nodes }] : [newKeys];
  const what = rotation.name === "ca" ? "CAs" : "key";
  const document: RotationPlan = {
    kind: "RotationPlan",
    clusterName,
    key: rotation.name,
    action,
    nodes,
    unreachable: [],
  };
  let nextSteps: readonly string[] = [];
  const runs = rotationRuns(cluster, rotation, key);
  const scripts = scriptsIn([
    ...rotationStates.flatMap(runs.inState),
    ...runs.oldData,
    ...runs.snapshot,
  ]);
  const run = async (sequence: RunSequence): Promise<void> => {
    nextSteps = await runRotation(sequence, cluster, runs, key);
  };
  return {
    document,
    heading,
    stages: [{
      title: `replace the ${what}`,
      alsoNeeds,
      details: [],
      runs: { nodes, scripts, run },
    }],
    notes: [...notes, "At the end, hakube takes a snapshot of etcd."],
    confirmation: ask(action === "finish" ? `Remove the old ${what}?` : `Replace the ${what}?`),
    nextSteps: () => nextSteps,
  };
}

/** Everything that a rotation can run. The assets say how much of it is left. */
interface RotationRuns {
  readonly inState: (state: RotationState) => Run[];
  readonly oldData: readonly Run[];
  readonly whyOldKeyStays: () => Promise<readonly string[]>;
  /** It is empty unless the masters keep snapshots in S3. */
  readonly snapshot: readonly Run[];
}

function rotationRuns<Key extends SharedKeyAssets>(
  cluster: LiveCluster,
  rotation: Rotation<Key>,
  key: Key,
): RotationRuns {
  const { masters, snapshots } = cluster.spec.definition;
  const nodes = namesOf(masters).slice(0, 1);
  return {
    inState: (state) => rotation.runs(cluster, state),
    oldData: rotation.replaceOldData ? [{ ...rotation.replaceOldData(key), nodes }] : [],
    whyOldKeyStays: async () =>
      await rotation.whyOldKeyStays?.(key, cluster.ports.clock.now()) ?? [],
    snapshot: snapshots === undefined ? [] : [{ script: "upload_snapshot", nodes }],
  };
}

/** Carries out what is left of a rotation, and returns what to tell the user. */
async function runRotation(
  sequence: RunSequence,
  cluster: LiveCluster,
  runs: RotationRuns,
  key: SharedKeyAssets,
): Promise<string[]> {
  const lines: string[] = [];
  const succeeds = async (list: readonly Run[]): Promise<boolean> => {
    await runInOrder(sequence, list);
    return sequence.failed === undefined;
  };
  await rotateSharedKey({
    key: {
      state: () => key.state(),
      advance: () => cluster.assets.change(() => key.advance()),
      finish: () => key.finish(),
    },
    apply: (state) => succeeds(runs.inState(state)),
    async replaceOldData() {
      const reasons = await runs.whyOldKeyStays();
      lines.push(...reasons);
      return reasons.length === 0 && await succeeds(runs.oldData);
    },
    async takeSnapshot() {
      if (sequence.failed !== undefined) return false;
      if (runs.snapshot.length === 0) {
        const file = newSnapshotPath(cluster);
        await saveSnapshot(cluster, file);
        lines.push(`saved a new snapshot of etcd: ${file}`);
      }
      if (cluster.spec.definition.recipients.length === 0) {
        lines.push(
          "older copies of the assets lack the new key; export them again: hakube assets export FILE",
        );
      }
      return await succeeds(runs.snapshot);
    },
  });
  return lines;
}
