import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { nodePaths } from "../node_paths.ts";
import { bucketLists, snapshotFiles, snapshotTurns } from "../scheduled_snapshots.ts";
import { distributionPackages } from "../sources/packages.ts";
import { group, type ValueGroup } from "../value_group.ts";
import type { NodeStep } from "./node_step.ts";

export const scheduledSnapshots: NodeStep = {
  name: "snapshots",
  does: "Installs a timer that backs up etcd to S3.",
  decides: "The masters take turns. If one is down, the next one takes over.",
  appliesTo: ({ snapshots }) => snapshots !== undefined,
  code: { seconds: 900, probe: "snapshots_are_scheduled", action: "schedule_snapshots" },
  library: ["steps/snapshots services/scheduled_snapshot"],
  sharedFiles: snapshotFiles,
  values: snapshotValues,
  packages: (_, { packageManager }) => distributionPackages[packageManager].snapshots,
  services: [{
    name: "hakube-snapshot.timer",
    script: { path: nodePaths.snapshotScript, from: "services/scheduled_snapshot.sh" },
  }],
};

function snapshotValues(definition: ClusterDefinition, { nodeName }: NodeDefinition): ValueGroup[] {
  const { snapshots } = definition;
  if (snapshots === undefined) return [];
  const turns = snapshotTurns(definition, nodeName);
  return [group("Snapshots of etcd; see lib/services/scheduled_snapshot.sh", {
    bucket: snapshots.s3.url,
    bucket_lists: bucketLists(definition).flatMap(({ url, folder }) => [url, folder]),
    snapshots_kept: `${snapshots.keep}`,
    snapshot_seconds: `${Math.round(snapshots.everySeconds)}`,
    snapshot_recipient: snapshots.recipient,
    snapshot_patience: new Map(turns.map(([last, minutes]) => [last, `${minutes}`])),
  })];
}
