import { dirname } from "node:path";
import { readSnapshotScript } from "../../../assets/templates.ts";
import type { NodeDefinition } from "../../../definition/cluster_definition.ts";
import { quoteAll } from "../../../definition/quote.ts";
import { InterruptedError, PreconditionError, UsageError } from "../../../errors.ts";
import { computeQuorum, quorumHints, quorumProblem } from "../../../cluster/quorum.ts";
import type { MasterClaims } from "../../../operations/etcd/master_claims.ts";
import {
  backupDirectory,
  planRestore,
  recoverEtcd,
  type RestoreInputs,
  type RestoreResult,
} from "../../../operations/etcd/restore_etcd.ts";
import { receiveSnapshot } from "../../../cluster/snapshot/receive_snapshot.ts";
import { SnapshotSession } from "../../../cluster/snapshot/snapshot_session.ts";
import type { EtcdMember } from "../../../cluster/state/etcd_members.ts";
import type { Prompter } from "../../../ports.ts";
import { assertCertificatesValid, type ConnectedNode } from "../../../runs/connect_nodes.ts";
import { makeIgnoredDirectory } from "../../../runs/follow_run.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { assertClusterInstalled, ClusterSession } from "../../session/cluster_session.ts";
import { confirmName } from "../../session/confirm.ts";
import { queryEtcdMembers } from "../../session/query_cluster.ts";
import { loadCluster, selectNode } from "../../session/load_cluster.ts";
import { snapshotPath } from "../../session/take_snapshot.ts";
import { describeRecovery, recoveryFields, type RecoverySummary } from "./etcd_view.ts";
import { installedClusterRecord, planClaims, watchRestore } from "./run_etcd_restore.ts";
import { clusterArguments } from "../../output/error_report.ts";

/** The options of `hakube etcd recover`. */
export interface RecoverOptions extends OperationOptions {
  readonly confirm?: string | undefined;
  readonly lost?: string | undefined;
  readonly takeOver?: true | undefined;
}

interface Recovery {
  readonly session: ClusterSession;
  /** The master whose data is used. */
  readonly survivor: ConnectedNode;
  readonly claims: MasterClaims;
  /** Whether this completes an interrupted recovery that has already replaced the survivor's data. */
  readonly resumes: boolean;
  readonly inputs: RestoreInputs;
  /** File on this machine for the survivor's data. */
  readonly snapshot: string;
}

/**
 * `hakube etcd recover`: load, connect, plan, confirm, stop etcd everywhere, save a snapshot, rebuild etcd, report.
 * @returns one outcome per node; none after a dry run
 */
export async function runEtcdRecover(
  path: string,
  name: string,
  options: RecoverOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { ports, terminal } = context;
  const cluster = await loadCluster(path, { ...options, allowEdited: true }, context);
  const { clusterName, workers } = cluster.plan.definition;
  assertClusterInstalled(cluster);
  const master = assertMaster(selectNode(cluster.plan, name));

  await using session = await ClusterSession.open(path, cluster, workers, options, context);
  const recovery = await planRecovery(session, master, options, context);
  if (!recovery.resumes) assertQuorumLost(await queryEtcdMembers(session) ?? []);
  const summary = summarize(recovery);
  session.printPlan({ text: describeRecovery(summary), document: recoveryFields(summary) });

  if (options.dryRun) return [];
  if (summary.canReturn) await confirmLost(summary.unreachable, options.lost, ports.prompter);
  await confirmName(clusterName, options.confirm, {
    consequence: `this rebuilds etcd of "${clusterName}" from the data of "${name}" only`,
    prompter: ports.prompter,
  });

  const { outcomes, isComplete } = await watchRestore(session, recovery.claims, ports, {
    restore: () => recover(recovery, context),
  });

  if (isComplete && !options.json && !options.quiet) {
    terminal.err(nextSteps(clusterArguments(path, options.assetsDir), recovery));
  }
  return outcomes;
}

function assertMaster(node: NodeDefinition): NodeDefinition {
  if (node.role === "master") return node;
  throw new UsageError(`"${node.nodeName}" is a worker and has no etcd data`, ["name a master"]);
}

async function planRecovery(
  session: ClusterSession,
  master: NodeDefinition,
  { takeOver }: RecoverOptions,
  context: CommandContext,
): Promise<Recovery> {
  const { nodeName } = master;
  // An interrupted recovery may still be running.
  const idle = await session.waitUntilIdle();
  const survivor = findSurvivor(session, master);
  assertCertificatesValid(
    session.masters.flatMap(({ node }) => {
      const facts = idle.get(node.nodeName);
      return facts === undefined ? [] : [[node.nodeName, facts] as const];
    }),
  );
  const operation = { command: "recover", source: nodeName } as const;
  const claims = await planClaims(session, idle, operation, takeOver ?? false, context);
  return {
    session,
    survivor,
    claims,
    inputs: planRestore([master], claims.claim, "", false),
    resumes: claims.resumed !== undefined && await isRestored(survivor, claims),
    snapshot: snapshotPath(
      context.directories(),
      session.cluster.plan.definition,
      context.ports.clock.now(),
    ),
  };
}

