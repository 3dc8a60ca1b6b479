import { dirname, join } from "node:path";
import { readSnapshotScript, readStateScript } from "../../assets/templates.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { ConnectionError, InterruptedError, PreconditionError } from "../../errors.ts";
import { computeQuorum, quorumHints, quorumProblem } from "../../cluster/quorum.ts";
import {
  assertPathFree,
  receiveSnapshot,
  type SnapshotOrigin,
  type SnapshotTarget,
} from "../../cluster/snapshot/receive_snapshot.ts";
import type { SnapshotRecord } from "../../cluster/snapshot/snapshot_record.ts";
import { SnapshotSession, type TakenSnapshot } from "../../cluster/snapshot/snapshot_session.ts";
import { pickSnapshotSource } from "../../cluster/snapshot/snapshot_source.ts";
import { fetchEtcdMembers } from "../../cluster/state/query_nodes.ts";
import { clientUrl } from "../../plan/etcd_environment.ts";
import type { Clock, Files } from "../../ports.ts";
import {
  assertCertificatesValid,
  type ConnectedNode,
  type ConnectedNodes,
} from "../../runs/connect_nodes.ts";
import { makeIgnoredDirectory } from "../../runs/follow_run.ts";
import { safe, type SafeText } from "../../safe_text.ts";
import type { ClusterDirectories, CommandContext, GlobalOptions } from "../cli_context.ts";
import type { ClusterSession } from "./cluster_session.ts";
import type { LoadedCluster } from "./load_cluster.ts";

type Master = Pick<ConnectedNode, "connection" | "node" | "facts">;

/** The connected masters, and why others are unreachable. */
interface Masters extends Pick<ConnectedNodes, "failures"> {
  readonly connected: readonly Master[];
}

/**
 * Picks the best master for a snapshot.
 * @throws PreconditionError when no etcd member is healthy, or certificates have expired; ConnectionError when no
 *   master is reachable
 */
export async function findSnapshotSource(nodes: Masters, files: Files): Promise<Master> {
  const [failure] = nodes.failures.values();
  if (nodes.connected.length === 0 && failure !== undefined) throw failure;
  const members = await fetchEtcdMembers(nodes.connected, await readStateScript(files));
  const findMaster = (url: string) => nodes.connected.find(({ node }) => url === clientUrl(node));
  const member = pickSnapshotSource(members ?? [], ({ clientUrl }) => !!findMaster(clientUrl));
  const source = findMaster(member?.clientUrl ?? "");
  if (source !== undefined) return source;
  const failures = [...nodes.failures.values()].map(({ message }) => message);
  if (members === undefined) {
    assertCertificatesValid(nodes.connected.map(({ node, facts }) => [node.nodeName, facts]));
    throw new PreconditionError("etcd does not answer on any master that hakube can reach", [
      ...failures,
      ...quorumHints(members),
    ]);
  }
  const problem = quorumProblem(computeQuorum(members)) ??
    "it must be healthy, voting and without alarms";
  throw new PreconditionError(`no etcd member can provide a snapshot: ${problem}`, [
    ...failures,
    ...quorumHints(members),
  ]);
}

/**
 * Takes a snapshot on a master, saves it on this machine, and prints progress.
 * @throws what {@link receiveSnapshot} throws
 */
