import { type ChangeableAssets, changeableAssets } from "../../../assets/change_assets.ts";
import {
  type ClusterRecord,
  recordEtcdRevision,
  replaceEtcdCluster,
  restoredRevision,
} from "../../../assets/cluster_record.ts";
import { expiringCertificates } from "../../../assets/expiring_certificates.ts";
import { readSnapshotScript } from "../../../assets/templates.ts";
import { mapLimit } from "../../../concurrency.ts";
import { AssetsError, ConnectionError, unreachableMastersError } from "../../../errors.ts";
import { type ClaimOptions, MasterClaims } from "../../../operations/etcd/master_claims.ts";
import {
  backupDirectory,
  planRestore,
  restoreEtcd,
  type RestoreInputs,
  type RestoreResult,
} from "../../../operations/etcd/restore_etcd.ts";
import { SnapshotSession } from "../../../cluster/snapshot/snapshot_session.ts";
import type { Ports } from "../../../ports.ts";
import type { NodeFacts } from "../../../runs/launcher.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import { safe, safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { styled } from "../../output/terminal.ts";
import { assertClusterInstalled, ClusterSession } from "../../session/cluster_session.ts";
import { confirmName } from "../../session/confirm.ts";
import { finishRestore } from "../../session/finish_restore.ts";
import { loadCluster, type LoadedCluster } from "../../session/load_cluster.ts";
import { TransferProgress } from "../../session/take_snapshot.ts";
import { fetchSnapshot, isInBucket } from "./fetch_snapshot.ts";
import { type CheckedSnapshot, openSnapshot } from "./open_snapshot.ts";
import { planRepairs, prepareRepairs, type RepairPlan } from "./plan_repairs.ts";
import { describeRestore, describeResumed, restoreFields } from "./etcd_view.ts";
import { clusterArguments } from "../../output/error_report.ts";

/** The options of `hakube etcd restore`. */
export interface RestoreOptions extends OperationOptions {
  readonly confirm?: string | undefined;
  readonly otherCluster?: true | undefined;
  readonly takeOver?: true | undefined;
  readonly identityFile?: string | undefined;
}

interface FittedSnapshot extends CheckedSnapshot {
  /** undefined if hakube cannot read the snapshot. */
  readonly fit: RepairPlan | undefined;
}

/**
 * `hakube etcd restore`: load, check the snapshot, connect, plan, confirm, upload, restore, report.
 * @returns one outcome per node; none after a dry run
 */
export async function runEtcdRestore(
  path: string,
  file: string,
  options: RestoreOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { ports, terminal } = context;
  const loaded = await loadCluster(path, { ...options, allowEdited: true }, context);
  assertClusterInstalled(loaded);
  await assertNoExpiredCertificates(loaded, ports.clock.now());
  const assets = changeableAssets(loaded.plan, loaded.assets, ports);
  const cluster = { ...loaded, assets };
  const check = (each: string) => checkSnapshot(each, cluster, options, context);
  const local = isInBucket(file, cluster.plan.definition) ? undefined : await check(file);

  const { clusterName, workers } = cluster.plan.definition;
  await using session = await ClusterSession.open(path, cluster, workers, options, context, {
    installsKeys: true,
  });
  assertAllMastersConnected(session);
  const directory = context.directories().snapshots;
  const snapshot = local ??
    await check(await fetchSnapshot(directory, file, session, options, context));
  const restore = await showPlan(session, snapshot, options, context);

  if (options.dryRun) return [];
  await confirmName(clusterName, options.confirm, {
    consequence: `this resets "${clusterName}" to the state in the snapshot`,
    prompter: ports.prompter,
  });
  const { claims, inputs, bare } = restore;
  const { outcomes, isComplete } = await watchRestore(session, claims, ports, {
    restore: () => replaceData(restore, assets, options, context),
    // Without any control plane, `hakube install` does it.
    repair: async (earlier) =>
      inputs.bare === "yes"
        ? earlier
        : await finishRestore(session, assets, ports, { bare, earlier }),
  });

  if (isComplete && !options.json && !options.quiet) {
    terminal.err(nextSteps(clusterArguments(path, options.assetsDir), restore));
  }
  return outcomes;
}

