import { dirname } from "node:path";
import * as z from "zod";
import { type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { withoutGone } from "../../cluster/lost_workers.ts";
import { observe } from "../../cluster/observe.ts";
import { assertClusterInstalled } from "../../cluster/preconditions.ts";
import { computeQuorum, quorumHints, quorumProblem } from "../../cluster/quorum.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import { selectNode } from "../../cluster/select_nodes.ts";
import { receiveSnapshot } from "../../snapshots/receive_snapshot.ts";
import { SnapshotSession } from "../../snapshots/snapshot_session.ts";
import { newSnapshotPath } from "../../snapshots/take_snapshot.ts";
import type { EtcdMember } from "../../cluster/facts/etcd_members.ts";
import { etcd } from "../../cluster/facts/facts.ts";
import { namesOf } from "../../definition/cluster_definition.ts";
import { linesIf } from "../../text.ts";
import { PreconditionError, UsageError } from "../../errors.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { assertCertificatesValid, type ConnectedNode } from "../../runs/connect_nodes.ts";
import { makeIgnoredDirectory } from "../../runs/follow_run.ts";
import type { Operation, Plan } from "../plan.ts";
import type { Risk } from "../risk.ts";
import { scriptsField } from "../planned_scripts.ts";
import type { RunSequence } from "../sequence.ts";
import type { MasterClaims } from "./master_claims.ts";
import {
  backupDirectory,
  planRestore,
  recoverEtcd,
  recoveryScripts,
  type RestoreInputs,
} from "./restore_etcd.ts";
import { backupDirectoryField, planClaims, runClaimed } from "./run_claimed.ts";

export const recoveryPlanDocument = jsonDocument("RecoveryPlan", {
  commands: ["etcd recover"],
  meaning: "How etcd will be rebuilt. Events follow, except with `--dry-run`.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  master: z.string().describe("Master whose data will be used."),
  resumes: z.boolean().describe("True if this completes an interrupted recovery."),
  snapshot: z.string().optional()
    .describe("File on this machine for the master's data. Absent if it was already saved."),
  unreachable: z.array(z.string())
    .describe("Masters that did not answer. They must not return with their old data."),
  newerMasters: z.array(z.string())
    .describe("Masters with newer data. The command needs your consent to discard it."),
  backupDirectory: backupDirectoryField,
  ...scriptsField,
});

export type RecoveryPlan = DocumentFields<typeof recoveryPlanDocument>;

export interface RecoverRequest {
  /** Name of the master whose data is used. */
  readonly master: string;
  /** Whether to take over the masters from an abandoned operation. */
  readonly takeOver: boolean;
}

/** Rebuilds etcd from the data of one master, after it has lost its quorum. */
export function recover({ master, takeOver }: RecoverRequest): Operation {
  return {
    rescues: true,
    prepare(cluster) {
      assertClusterInstalled(cluster);
      if (selectNode(cluster.spec, master).role === "master") {
        return cluster.spec.definition.workers;
      }
      throw new UsageError(`"${master}" is a worker and has no etcd data`, ["name a master"]);
    },
    plan: async (cluster) => recoveryPlan(cluster, await planRecovery(cluster, master, takeOver)),
  };
}

interface Recovery {
  /** The master whose data is used. */
  readonly survivor: ConnectedNode;
  readonly claims: MasterClaims;
  readonly inputs: RestoreInputs;
  /** File on this machine for the survivor's data; undefined if an interrupted recovery has already replaced it. */
  readonly snapshot: string | undefined;
}

async function planRecovery(
  cluster: LiveCluster,
  master: string,
  takeOver: boolean,
): Promise<Recovery> {
  // An interrupted recovery may still be running.
  await refreshGreetings(cluster);
  const survivor = findSurvivor(cluster, master);
  assertCertificatesValid(cluster.masters.map(({ node, greeting }) => [node.nodeName, greeting]));
  const claims = await planClaims(cluster, { command: "recover", source: master }, takeOver);
  const resumes = claims.resumed !== undefined && await isRestored(survivor, claims);
  // If no member answers at all, the quorum is lost too.
  if (!resumes) assertQuorumLost(unlessDown((await observe(cluster, { etcd })).etcd) ?? []);
  const inputs = planRestore([survivor.node], claims.claim, "", false);
  return { survivor, claims, inputs, snapshot: resumes ? undefined : newSnapshotPath(cluster) };
}

function findSurvivor({ runs }: LiveCluster, nodeName: string): ConnectedNode {
  const failure = runs.failures.get(nodeName);
  if (failure !== undefined) throw failure;
  const survivor = runs.nodes.get(nodeName);
  if (survivor === undefined) throw new Error(`"${nodeName}" is not connected`);
  if (survivor.greeting.etcdData) return survivor;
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
      ? [
        "to replace a lost master, give its address to a new machine, then run: hakube apply DEFINITION",
      ]
      : quorumHints(members),
  );
}