function findSurvivor({ runs }: ClusterSession, { nodeName }: NodeDefinition): ConnectedNode {
  const failure = runs.failures.get(nodeName);
  if (failure !== undefined) throw failure;
  const survivor = runs.nodes.get(nodeName);
  if (survivor === undefined) throw new Error(`"${nodeName}" is not connected`);
  if (survivor.facts.etcdData) return survivor;
  throw new PreconditionError(`"${nodeName}" has no etcd data to recover from`, [
    "name another master; if none has data, restore a snapshot: hakube etcd restore DEFINITION FILE",
  ]);
}

async function isRestored(
  { connection, node }: ConnectedNode,
  { claim, program }: MasterClaims,
): Promise<boolean> {
  await using session = await SnapshotSession.open(connection, program, node.nodeName);
  return await session.isRestored(claim.token);
}

/** @throws PreconditionError when etcd has quorum: rebuilding it from one member would lose the others' data */
function assertQuorumLost(members: readonly EtcdMember[]): void {
  const quorum = computeQuorum(members);
  if (members.length === 0 || quorum.state === "lost") return;
  const { voters, healthy, needed, state } = quorum;
  throw new PreconditionError(
    quorumProblem(quorum) ??
      `etcd still has quorum: ${healthy} of ${voters} members are healthy, and ${needed} are needed`,
    state === "ok"
      ? ["to replace a lost master: hakube install DEFINITION NODE"]
      : quorumHints(members),
  );
}

/**
 * Makes the user confirm that masters which hakube cannot stop will not continue the old cluster.
 * @param lost the value of `--lost`
 * @throws UsageError when `--lost` does not name all of them; InterruptedError when the answer is no
 */
export async function confirmLost(
  unreachable: readonly string[],
  lost: string | undefined,
  prompter: Pick<Prompter, "interactive" | "confirm">,
): Promise<void> {
  const named = lost?.split(",") ?? [];
  const missing = unreachable.filter((name) => !named.includes(name));
  if (missing.length === 0) return;
  const names = quoteAll(missing);
  if (!prompter.interactive) {
    throw new UsageError(
      `not confirmed: ${names} did not answer, and could continue the old cluster next to the new one`,
      [
        `switch them off or wipe them, then add --lost ${unreachable.join(",")}`,
      ],
    );
  }
  const question =
    `Are ${names} switched off or wiped? If they return with their old data, there are two clusters.`;
  if (!await prompter.confirm(question)) throw new InterruptedError("nothing was changed");
}

async function recover(recovery: Recovery, context: CommandContext): Promise<RestoreResult> {
  const { session, survivor, inputs, resumes } = recovery;
  const { runs, masters, cluster: { plan: { definition } } } = session;
  const nodes = {
    survivor: survivor.node.nodeName,
    others: masters.filter((master) => master !== survivor).map(({ node }) => node.nodeName),
    workers: definition.workers.map(({ nodeName }) => nodeName),
  };
  const save = resumes ? undefined : () => saveSnapshot(recovery, context);
  return await recoverEtcd(runs, nodes, inputs, save);
}

/** Saves the survivor's data on this machine before any of it is replaced. */
async function saveSnapshot(
  { session: { cluster }, survivor, claims, snapshot }: Recovery,
  context: CommandContext,
): Promise<void> {
  const { files, clock } = context.ports;
  const { clusterName, kubernetesVersion } = cluster.plan.definition;
  const { nodeName } = survivor.node;
  await makeIgnoredDirectory(files, dirname(snapshot));
  const program = await readSnapshotScript(files);
  await using session = await SnapshotSession.open(survivor.connection, program, nodeName);
  await receiveSnapshot(await session.keep(claims.claim.token, () => {}), {
    files,
    target: { path: snapshot, replace: false },
    origin: {
      clusterName,
      clusterId: cluster.assets.manifest.clusterId,
      etcdClusterId: installedClusterRecord(cluster).etcdClusterId,
      node: nodeName,
      takenAt: clock.now().toISOString(),
      etcdVersion: survivor.facts.etcdVersion,
      kubernetesVersion,
    },
    onReceived: () => {},
    signal: new AbortController().signal,
  });
}

function summarize(
  { session, survivor, claims, resumes, snapshot, inputs }: Recovery,
): RecoverySummary {
  const { masters, clusterName } = session.cluster.plan.definition;
  const { nodeName } = survivor.node;
  const unreachable = masters.map(({ nodeName }) => nodeName)
    .filter((name) => !session.runs.nodes.has(name));
  const revision = claims.revisions.get(nodeName) ?? 0n;
  // An earlier recovery that is taken over may have made an unreachable master the only member.
  const wasRecovered = claims.masters.some(({ facts: { claim } }) =>
    claim?.command === "recover" && unreachable.includes(claim.source)
  );
  return {
    clusterName,
    master: nodeName,
    resumes,
    snapshot,
    unreachable,
    canReturn: unreachable.length > masters.length / 2 || wasRecovered,
    newerMasters: [...claims.revisions].filter(([, other]) => !resumes && other > revision)
      .map(([name]) => name),
    backupDirectory: backupDirectory(inputs),
  };
}

function nextSteps(definition: string, { session, survivor, inputs }: Recovery): SafeText {
  const { nodeName } = survivor.node;
  const hasOthers = session.cluster.plan.definition.masters.length > 1;
  return safeLines([
    "",
    `"${nodeName}" is now the only etcd member. If you lose it, you lose the cluster.`,
    ...(hasOthers ? [`To add the other masters again: hakube install ${definition}`] : []),
    `The masters keep a copy of their old etcd data in ${backupDirectory(inputs)}`,
    "Delete it once the cluster works as expected.",
  ]);
}