interface PlannedRestore {
  readonly session: ClusterSession;
  readonly snapshot: FittedSnapshot;
  readonly claims: MasterClaims;
  readonly inputs: RestoreInputs;
  /** Names of the masters without a control plane. */
  readonly bare: readonly string[];
}

async function showPlan(
  session: ClusterSession,
  snapshot: FittedSnapshot,
  { takeOver }: RestoreOptions,
  context: CommandContext,
): Promise<PlannedRestore> {
  const { definition } = session.cluster.plan;
  const { masters } = definition;
  // An interrupted restore may still be running. Plan from the state that it leaves.
  const idle = await session.waitUntilIdle();
  const bare = masters.map(({ nodeName }) => nodeName)
    .filter((name) => !idle.get(name)?.controlPlane);
  const operation = { command: "restore", source: snapshot.sha256 } as const;
  const claims = await planClaims(session, idle, operation, takeOver ?? false, context);
  const inputs = planRestore(
    masters,
    claims.claim,
    snapshot.sha256,
    bare.length === masters.length,
  );
  const summary = {
    definition,
    snapshot,
    resumed: claims.resumed,
    backupDirectory: backupDirectory(inputs),
  };
  session.printPlan({ text: describeRestore(summary), document: restoreFields(summary) });
  return { session, snapshot, claims, inputs, bare };
}

async function replaceData(
  { session, snapshot, claims, inputs }: PlannedRestore,
  assets: ChangeableAssets,
  options: RestoreOptions,
  context: CommandContext,
): Promise<RestoreResult> {
  const { cluster, runs } = session;
  const { masters, workers } = cluster.plan.definition;
  const names = (nodes: typeof masters) => nodes.map(({ nodeName }) => nodeName);
  await uploadSnapshot(session, snapshot, inputs, options, context);
  if (snapshot.fit !== undefined) {
    await prepareRepairs(snapshot.fit, cluster, assets, context.ports);
  }
  const nodes = { masters: names(masters), workers: names(workers) };
  return await restoreEtcd(runs, nodes, inputs, claims.resumed !== undefined);
}

/**
 * The masters get the certificates from the assets. With expired ones, etcd could not reach quorum.
 * @throws AssetsError
 */
async function assertNoExpiredCertificates(
  { plan, assets }: LoadedCluster,
  now: Date,
): Promise<void> {
  const expired = (await expiringCertificates(plan, assets, now))
    .filter(({ daysLeft }) => daysLeft < 0);
  if (expired.length === 0) return;
  const paths = expired.map(({ path }) => path).join(", ");
  throw new AssetsError(`certificates have expired: ${paths}`, [
    "to renew all certificates except the CAs: hakube render DEFINITION",
  ]);
}

async function checkSnapshot(
  path: string,
  cluster: LoadedCluster,
  options: RestoreOptions,
  { ports, terminal }: CommandContext,
): Promise<FittedSnapshot> {
  const snapshot = await openSnapshot(path, cluster, options, ports);
  const fit = await planRepairs(snapshot.path, cluster, ports);
  // The CA in a snapshot shows whose it is.
  const isOurs = snapshot.record !== undefined || fit?.differences.otherCA === false;
  if (!isOurs && !options.json && !options.quiet) {
    const label = styled(terminal, "yellow", "warning");
    terminal.err(
      safe`${label}: ${snapshot.path}.json does not exist, so hakube cannot check which cluster the snapshot belongs to\n`,
    );
  }
  return { ...snapshot, fit };
}

/** @throws PreconditionError when the assets have no record of an installed cluster */
export function installedClusterRecord(cluster: LoadedCluster): ClusterRecord {
  assertClusterInstalled(cluster);
  return cluster.assets.clusterRecord as ClusterRecord;
}

/** A master that keeps its old data would diverge from the others. */
function assertAllMastersConnected({ runs, cluster }: ClusterSession): void {
  const masters = new Set(cluster.plan.definition.masters.map(({ nodeName }) => nodeName));
  const failures = [...runs.failures].filter(([name]) => masters.has(name));
  if (failures.length === 0) return;
  const hint = "a restore needs all masters; if some are lost for good, remove them from the " +
    "definition, run hakube render, and restore again";
  throw unreachableMastersError(new ConnectionError("unreachable", hint, [hint]), failures);
}