function recoveryPlan(cluster: LiveCluster, recovery: Recovery): Plan {
  const { clusterName, masters } = cluster.spec.definition;
  const workers = withoutGone(cluster, cluster.spec.definition.workers);
  const { survivor, inputs, claims, snapshot } = recovery;
  const data = { revisions: claims.revisions, snapshot, backupDirectory: backupDirectory(inputs) };
  const document = recoveryFields(cluster, survivor.node.nodeName, data);
  const { master, unreachable } = document;
  // An earlier recovery that is taken over may have made an unreachable master the only member.
  const wasRecovered = claims.masters.some(({ greeting: { claim } }) =>
    claim?.command === "recover" && unreachable.includes(claim.source)
  );
  const canReturn = unreachable.length > masters.length / 2 || wasRecovered;
  const others = namesOf(masters).filter((name) => name !== master && !unreachable.includes(name));
  const nodes = { survivor: master, others, workers: namesOf(workers) };
  const save = snapshot === undefined ? undefined : () => saveData(cluster, recovery, snapshot);
  const [heading, ...notes] = describeRecovery(document);
  let isComplete = false;
  const run = async (sequence: RunSequence): Promise<void> => {
    const restore = () => recoverEtcd(sequence, nodes, inputs, save);
    isComplete = await runClaimed(sequence, cluster, claims, restore);
  };
  return {
    document,
    heading,
    stages: [{
      title: "rebuild etcd",
      rescue: "it is the way out of a lost quorum",
      details: [],
      runs: { nodes: Object.values(nodes).flat(), scripts: recoveryScripts(inputs), run },
    }],
    notes,
    risks: newerDataRisks(document, claims),
    confirmation: {
      kind: "name",
      consequence: `this rebuilds etcd of "${clusterName}" from the data of "${master}" only`,
      lost: canReturn ? unreachable : [],
    },
    nextSteps: () =>
      !isComplete ? [] : [
        `"${master}" is now the only etcd member. If you lose it, you lose the cluster.`,
        ...linesIf([
          masters.length > 1,
          "To add the other masters again: hakube install DEFINITION",
        ]),
        `The masters keep a copy of their old etcd data in ${document.backupDirectory}`,
        "Delete it once the cluster works as expected.",
      ],
  };
}

/** The data of a newer master may be damaged, so the user can still choose an older one. */
function newerDataRisks(
  { master, newerMasters }: RecoveryPlan,
  { revisions }: MasterClaims,
): Risk[] {
  const revision = (name: string): bigint => revisions.get(name) ?? 0n;
  const [newest] = newerMasters.toSorted((one, other) => Number(revision(other) - revision(one)));
  return newest === undefined ? [] : [{
    kind: "newer-data",
    problem: `"${master}" lacks changes that these masters have`,
    names: newerMasters,
    question: "Discard these changes?",
    hints: [`to keep them: hakube etcd recover DEFINITION ${newest}`],
  }];
}

/** Saves the survivor's data on this machine before any of it is replaced. */
async function saveData(
  cluster: LiveCluster,
  { survivor, claims }: Recovery,
  path: string,
): Promise<void> {
  const { files, clock } = cluster.ports;
  const { clusterName, kubernetesVersion } = cluster.spec.definition;
  const { nodeName } = survivor.node;
  await makeIgnoredDirectory(files, dirname(path));
  await using session = await SnapshotSession.open(survivor.connection, claims.program, nodeName);
  await receiveSnapshot(await session.keep(claims.claim.token, () => {}), {
    files,
    target: { path, replace: false },
    origin: {
      clusterName,
      clusterId: cluster.assets.manifest.clusterId,
      etcdClusterId: assertClusterInstalled(cluster).etcdClusterId,
      node: nodeName,
      takenAt: clock.now().toISOString(),
      etcdVersion: survivor.greeting.etcdVersion,
      kubernetesVersion,
    },
    onReceived: () => {},
    signal: new AbortController().signal,
  });
}

/** Describes a recovery from this master, as JSON. */
export function recoveryFields(
  { spec: { definition }, runs }: Pick<LiveCluster, "spec"> & {
    readonly runs: { readonly nodes: ReadonlyMap<string, unknown> };
  },
  master: string,
  { revisions, snapshot, backupDirectory }:
    & Pick<MasterClaims, "revisions">
    & Pick<RecoveryPlan, "snapshot" | "backupDirectory">,
): RecoveryPlan {
  const resumes = snapshot === undefined;
  const revision = revisions.get(master) ?? 0n;
  return {
    kind: "RecoveryPlan",
    clusterName: definition.clusterName,
    master,
    resumes,
    snapshot,
    unreachable: namesOf(definition.masters).filter((name) => !runs.nodes.has(name)),
    newerMasters: [...revisions].filter(([, other]) => !resumes && other > revision)
      .map(([name]) => name),
    backupDirectory,
  };
}

function describeRecovery(
  { master, resumes, snapshot, unreachable, backupDirectory }: RecoveryPlan,
): string[] {
  const steps = linesIf(
    [true, `This rebuilds etcd from the data of "${master}", with "${master}" as the only member.`],
    [true, "Changes that only the other masters have will be lost."],
    [true, "etcd is stopped on all masters that answer. Only then the new etcd cluster starts."],
    [true, `A snapshot of the data is first saved on this machine: ${snapshot}`],
  );
  return [
    ...(resumes
      ? [`An earlier recovery has already rebuilt etcd from "${master}". This completes it.`]
      : steps),
    `The masters keep a copy of replaced data in ${backupDirectory}`,
    ...(unreachable.length === 0 ? [] : [
      `These masters did not answer: ${unreachable.join(", ")}`,
      "Wipe them or keep them off the network. If one returns with its old data, there are two clusters.",
    ]),
  ];
}
