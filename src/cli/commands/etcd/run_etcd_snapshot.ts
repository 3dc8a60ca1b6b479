import { dirname } from "node:path";
import * as z from "zod";
import { builtInPrograms } from "../../../assets/scripts/library.ts";
import { assertPathFree } from "../../../snapshots/receive_snapshot.ts";
import { fileFields, originFields } from "../../../snapshots/snapshot_fields.ts";
import { recordPath, type SnapshotRecord } from "../../../snapshots/snapshot_record.ts";
import {
  findSnapshotSource,
  snapshotPath,
  takeSnapshot,
} from "../../../snapshots/take_snapshot.ts";
import { jsonDocument } from "../../../json_document.ts";
import { makeIgnoredDirectory } from "../../../runs/follow_run.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import { reportProblems } from "../../output/error_report.ts";
import { printDocument } from "../../output/terminal.ts";
import { connectMasters, plainWork } from "../../session/connect_masters.ts";
import { openAssets } from "../../session/open_files.ts";
import type { ReadOptions } from "../../session/reach_nodes.ts";
import { withoutOldReleases } from "../../session/release_warnings.ts";

export const etcdSnapshotDocument = jsonDocument("EtcdSnapshot", {
  commands: ["etcd snapshot"],
  meaning:
    "A snapshot was saved. `FILE.json` next to it contains the same document without `path`.",
}, {
  path: z.string().describe("The snapshot file."),
  hakubeVersion: z.string().optional()
    .describe("The hakube that took the snapshot. Absent in the files of hakube's first release."),
  clusterName: z.string().describe("Name of the cluster."),
  clusterId: z.string().describe("Id of the assets. Only these assets can restore the snapshot."),
  etcdClusterId: z.string().describe("Cluster id that etcd uses."),
  ...originFields,
  hash: z.string().describe("Hash of the contents, as printed by `etcdutl snapshot status`."),
  ...fileFields,
  etcdVersion: z.string().describe("Version of the etcd member that took the snapshot."),
  kubernetesVersion: z.string().describe("Kubernetes version in the definition."),
});

/**
 * `hakube etcd snapshot`: load, connect, save a snapshot from the healthiest member, report.
 * @param file default: a new file in `snapshots/` next to the definition
 * @throws AssetsError when a connected master belongs to another cluster
 */
export async function runEtcdSnapshot(
  path: string,
  file: string | undefined,
  options: ReadOptions & { readonly force?: true | undefined },
  context: CommandContext,
): Promise<void> {
  const { ports, terminal } = context;
  const cluster = await openAssets(path, options, context);
  if (!options.json && !options.quiet) {
    reportProblems(path, withoutOldReleases(cluster.warnings), terminal);
  }
  const { spec: { definition } } = cluster;
  const target = {
    path: file ??
      snapshotPath(context.directories().snapshots, definition.clusterName, ports.clock.now()),
    replace: options.force ?? false,
  };
  await assertPathFree(ports.files, target);

  await using masters = await connectMasters(path, cluster, options, context);
  const programs = builtInPrograms(ports.files);
  const source = await findSnapshotSource(cluster.spec, masters, programs, ports.clock);
  if (file === undefined) await makeIgnoredDirectory(ports.files, dirname(target.path));
  using work = plainWork(options, context);
  const record = await takeSnapshot(source, target, { ...cluster, ...work }, programs);

  if (options.json) {
    printDocument<typeof etcdSnapshotDocument>(terminal, { ...record, path: target.path });
  } else if (!options.quiet) terminal.err(summary(record, target.path));
}

function summary({ node, revision, keys, sha256 }: SnapshotRecord, path: string): SafeText {
  return safeLines([
    `${path}: snapshot of ${node}, revision ${revision}, ${keys} keys, sha256 ${sha256}`,
    `Store it in a safe place together with its record ${recordPath(path)}`,
    "It contains the entire state of the cluster. With the encryption key from the assets, its Secrets can be read.",
  ]);
}
