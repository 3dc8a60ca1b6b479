import { z } from "zod";
import { jsonDocument } from "../../../json_document.ts";

/** From the record next to a snapshot. */
const origin = {
  node: z.string().describe("Master that the snapshot was taken from."),
  takenAt: z.iso.datetime().describe("When the snapshot was taken."),
  revision: z.string().describe("etcd revision, a 64-bit number."),
  keys: z.int().describe("Number of keys in the snapshot."),
};

const clusterName = z.string().describe("Name of the cluster.");
const sha256 = z.string().describe("SHA-256 of the file, in hex.");
const size = z.int().describe("Size of the file in bytes.");
const backupDirectory = z.string().describe(
  "Directory on the masters with a copy of the replaced data.",
);

/** Describes the field `repairs`. */
export const repairsMeaning =
  "What will be updated in the restored data: `settings`, `secrets`, `tokens`, `ca` or `join-tokens`.";

const differences = z.object({
  missingKeys: z.array(z.string()).describe("Encryption keys that the assets lack."),
  oldKeys: z.array(z.string()).describe("Encryption keys that come from `encryption.key.old`."),
  outdatedSecrets: z.int().describe("Number of Secrets that do not use the current key."),
  outdatedTokens: z.int().describe("Number of tokens in Secrets that an old key has signed."),
  otherCA: z.boolean().describe("True if the snapshot has a CA that the cluster does not have."),
  joinTokens: z.boolean().describe("True if join tokens have permissions in the snapshot."),
  settings: z.array(z.string()).describe("Names of the settings that differ from the definition."),
});

export const etcdSnapshotDocument = jsonDocument("EtcdSnapshot", {
  commands: ["etcd snapshot"],
  meaning:
    "A snapshot was saved. `FILE.json` next to it contains the same document without `path`.",
}, {
  path: z.string().describe("The snapshot file."),
  hakubeVersion: z.string().optional()
    .describe("The hakube that took the snapshot. Absent in the files of hakube 0.1.0."),
  clusterName,
  clusterId: z.string().describe("Id of the assets. Only these assets can restore the snapshot."),
  etcdClusterId: z.string().describe("Cluster id that etcd uses."),
  ...origin,
  hash: z.string().describe("Hash of the contents, as printed by `etcdutl snapshot status`."),
  size,
  sha256,
  etcdVersion: z.string().describe("Version of the etcd member that took the snapshot."),
  kubernetesVersion: z.string().describe("Kubernetes version in the definition."),
});

export const restorePlanDocument = jsonDocument("RestorePlan", {
  commands: ["etcd restore"],
  meaning: "The data that will be replaced. Events follow, except with `--dry-run`.",
}, {
  clusterName,
  snapshot: z.object({
    path: z.string().describe("The snapshot file."),
    size,
    sha256,
    record: z.object(origin).optional().describe("Absent if there is no record next to the file."),
  }).describe("The snapshot to restore."),
  differences: differences.optional()
    .describe("What has changed since the snapshot. Absent if hakube cannot read it."),
  repairs: z.array(z.string()).describe(repairsMeaning),
  resumes: z.boolean().describe("True if this completes an interrupted restore of this snapshot."),
  masters: z.array(z.string()).describe("Masters whose data will be replaced."),
  workers: z.array(z.string()).describe("Workers whose kubelets will be restarted."),
  backupDirectory,
});

export const snapshotReportDocument = jsonDocument("SnapshotReport", {
  commands: ["etcd verify"],
  meaning: "The result of restoring a snapshot into a temporary etcd.",
}, {
  clusterName,
  snapshot: z.object({
    name: z.string().describe("The file, or `s3:NAME`."),
    size,
    sha256,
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
  differences: differences.describe("What has changed since the snapshot."),
});

export const recoveryPlanDocument = jsonDocument("RecoveryPlan", {
  commands: ["etcd recover"],
  meaning: "How etcd will be rebuilt. Events follow, except with `--dry-run`.",
}, {
  clusterName,
  master: z.string().describe("Master whose data will be used."),
  resumes: z.boolean().describe("True if this completes an interrupted recovery."),
  snapshot: z.string().optional()
    .describe("File on this machine for the master's data. Absent if it was already saved."),
  unreachable: z.array(z.string())
    .describe("Masters that did not answer. They must not return with their old data."),
  newerMasters: z.array(z.string())
    .describe("Masters with newer data, which will be lost. Consider recovering from one of them."),
  backupDirectory,
});