export async function takeSnapshot(
  { node, connection }: Master,
  { cluster, target }: { readonly cluster: LoadedCluster; readonly target: SnapshotTarget },
  options: Pick<GlobalOptions, "json" | "quiet">,
  context: CommandContext,
): Promise<SnapshotRecord> {
  const { terminal } = context;
  const { files, clock } = context.ports;
  const takenAt = clock.now().toISOString();
  const progress = new TransferProgress(node.nodeName, clock, (text) => {
    if (!options.json && !options.quiet) terminal.err(text);
  });
  await using session = await SnapshotSession.open(
    connection,
    await readSnapshotScript(files),
    node.nodeName,
  );
  const interrupted = new AbortController();
  const remove = context.onInterrupt(() => interrupted.abort());
  try {
    const taking = session.take((bytes) => progress.show("taking a snapshot", bytes));
    const stopped = new InterruptedError("no snapshot was taken");
    const stream = await unlessAborted(taking, interrupted.signal, stopped);
    return await receiveSnapshot(stream, {
      files,
      target,
      origin: snapshotOrigin(cluster, node.nodeName, stream.taken, takenAt),
      onReceived: (bytes) => progress.show("downloading", bytes, stream.taken.size),
      signal: interrupted.signal,
    });
  } finally {
    remove();
  }
}

/** Saves a snapshot on this machine, because the master that it is taken from could be the one that fails. */
export async function saveSnapshot(
  { masters, runs, cluster }: ClusterSession,
  path: string,
  options: Pick<GlobalOptions, "json" | "quiet">,
  context: CommandContext,
): Promise<void> {
  const { files } = context.ports;
  const target = { path, replace: false };
  await assertPathFree(files, target);
  const source = await findSnapshotSource({ connected: masters, failures: runs.failures }, files);
  await makeIgnoredDirectory(files, dirname(path));
  await takeSnapshot(source, { cluster, target }, options, context);
}

function snapshotOrigin(
  { plan: { definition }, assets }: LoadedCluster,
  node: string,
  { status }: TakenSnapshot,
  takenAt: string,
): SnapshotOrigin {
  if (status === undefined) {
    throw new ConnectionError(
      "lost",
      `"${node}" did not report which etcd cluster the snapshot belongs to`,
    );
  }
  const [{ Status }] = status;
  return {
    clusterName: definition.clusterName,
    clusterId: assets.manifest.clusterId,
    etcdClusterId: Status.header.cluster_id,
    node,
    takenAt,
    etcdVersion: Status.version,
    kubernetesVersion: definition.kubernetesVersion,
  };
}

/** Waits for the work, or throws the error as soon as the signal is aborted. */
export function unlessAborted<Result>(
  work: Promise<Result>,
  signal: AbortSignal,
  error: Error,
): Promise<Result> {
  const { promise, reject } = Promise.withResolvers<never>();
  signal.addEventListener("abort", () => reject(error), { once: true });
  promise.catch(() => {});
  return Promise.race([work, promise]);
}

/** Returns the default path of a snapshot: `snapshots/NAME-20261128T093000Z.db`. */
export function snapshotPath(
  { snapshots }: ClusterDirectories,
  { clusterName }: Pick<ClusterDefinition, "clusterName">,
  now: Date,
): string {
  const time = now.toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return join(snapshots, `${clusterName}-${time}.db`);
}

/** Seconds between two lines of progress. */
const interval = 5;

/** Prints the progress of a long transfer every few seconds. Short transfers print nothing. */
export class TransferProgress {
  readonly #name: string;
  readonly #clock: Pick<Clock, "monotonicSeconds">;
  readonly #print: (text: SafeText) => void;
  #last: number;

  constructor(
    name: string,
    clock: Pick<Clock, "monotonicSeconds">,
    print: (text: SafeText) => void,
  ) {
    this.#name = name;
    this.#clock = clock;
    this.#print = print;
    this.#last = clock.monotonicSeconds();
  }

  /** @param total undefined while it is unknown */
  show(action: string, bytes: number, total?: number): void {
    const now = this.#clock.monotonicSeconds();
    if (now - this.#last < interval) return;
    this.#last = now;
    const share = total === undefined
      ? ""
      : ` of ${mebibytes(total)} (${Math.floor((bytes / total) * 100)} %)`;
    this.#print(safe`${this.#name}: ${action}: ${mebibytes(bytes)}${share}\n`);
  }
}

function mebibytes(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(bytes < 100 * 2 ** 20 ? 1 : 0)} MiB`;
}
