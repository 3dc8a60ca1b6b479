import { basename } from "node:path";
import { builtInPrograms } from "../../../assets/scripts/library.ts";
import type { LoadedCluster, WorkContext } from "../../../cluster/live_cluster.ts";
import {
  describeLackOfSpace,
  describeMissingKeys,
  type ExaminedSnapshot,
  examineSnapshot,
} from "../../../snapshots/examine_snapshot.ts";
import { fetchSnapshot, isInBucket, type ReadKey } from "../../../snapshots/fetch_snapshot.ts";
import { type CheckedSnapshot, openSnapshot } from "../../../snapshots/open_snapshot.ts";
import { checkTrial, trialSecret } from "../../../snapshots/restore_trial.ts";
import { makeScratchDirectory } from "../../../snapshots/scratch_directory.ts";
import { countObjects } from "../../../snapshots/snapshot_contents.ts";
import { SnapshotSession } from "../../../snapshots/snapshot_session.ts";
import { transferProgress } from "../../../snapshots/transfer_progress.ts";
import { unlessAborted } from "../../../deadline.ts";
import { exitCodes, InterruptedError, PreconditionError } from "../../../errors.ts";
import type { ConnectedNode } from "../../../runs/connect_nodes.ts";
import type { CommandContext } from "../../cli_context.ts";
import { clusterArguments, withDefinition } from "../../output/error_report.ts";
import { printDocument } from "../../output/terminal.ts";
import { type DecryptionOptions, readDecryptionKey } from "../../session/age_secrets.ts";
import {
  connectMasters,
  type MasterConnections,
  plainWork,
} from "../../session/connect_masters.ts";
import { openAssets } from "../../session/open_files.ts";
import type { ReadOptions } from "../../session/reach_nodes.ts";
import { readUsableSecrets } from "../../../workspace/secrets/user_secrets.ts";
import { describeReport, type SnapshotReport, type snapshotReportDocument } from "./verify_view.ts";

/** The options of `hakube etcd verify`. */
export type VerifyOptions = ReadOptions & DecryptionOptions & {
  readonly otherCluster?: true | undefined;
};

/**
 * `hakube etcd verify`: restores a snapshot into a temporary etcd on one master, and reports what is in it.
 * @returns the exit code
 */
export async function runEtcdVerify(
  path: string,
  file: string,
  options: VerifyOptions,
  context: CommandContext,
): Promise<number> {
  const { ports, terminal } = context;
  const cluster = await openAssets(path, options, context);
  const { snapshots } = context.directories();
  using work = plainWork(options, context);
  const needsCopy = isInBucket(file, cluster.spec.definition) || file.endsWith(".age");
  await using scratch = needsCopy ? await makeScratchDirectory(snapshots, ports) : undefined;
  const directory = scratch?.path ?? snapshots;
  const verifying = verifySnapshot(
    path,
    file,
    { ...cluster, ...work },
    { ...options, directory },
    context,
  );
  const stopped = new InterruptedError("the snapshot was not verified");
  const report = await unlessAborted(verifying, work.stop, stopped);

  if (options.json) printDocument<typeof snapshotReportDocument>(terminal, report);
  else if (!options.quiet || !report.restorable) terminal.out(describeReport(report));
  return report.restorable ? 0 : exitCodes["check-failed"];
}

