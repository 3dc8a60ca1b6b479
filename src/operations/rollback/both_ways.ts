/** What both ways back have in common. */
import * as z from "zod";
import { amendRecord } from "../../assets/cluster_record.ts";
import { versionsOf } from "../../assets/versions.ts";
import type { ComparedCluster } from "../../cluster/compare/compare_live_cluster.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { PreconditionError } from "../../errors.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { deleteOnMasters } from "../../snapshots/upgrade_snapshots.ts";
import { movedVolumesField } from "../etcd/moved_volumes.ts";
import { drainForecastFields } from "../drain_forecast.ts";
import type { RestoreRequest } from "../etcd/restore.ts";
import type { Plan, Stage } from "../plan.ts";
import { scriptsField } from "../planned_scripts.ts";
import type { NodeChoice } from "../rollout/choose_nodes.ts";
import type { Pace } from "../rollout/pace.ts";
import { planPackService } from "../serve_pack.ts";
import type { Run } from "../stage_runs.ts";
import { assertPackagesExist } from "../upgrade/check_packages.ts";
import { upgradeStepFields } from "../upgrade/describe_upgrade.ts";
import { type InstalledVersions, targetVersions } from "../upgrade/installed_versions.ts";
import type { PlannedChange } from "../upgrade/plan_upgrade.ts";
import type { RollbackPlan } from "./plan_rollback.ts";

const changes = upgradeStepFields.etcd;

export const rollbackPlanDocument = jsonDocument("RollbackPlan", {
  commands: ["rollback"],
  meaning:
    "The planned rollback. Events follow, except with `--dry-run` or if there is nothing to take back.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  workers: changes.describe("Workers, which go back first."),
  masters: changes.describe("Masters, which go back next."),
  etcd: changes.describe("etcd members that go back."),
  losesData: z.boolean().describe("Whether a snapshot replaces all objects of the cluster."),
  snapshot: z.string().optional().describe(
    "The snapshot that is restored: a file on this computer, or `MASTER:FILE`.",
  ),
  newSnapshot: z.string().optional().describe("File for a snapshot of the data that is replaced."),
  ...movedVolumesField,
  ...drainForecastFields,
  ...scriptsField,
});

/** What the user asks for. */
export interface RollbackRequest extends Pace, NodeChoice, Omit<RestoreRequest, "file"> {
  /** Where the snapshot of the upgrade is, if it has moved. */
  readonly snapshot?: string | undefined;
  /** The value of `--confirm`. A wrong name stops even a rollback that needs none. */
  readonly confirmedName?: string | undefined;
  /** What the command writes into the definition, such as `kubernetesVersion: 1.36.8`. */
  readonly edits: readonly string[];
}

/** Everything that the stages are made from. */
export interface Rollback extends ComparedCluster {
  /** Its spec has the old versions. */
  readonly cluster: LiveCluster;
  readonly request: RollbackRequest;
  /** Those of the chosen nodes. */
  readonly versions: InstalledVersions;
  readonly toUndo: RollbackPlan;
}

/** Describes a rollback without a snapshot, as JSON. */
export function rollbackFields(
  { cluster, toUndo: { workers, masters, etcd } }: Rollback,
): DocumentFields<typeof rollbackPlanDocument> {
  return {
    kind: "RollbackPlan",
    clusterName: cluster.spec.definition.clusterName,
    workers,
    masters,
    etcd,
    losesData: false,
  };
}

/** One line for each node. */
export function describeChanged(changed: readonly PlannedChange[]): string[] {
  return changed.map(({ node, changes }) => `${node}: ${changes.join(", ")}`);
}

/** Gives these nodes the old versions. @param restores whether the API may be down, because a snapshot is restored */
export function rollbackRun(
  { spec }: LiveCluster,
  nodes: readonly string[],
  restores: boolean,
): Run {
  const { kubernetes, containerd } = targetVersions(spec.definition);
  return { script: "roll_back_node", nodes, parameters: { kubernetes, containerd, restores } };
}

/** Makes sure that these nodes have all that they need before anything stops. */
export async function planDownloads(
  cluster: LiveCluster,
  nodes: readonly string[],
): Promise<Pick<Plan, "stages" | "checkMachines">> {
  if (nodes.length === 0) return { stages: [] };
  const { spec } = cluster;
  const service = await planPackService(cluster, { startsMirrors: true }).catch(
    (error: unknown) => {
      if (error instanceof PreconditionError) {
        error.hints = [
          "write the pack from before the upgrade into the definition, and add --render",
          ...error.hints,
        ];
      }
      throw error;
    },
  );
  const { kubernetes, containerd } = targetVersions(spec.definition);
  const stage: Stage = {
    title: "download the old packages and images",
    details: [],
    spec,
    runs: [{ script: "fetch_old_versions", nodes, parameters: { kubernetes, containerd } }],
  };
  return {
    stages: [...service.stages, stage],
    checkMachines: () => assertPackagesExist(cluster, nodes, service.pack, "rollback"),
  };
}

/** Records that the whole cluster has the versions of its definition again. */
export async function recordRollback(cluster: LiveCluster): Promise<void> {
  const { spec, assets, ports } = cluster;
  const used = assets.clusterRecord?.lastUpgrade?.snapshot?.sha256;
  const versions = versionsOf(spec.definition);
  await amendRecord(
    ports,
    assets.directory,
    () => ({ versions, lastUpgrade: { from: versions, to: versions } }),
  );
  if (used !== undefined) await deleteOnMasters(cluster, (sha256) => sha256 === used);
}
