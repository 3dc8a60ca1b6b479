import { z } from "zod";
import {
  differencesSchema,
  fileFields,
  originFields,
} from "../../../cluster/snapshot/snapshot_fields.ts";
import { jsonDocument } from "../../../json_document.ts";

export const etcdSnapshotDocument = jsonDocument("EtcdSnapshot", {
  commands: ["etcd snapshot"],
  meaning:
    "A snapshot was saved. `FILE.json` next to it contains the same document without `path`.",
}, {
  path: z.string().describe("The snapshot file."),
  hakubeVersion: z.string().optional()
    .describe("The hakube that took the snapshot. Absent in the files of hakube 0.1.0."),
  clusterName: z.string().describe("Name of the cluster."),
  clusterId: z.string().describe("Id of the assets. Only these assets can restore the snapshot."),
  etcdClusterId: z.string().describe("Cluster id that etcd uses."),
  ...originFields,
  hash: z.string().describe("Hash of the contents, as printed by `etcdutl snapshot status`."),
  ...fileFields,
  etcdVersion: z.string().describe("Version of the etcd member that took the snapshot."),
  kubernetesVersion: z.string().describe("Kubernetes version in the definition."),
});

export const snapshotReportDocument = jsonDocument("SnapshotReport", {
  commands: ["etcd verify"],
  meaning: "The result of restoring a snapshot into a temporary etcd.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  snapshot: z.object({
    name: z.string().describe("The file, or `s3:NAME`."),
    ...fileFields,
    takenAt: z.iso.datetime().optional().describe("When it was taken. Absent if unknown."),
  }).describe("The snapshot. Size and checksum are those of the decrypted file."),
  node: z.string().describe("Master that ran the temporary etcd."),
  restorable: z.boolean().describe("Whether there are no problems. Otherwise the exit code is 7."),
  problems: z.array(z.string()).describe("Why the snapshot cannot be restored with these assets."),
  hints: z.array(z.string()).describe("What to do about the problems."),
  objects: z.array(z.object({
    resource: z.string().describe("For example `pods`."),
    count: z.int().describe("Number of objects."),
  })).describe("What the snapshot contains, most frequent first."),
  secret: z.object({
    name: z.string().describe("`NAMESPACE/NAME`."),
    keyName: z.string().optional().describe("Key that decrypts it. Absent if it is not encrypted."),
  }).optional().describe("The Secret that was read from the temporary etcd. Absent if none was."),
  differences: differencesSchema.describe("What has changed since the snapshot."),
});
