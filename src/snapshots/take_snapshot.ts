/**
 * This folder takes, fetches and examines snapshots of etcd. It can read a snapshot without a running cluster.
 */

import { dirname, join } from "node:path";
import type { Programs } from "../assets/scripts/library.ts";
import { unlessAborted } from "../deadline.ts";
import { ConnectionError, InterruptedError, PreconditionError } from "../errors.ts";
import type { Clock } from "../ports.ts";
import {
  assertCertificatesValid,
  type ConnectedNode,
  type ConnectedNodes,
} from "../runs/connect_nodes.ts";
import { makeIgnoredDirectory } from "../runs/follow_run.ts";
import type { LiveCluster, LoadedCluster, WorkContext } from "../cluster/live_cluster.ts";
import { knownOr } from "../cluster/observation.ts";
import { observeNodes } from "../cluster/observe.ts";
import { computeQuorum, quorumHints, quorumProblem } from "../cluster/quorum.ts";
import type { EtcdMember } from "../cluster/facts/etcd_members.ts";
import { etcd } from "../cluster/facts/facts.ts";
import { clientUrl } from "../spec/etcd_environment.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import {
  assertPathFree,
  receiveSnapshot,
  type SnapshotOrigin,
  type SnapshotTarget,
} from "./receive_snapshot.ts";
import type { SnapshotRecord } from "./snapshot_record.ts";
import { SnapshotSession, type TakenSnapshot } from "./snapshot_session.ts";
import { pickSnapshotSource } from "./snapshot_source.ts";
import { transferProgress } from "./transfer_progress.ts";

type Master = Pick<ConnectedNode, "connection" | "node" | "greeting">;

/** The connected masters, and why others are unreachable. */
interface Masters extends Pick<ConnectedNodes, "failures"> {
  readonly connected: readonly Master[];
}

/** @returns undefined when etcd answers on no master */
async function listMembers(
  spec: ClusterSpec,
  masters: readonly Master[],
  programs: Programs,
  clock: Clock,
): Promise<readonly EtcdMember[] | undefined> {
  const seen = await observeNodes({
    spec,
    nodes: masters.map(({ node }) => node),
    program: await programs.program("state"),
    concurrency: 1,
    clock,
    async withConnection(node, use) {
      const master = masters.find((one) => one.node === node);
      if (master !== undefined) await use(master.connection);
    },
  }, { etcd });
  return knownOr(seen.etcd, undefined);
}

/**
 * Picks the best master for a snapshot.
 * @throws PreconditionError when no etcd member is healthy, or certificates have expired; ConnectionError when no
 *   master is reachable
 */
export async function findSnapshotSource(
  spec: ClusterSpec,
  nodes: Masters,
  programs: Programs,
  clock: Clock,
): Promise<Master> {
  const [failure] = nodes.failures.values();
  if (nodes.connected.length === 0 && failure !== undefined) throw failure;
  const members = await listMembers(spec, nodes.connected, programs, clock);
  const findMaster = (url: string) => nodes.connected.find(({ node }) => url === clientUrl(node));
  const member = pickSnapshotSource(members ?? [], ({ clientUrl }) => !!findMaster(clientUrl));
  const source = findMaster(member?.clientUrl ?? "");
  if (source !== undefined) return source;
  const failures = [...nodes.failures.values()].map(({ message }) => message);
  if (members === undefined) {
    assertCertificatesValid(nodes.connected.map(({ node, greeting }) => [node.nodeName, greeting]));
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
 * Takes a snapshot on a master, and saves it on this machine.
 * @throws what {@link receiveSnapshot} throws
 */
export async function takeSnapshot(
  { node, connection }: Master,
  target: SnapshotTarget,
  cluster: WorkContext & Pick<LoadedCluster, "spec" | "assets">,
  programs: Programs,
): Promise<SnapshotRecord> {
  const { ports: { files, clock }, stop } = cluster;
  const takenAt = clock.now().toISOString();
  const progress = transferProgress(node.nodeName, cluster);
  const program = await programs.program("snapshot");
  await using session = await SnapshotSession.open(connection, program, node.nodeName);
  const taking = session.take((bytes) => progress("taking a snapshot", bytes));
  const stream = await unlessAborted(taking, stop, new InterruptedError("no snapshot was taken"));
  return await receiveSnapshot(stream, {
    files,
    target,
    origin: snapshotOrigin(cluster, node.nodeName, stream.taken, takenAt),
    onReceived: (bytes) => progress("downloading", bytes, stream.taken.size),
    signal: stop,
  });
}

/** Saves a snapshot on this machine, because the master that it is taken from could be the one that fails. */
export async function saveSnapshot(cluster: LiveCluster, path: string): Promise<SnapshotRecord> {
  const { masters, runs: { failures, scripts }, ports: { files } } = cluster;
  const target = { path, replace: false };
  await assertPathFree(files, target);
  const source = await findSnapshotSource(
    cluster.spec,
    { connected: masters, failures },
    scripts,
    cluster.ports.clock,
  );
  await makeIgnoredDirectory(files, dirname(path));
  return await takeSnapshot(source, target, cluster, scripts);
}

function snapshotOrigin(
  { spec: { definition }, assets }: Pick<LoadedCluster, "spec" | "assets">,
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

/** Returns the default path of a snapshot: `snapshots/NAME-20261128T093000Z.db`. */
export function snapshotPath(directory: string, clusterName: string, now: Date): string {
  const time = now.toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return join(directory, `${clusterName}-${time}.db`);
}

/** The path for a snapshot that an operation takes now. */
export function newSnapshotPath({ snapshotDirectory, spec, ports }: LiveCluster): string {
  return snapshotPath(snapshotDirectory, spec.definition.clusterName, ports.clock.now());
}
