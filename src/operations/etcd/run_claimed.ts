import * as z from "zod";
import { recordEtcdRevision, replaceEtcdCluster } from "../../assets/cluster_record.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { assertClusterInstalled } from "../../cluster/preconditions.ts";
import type { RunSequence } from "../sequence.ts";
import { type ClaimOptions, MasterClaims } from "./master_claims.ts";
import type { RestoreResult } from "./restore_etcd.ts";

export const backupDirectoryField = z.string().describe(
  "Directory on the masters with a copy of the replaced data.",
);

/** Plans the claims on all masters that answered. @param takeOver whether to replace those of other operations */
export async function planClaims(
  cluster: LiveCluster,
  operation: ClaimOptions["operation"],
  takeOver: boolean,
): Promise<MasterClaims> {
  const { ports, startedBy } = cluster;
  return await MasterClaims.plan(cluster.masters, {
    clusterName: cluster.spec.definition.clusterName,
    operation,
    startedBy,
    takeOver,
    recordedRevision: assertClusterInstalled(cluster).etcdRevision,
    ports,
    program: await cluster.runs.scripts.program("snapshot"),
  });
}

/**
 * Claims the masters, restores or recovers etcd, and records the result in the assets. If the masters are left in between,
 * they keep their claims, so that only the same command can continue.
 * @param afterRestore runs once the cluster is back
 * @returns whether it is complete
 */
export async function runClaimed(
  sequence: RunSequence,
  cluster: LiveCluster,
  claims: MasterClaims,
  restore: () => Promise<RestoreResult>,
  afterRestore?: () => Promise<void>,
): Promise<boolean> {
  const { ports, assets: { directory } } = cluster;
  const before = assertClusterInstalled(cluster);
  await claims.take();
  const { restored, revision, isUnchanged } = await restore();
  if (restored !== undefined) {
    await replaceEtcdCluster(ports, directory, before, restored);
    await afterRestore?.();
  } else if (revision !== undefined) await recordEtcdRevision(ports, directory, before, revision);
  const isComplete = restored !== undefined && sequence.failed === undefined;
  if (isComplete || isUnchanged) await claims.release();
  return isComplete;
}
