/**
 * This folder repairs etcd. It restores a snapshot, recovers from the data of one master, or returns unused space.
 */

import { queryAttachments } from "../../cluster/attachments.ts";
import { describeMovedVolumes, findMovedVolumes, type MovedVolume } from "./moved_volumes.ts";
import { recordRepairs, recordTrustedCAs } from "../../assets/cluster_record.ts";
import { expiringCertificates } from "../../assets/expiring_certificates.ts";
import {
  type LiveCluster,
  type LoadedCluster,
  refreshGreetings,
  type WorkContext,
} from "../../cluster/live_cluster.ts";
import { assertClusterInstalled } from "../../cluster/preconditions.ts";
import { isRemoved } from "../../cluster/removed_nodes.ts";
import { fetchSnapshot, isInBucket } from "../../snapshots/fetch_snapshot.ts";
import {
  type CheckedSnapshot,
  type OpenOptions,
  openSnapshot,
} from "../../snapshots/open_snapshot.ts";
import { makeScratchDirectory } from "../../snapshots/scratch_directory.ts";
import { SnapshotSession } from "../../snapshots/snapshot_session.ts";
import { transferProgress } from "../../snapshots/transfer_progress.ts";
import { mapLimit } from "../../concurrency.ts";
import { unlessAborted } from "../../deadline.ts";
import { allNodes, type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import { linesIf, listNames } from "../../text.ts";
import {
  AssetsError,
  ConnectionError,
  InterruptedError,
  unreachableMastersError,
} from "../../errors.ts";
import type { Operation, Plan, Stage } from "../plan.ts";
import type { RunSequence } from "../sequence.ts";
import { planPackService } from "../serve_pack.ts";
import { type Run, scriptsIn } from "../stage_runs.ts";
import {
  afterRestoreScripts,
  finishRestore,
  finishRestoreLater,
  mastersToRestore,
  removedNodesRepair,
} from "./after_restore.ts";
import { type MasterClaims, rollbackSource } from "./master_claims.ts";
import {
  type AfterRestore,
  keepsOldAddress,
  planAfterRestore,
  prepareAfterRestore,
} from "./plan_after_restore.ts";
import {
  backupDirectory,
  planRestore,
  restoreEtcd,
  type RestoreInputs,
  type RestoreResult,
  restoreScripts,
} from "./restore_etcd.ts";
import {
  describeRestore,
  describeResumed,
  oldAddressWarning,
  restoreFields,
} from "./restore_plan.ts";
import { planClaims, runClaimed } from "./run_claimed.ts";
import { waitForRestored } from "./wait_for_restored.ts";

export interface RestoreRequest extends OpenOptions {
  /** Calls the handler for a signal, instead of ending the process. @returns a function that removes the handler */
  readonly onInterrupt: (handler: () => void) => () => void;
  /** A path, `s3:latest` or `s3:NAME`. */
  readonly file: string;
  /** Whether to take over the masters from an abandoned operation. */
  readonly takeOver: boolean;
}

/** A snapshot that can be restored to this cluster. */
export interface FittedSnapshot extends CheckedSnapshot {
  /** Of the file that the user has, which may be encrypted. */
  readonly path: string;
  /** undefined if hakube cannot read the snapshot. */
  readonly fit: AfterRestore | undefined;
}

/** Replaces the etcd data on all masters with a snapshot. */
export function restore(request: RestoreRequest): Operation {
  const { file } = request;
  let local: FittedSnapshot | undefined;
  return {
    rescues: true,
    installsKeys: true,
    async prepare(cluster, ports) {
      const { definition } = cluster.spec;
      assertClusterInstalled(cluster);
      await assertNoExpiredCertificates(cluster, ports.clock.now());
      if (!isInBucket(file, definition)) {
        local = await checkSnapshot(file, { ...cluster, ports }, request);
      }
      return definition.workers;
    },
    async plan(cluster) {
      assertAllMastersConnected(cluster);
      const access = { ...cluster, programs: cluster.runs.scripts };
      const download = () => fetchSnapshot(cluster.snapshotDirectory, file, access);
      const snapshot = local ?? await checkSnapshot(await download(), cluster, request);
      const planned = await planData(cluster, snapshot, request.takeOver);
      const plan = restorePlan(cluster, planned);
      // Other masters have their programs, so their restore must not depend on the pack.
      if (planned.bare.length === 0) return plan;
      return { ...plan, stages: [...(await planPackService(cluster)).stages, ...plan.stages] };
    },
  };
}

/** What a restore has found on the masters, and what it gives them. */
export interface PlannedRestore {
  readonly snapshot: FittedSnapshot;
  readonly claims: MasterClaims;
  readonly inputs: RestoreInputs;
  /** Names of the masters without a control plane. */
  readonly bare: readonly string[];
  readonly rollback: Run | undefined;
  /** undefined if hakube cannot read the snapshot. */
  readonly movedVolumes: readonly MovedVolume[] | undefined;
}

/** Plans the restore of a checked snapshot. @param rollback gives the masters their old programs while etcd is stopped */
export async function planData(
  cluster: LiveCluster,
  snapshot: FittedSnapshot,
  takeOver: boolean,
  rollback?: Run,
): Promise<PlannedRestore> {
  const { masters } = withoutRemoved(cluster);
  // An interrupted restore may still be running. Plan from the state that it leaves.
  await refreshGreetings(cluster);
  const bare = namesOf(masters).filter((name) =>
    !cluster.runs.nodes.get(name)?.greeting.controlPlane
  );
  const source = rollback ? rollbackSource + snapshot.sha256 : snapshot.sha256;
  const claims = await planClaims(cluster, { command: "restore", source }, takeOver);
  const inputs = planRestore(
    masters,
    claims.claim,
    snapshot.sha256,
    bare.length === masters.length,
  );
  return {
    snapshot,
    claims,
    inputs: { ...inputs, ...rollback && { rollback: "yes" } },
    bare,
    rollback,
    // After an interrupted restore, the API may show the attachments of the snapshot, and not those of today.
    movedVolumes: snapshot.fit &&
      findMovedVolumes(
        snapshot.fit.attachments,
        claims.resumed ? undefined : await queryAttachments(cluster),
      ),
  };
}

/** Makes the stage, and what the user reads about it. @param purpose of a restore that is part of a rollback */
export function restorePlan(
  cluster: LiveCluster,
  planned: PlannedRestore,
  purpose: Pick<Stage, "title" | "details" | "after"> = { title: "restore etcd", details: [] },
): Plan {
  const definition = withoutRemoved(cluster);
  const { snapshot, claims, inputs, bare, movedVolumes } = planned;
  const { resumed } = claims;
  const summary = {
    definition,
    snapshot,
    resumed,
    movedVolumes,
    backupDirectory: backupDirectory(inputs),
  };
  const [heading, ...notes] = describeRestore(summary);
  let isComplete = false;
  const run = async (sequence: RunSequence): Promise<void> => {
    const replace = () => replaceData(sequence, cluster, planned);
    // Without any control plane, `hakube install` does it.
    const afterRestore = () =>
      inputs.bare === "yes" ? finishRestoreLater(cluster) : finishRestore(sequence, cluster, bare);
    isComplete = await runClaimed(sequence, cluster, claims, replace, afterRestore);
    if (isComplete) await recordTrustedCAs(cluster.ports, cluster.assets.directory);
    if (isComplete && inputs.bare === "no") {
      await waitForRestored(cluster, !keepsOldAddress(snapshot.fit));
    }
  };
  const scripts = [
    ...restoreScripts(inputs),
    ...scriptsIn(planned.rollback ? [planned.rollback] : []),
    ...inputs.bare === "yes" ? [] : afterRestoreScripts(definition),
  ];
  return {
    document: restoreFields(summary),
    heading,
    stages: [{
      ...purpose,
      rescue: "a restore has to work while neither etcd nor the API answers",
      changes: namesOf(definition.masters),
      runs: { nodes: namesOf(allNodes(definition)), scripts, run },
    }],
    notes: [...notes, ...describeRemoved(cluster)],
    confirmation: {
      kind: "name",
      consequence: `this resets "${definition.clusterName}" to the state in the snapshot`,
    },
    nextSteps: () => isComplete ? nextSteps(planned) : [],
  };
}

/** A removed node gets neither data nor keys. */
function withoutRemoved({ spec: { definition }, runs }: LiveCluster): ClusterDefinition {
  const [masters = [], workers = []] = [definition.masters, definition.workers].map((nodes) =>
    nodes.filter(({ nodeName }) => !isRemoved(runs.failures, nodeName))
  );
  return { ...definition, masters, workers };
}

function describeRemoved({ removedNodes: names }: LiveCluster): string[] {
  return linesIf([
    names.length > 0,
    `These nodes were removed, and hakube removes them from the restored data too: ${
      listNames(names, 10)
    }`,
  ]);
}

async function replaceData(
  sequence: RunSequence,
  cluster: LiveCluster,
  { snapshot, claims, inputs, rollback }: PlannedRestore,
): Promise<RestoreResult> {
  const { masters, workers } = withoutRemoved(cluster);
  await uploadSnapshot(cluster, snapshot, inputs);
  if (cluster.removedNodes.length > 0) {
    const { ports, assets, assets: { directory, clusterRecord } } = cluster;
    const repairs = new Set(clusterRecord?.repairs).add(removedNodesRepair);
    await assets.change(() => recordRepairs(ports, directory, [...repairs]));
  }
  if (snapshot.fit !== undefined) await prepareAfterRestore(snapshot.fit, cluster);
  const nodes = { masters: namesOf(masters), workers: namesOf(workers) };
  return await restoreEtcd(sequence, nodes, inputs, claims.resumed !== undefined, rollback);
}

/**
 * The masters get the certificates from the assets. With expired ones, etcd could not reach quorum.
 * @throws AssetsError
 */
export async function assertNoExpiredCertificates(
  { spec, assets }: Pick<LoadedCluster, "spec" | "assets">,
  now: Date,
): Promise<void> {
  const expired = (await expiringCertificates(spec, assets, now))
    .filter(({ daysLeft }) => daysLeft < 0);
  if (expired.length === 0) return;
  const paths = expired.map(({ path }) => path).join(", ");
  throw new AssetsError(`certificates have expired: ${paths}`, [
    "to renew all certificates except the CAs: hakube render DEFINITION",
  ]);
}

/** A decrypted copy has all Secrets of the cluster, so it exists only during this check. */
export async function checkSnapshot(
  path: string,
  cluster: Pick<LoadedCluster, "spec" | "assets"> & Pick<WorkContext, "ports">,
  request: Omit<RestoreRequest, "file">,
): Promise<FittedSnapshot> {
  const { ports } = cluster;
  const check = async (directory: string): Promise<FittedSnapshot> => {
    const snapshot = await openSnapshot(path, cluster, { ...request, directory }, ports.files);
    return { ...snapshot, path, fit: await planAfterRestore(snapshot.path, cluster, ports) };
  };
  return await (path.endsWith(".age")
    ? inScratchDirectory(request, ports, check)
    : check(request.directory));
}

/** Gives a check a directory that is deleted afterwards, also if the user interrupts it. */
export async function inScratchDirectory<Result>(
  request: Pick<RestoreRequest, "onInterrupt" | "directory">,
  ports: WorkContext["ports"],
  check: (directory: string) => Promise<Result>,
): Promise<Result> {
  const interrupted = new AbortController();
  using _handler = { [Symbol.dispose]: request.onInterrupt(() => interrupted.abort()) };
  await using scratch = await makeScratchDirectory(request.directory, ports);
  const stopped = new InterruptedError("nothing was changed");
  return await unlessAborted(check(scratch.path), interrupted.signal, stopped);
}

/** A master that keeps its old data would diverge from the others. */
function assertAllMastersConnected(cluster: LiveCluster): void {
  const masters = new Set(mastersToRestore(cluster));
  const failures = [...cluster.runs.failures].filter(([name]) => masters.has(name));
  if (failures.length === 0) return;
  const hint = "a restore needs all masters; if some are lost for good, remove them from the " +
    "definition, run hakube render, and restore again";
  throw unreachableMastersError(new ConnectionError("unreachable", hint, [hint]), failures);
}

async function uploadSnapshot(
  cluster: LiveCluster,
  { pieces, size, sha256 }: CheckedSnapshot,
  { token }: RestoreInputs,
): Promise<void> {
  const program = await cluster.runs.scripts.program("snapshot");
  await mapLimit(cluster.masters, cluster.concurrency, async ({ node, connection }) => {
    const progress = transferProgress(node.nodeName, cluster);
    await using session = await SnapshotSession.open(connection, program, node.nodeName);
    await session.put(token, { size, sha256, pieces: pieces() }, (sent) => {
      progress("uploading the snapshot", sent, size);
    });
  });
}

function nextSteps(
  { snapshot: { fit }, claims: { resumed }, inputs, bare, movedVolumes }: PlannedRestore,
): string[] {
  return [
    ...(resumed === undefined ? [] : [describeResumed(resumed), ""]),
    `Each master keeps a copy of its old etcd data in ${backupDirectory(inputs)}`,
    "Delete it once the cluster works as expected.",
    ...linesIf(
      [
        bare.length > 0,
        `To create the control plane on ${bare.join(", ")}: hakube install DEFINITION`,
      ],
      [
        fit?.leftToApply !== undefined,
        "To replace the settings of the snapshot: hakube apply DEFINITION",
      ],
      [keepsOldAddress(fit), oldAddressWarning],
      [
        fit?.differences.otherCA === true,
        "Restart your pods. Some may have started with the CA of the snapshot.",
      ],
    ),
    ...describeMovedVolumes(movedVolumes),
  ];
}
