import { type ChangeableAssets, changeableAssets } from "../../assets/change_assets.ts";
import { recordRepairs } from "../../assets/cluster_record.ts";
import { EncryptionKeyAssets } from "../../assets/rotate_shared_keys.ts";
import { repairRestored } from "../../operations/etcd/repair_restored.ts";
import { OperationSequence } from "../../operations/sequence.ts";
import type { Ports } from "../../ports.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import type { CommandContext } from "../cli_context.ts";
import type { OperationOptions } from "../options.ts";
import { ClusterSession } from "./cluster_session.ts";
import type { LoadedCluster } from "./load_cluster.ts";

interface RestoreState {
  /** Names of the masters without a control plane. `hakube install` gives them the current keys. */
  readonly bare?: readonly string[];
  /** What the same command has done on the nodes before. */
  readonly earlier?: readonly NodeOutcome[];
}

/**
 * Does the repairs that a restore has recorded in the assets.
 * @param assets those of the session
 * @returns one outcome per node
 */
export async function finishRestore(
  { runs, cluster: { plan } }: ClusterSession,
  assets: ChangeableAssets,
  ports: Ports,
  { bare = [], earlier = [] }: RestoreState = {},
): Promise<NodeOutcome[]> {
  const { directory, clusterRecord } = assets;
  const encryption = new EncryptionKeyAssets({ plan, directory, ports });
  const sequence = new OperationSequence(runs);
  // A worker that is off does not stop the repairs.
  for (const outcome of earlier) if (outcome.state === "ok") sequence.add(outcome);
  await repairRestored(sequence, clusterRecord?.repairs ?? [], {
    masters: plan.definition.masters.map(({ nodeName }) => nodeName).filter((name) =>
      !bare.includes(name)
    ),
    keyName: (await encryption.keys())[0]?.name ?? "",
    dropOldKeys: () => assets.change(() => encryption.dropOldKeys()),
  });
  if (sequence.failed === undefined) await recordRepairs(ports, directory, []);
  return [...sequence.outcomes, ...earlier.filter(({ state }) => state !== "ok")];
}

/** Like {@link finishRestore}, for a later command. After a restore to empty machines, no API server was there yet. */
export async function finishEarlierRestore(
  path: string,
  loaded: LoadedCluster,
  options: OperationOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const assets = changeableAssets(loaded.plan, loaded.assets, context.ports);
  const cluster = { ...loaded, assets, warnings: [] };
  await using session = await ClusterSession.open(path, cluster, [], options, context, {
    installsKeys: true,
  });
  await session.waitUntilIdle();
  return await session.watch(() => finishRestore(session, assets, context.ports));
}

/** What {@link finishRestore} still has to do. */
export function pendingRepairs({ assets }: LoadedCluster): readonly string[] {
  return assets.clusterRecord?.repairs ?? [];
}