async function verifySnapshot(
  path: string,
  file: string,
  cluster: LoadedCluster & WorkContext,
  options: VerifyOptions & { readonly directory: string },
  context: CommandContext,
): Promise<SnapshotReport> {
  const { ports } = context;
  const { definition } = cluster.spec;
  const open = snapshotOpener(cluster, options, context);
  const local = isInBucket(file, definition) ? undefined : await open(file);
  await using nodes = await connectMasters(path, cluster, options, context);
  const master = pickMaster(nodes);
  const download = async (): Promise<string> => {
    const userSecrets = await readUsableSecrets(definition, path, context);
    const access = { ...cluster, masters: [master], userSecrets };
    return await fetchSnapshot(options.directory, file, {
      ...access,
      programs: builtInPrograms(context.ports.files),
    });
  };
  const snapshot = local ?? await open(await download());
  const name = local === undefined ? `s3:${basename(snapshot.path)}.age` : file;
  const examined = await examineSnapshot(snapshot.path, cluster, ports);
  if (examined === undefined || examined.contents.objects.size === 0) {
    throw new PreconditionError(`${name} contains no Kubernetes objects`, ["use another snapshot"]);
  }
  const found = problemsIn(examined, cluster);
  const trial = await runTrial(master, snapshot, examined, cluster);
  const { keyMismatch } = nodes;
  const problems = [
    found.map(({ problem }) => problem),
    keyMismatch?.message ?? [],
    trial.problems,
  ].flat();
  const hints = (found[0] ?? keyMismatch)?.hints ?? [];
  const { size, sha256, record } = snapshot;
  return {
    kind: "SnapshotReport",
    clusterName: definition.clusterName,
    snapshot: { name, size, sha256, takenAt: record?.takenAt ?? timeInName(name) },
    node: master.node.nodeName,
    restorable: problems.length === 0,
    problems,
    hints: withDefinition(hints, clusterArguments(path, options.assetsDir)),
    secret: trial.secret,
    ...contentFields(examined),
  };
}

function snapshotOpener(
  cluster: LoadedCluster,
  options: VerifyOptions & { readonly directory: string },
  { ports }: CommandContext,
): (file: string) => Promise<CheckedSnapshot> {
  const readKey: ReadKey = (kind, name) => readDecryptionKey(kind, name, options, ports);
  const how = { ...options, readKey, allowsOtherCluster: options.otherCluster ?? false };
  return (file) => openSnapshot(file, cluster, how, ports.files);
}

function problemsIn(
  { differences, contents }: ExaminedSnapshot,
  cluster: LoadedCluster,
): { readonly problem: string; readonly hints: readonly string[] }[] {
  return [
    describeMissingKeys(differences, cluster) ?? [],
    describeLackOfSpace(contents, cluster) ?? [],
  ].flat();
}

function contentFields(
  { contents, differences }: ExaminedSnapshot,
): Pick<SnapshotReport, "objects" | "differences" | "dataBytes" | "alarms"> {
  const objects = countObjects(contents).map(([resource, count]) => ({ resource, count }));
  return { objects, differences, dataBytes: contents.dataBytes, alarms: contents.alarms };
}

/** The first master is busy with most other commands. @throws ConnectionError, PreconditionError */
function pickMaster({ connected, failures }: MasterConnections): ConnectedNode {
  const master = connected.findLast(({ greeting }) => greeting.etcdVersion !== "");
  if (master !== undefined) return master;
  const [failure] = failures.values();
  throw failure ?? new PreconditionError("no master has the programs of etcd", [
    "on empty machines, check the snapshot with: hakube etcd restore DEFINITION FILE --dry-run",
  ]);
}

async function runTrial(
  { connection, node: { nodeName } }: ConnectedNode,
  { path, size, sha256 }: CheckedSnapshot,
  { contents, keys }: ExaminedSnapshot,
  work: WorkContext,
): Promise<ReturnType<typeof checkTrial>> {
  const { files } = work.ports;
  const progress = transferProgress(nodeName, work);
  const program = await builtInPrograms(files).program("snapshot");
  await using session = await SnapshotSession.open(connection, program, nodeName);
  const upload = { size, sha256, pieces: files.readChunks(path) };
  const answer = await session.tryRestore(upload, trialSecret(contents), (sent) => {
    progress("uploading the snapshot", sent, size);
  });
  return checkTrial(answer, contents, keys);
}

/** Snapshots in S3 have no record, but their time in the name. */
function timeInName(name: string): string | undefined {
  const [, ...parts] = /-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z[-.]/.exec(basename(name)) ?? [];
  const time = new Date(`${parts.slice(0, 3).join("-")}T${parts.slice(3).join(":")}Z`);
  return Number.isNaN(time.getTime()) ? undefined : time.toISOString();
}