async function uploadSnapshot(
  { masters }: ClusterSession,
  { path, size, sha256 }: CheckedSnapshot,
  { token }: RestoreInputs,
  { concurrency, json, quiet }: RestoreOptions,
  { ports: { files, clock }, terminal }: CommandContext,
): Promise<void> {
  const program = await readSnapshotScript(files);
  await mapLimit(masters, concurrency, async ({ node: { nodeName }, connection }) => {
    const progress = new TransferProgress(nodeName, clock, (text) => {
      if (!json && !quiet) terminal.err(text);
    });
    await using session = await SnapshotSession.open(connection, program, nodeName);
    const pieces = files.readChunks(path);
    await session.put(token, { size, sha256, pieces }, (sent) => {
      progress.show("uploading the snapshot", sent, size);
    });
  });
}

/** Plans the claims on all masters that answered. @param idle what the nodes report now */
export async function planClaims(
  session: ClusterSession,
  idle: ReadonlyMap<string, NodeFacts>,
  operation: ClaimOptions["operation"],
  takeOver: boolean,
  { ports, startedBy }: CommandContext,
): Promise<MasterClaims> {
  const masters = session.masters.map((master) => ({
    master,
    facts: idle.get(master.node.nodeName) ?? master.facts,
  }));
  return await MasterClaims.plan(masters, {
    clusterName: session.cluster.plan.definition.clusterName,
    operation,
    startedBy: startedBy(),
    takeOver,
    recordedRevision: restoredRevision(installedClusterRecord(session.cluster)),
    ports,
    program: await readSnapshotScript(ports.files),
  });
}

interface RestoreWork {
  readonly restore: () => Promise<RestoreResult>;
  /** Runs once the cluster is back. @returns the outcomes, with its own work */
  readonly repair?: (outcomes: NodeOutcome[]) => Promise<NodeOutcome[]>;
}

/**
 * Claims the masters, shows the progress of a restore or recovery, and records the result in the assets. If the masters
 * are left in between, they keep their claims, so that only the same command can continue.
 */
export async function watchRestore(
  session: ClusterSession,
  claims: MasterClaims,
  ports: Ports,
  { restore, repair = (outcomes) => Promise.resolve(outcomes) }: RestoreWork,
): Promise<{ readonly outcomes: NodeOutcome[]; readonly isComplete: boolean }> {
  await claims.take();
  let isComplete = false;
  let isUnchanged = false;
  const outcomes = await session.watch(async () => {
    const result = await restore();
    isUnchanged = result.isUnchanged;
    if (!await recordRestore(session.cluster, result, ports)) return result.outcomes;
    const repaired = await repair(result.outcomes);
    isComplete = repaired.every(({ node, state }) =>
      result.outcomes.some((before) => before.node === node && before.state === state)
    );
    return repaired;
  });
  if (isComplete || isUnchanged) await claims.release();
  return { outcomes, isComplete };
}

/** @returns whether the restore is complete */
async function recordRestore(
  cluster: LoadedCluster,
  result: RestoreResult,
  ports: Ports,
): Promise<boolean> {
  const { directory } = cluster.assets;
  const before = installedClusterRecord(cluster);
  if (result.restored !== undefined) {
    await replaceEtcdCluster(ports, directory, before, result.restored);
  } else if (result.revision !== undefined) {
    await recordEtcdRevision(ports, directory, before, result.revision);
  }
  return result.restored !== undefined;
}

function nextSteps(
  definition: string,
  { snapshot: { fit }, claims: { resumed }, inputs, bare }: PlannedRestore,
): SafeText {
  const steps: readonly (readonly [isNeeded: boolean, line: string])[] = [
    [
      bare.length > 0,
      `To create the control plane on ${bare.join(", ")}: hakube install ${definition}`,
    ],
    [
      fit?.leftToApply !== undefined,
      `To replace the settings of the snapshot: hakube apply ${definition}`,
    ],
    [
      fit?.differences.otherCA === true,
      "Restart your pods. Some may have started with the CA of the snapshot.",
    ],
  ];
  return safeLines([
    ...(resumed === undefined ? [] : ["", describeResumed(resumed)]),
    "",
    `Each master keeps a copy of its old etcd data in ${backupDirectory(inputs)}`,
    "Delete it once the cluster works as expected.",
    ...steps.filter(([isNeeded]) => isNeeded).map(([, line]) => line),
  ]);
}
