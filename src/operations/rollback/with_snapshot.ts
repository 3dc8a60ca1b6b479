import { join } from "node:path";
import type { LastUpgrade } from "../../assets/cluster_record.ts";
import { hasOtherSettings } from "../../assets/cluster_settings.ts";
import { describeDifference, inSettings } from "../../cluster/compare/difference.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { computeQuorum } from "../../cluster/quorum.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import { namesOf } from "../../definition/cluster_definition.ts";
import { AssetsError, PreconditionError } from "../../errors.ts";
import { newSnapshotPath, saveSnapshot } from "../../snapshots/take_snapshot.ts";
import { linesIf } from "../../text.ts";
import type { Change, Stage, StageWork } from "../change.ts";
import { rollbackSource } from "../etcd/master_claims.ts";
import {
  assertNoExpiredCertificates,
  checkSnapshot,
  type FittedSnapshot,
  planData,
  type PlannedRestore,
  restoreChange,
} from "../etcd/restore.ts";
import { backupDirectory } from "../etcd/restore_etcd.ts";
import { describeRepairs } from "../etcd/restore_plan.ts";
import { identityOf } from "../upgrade/last_upgrade.ts";
import { returningNodes } from "./plan_rollback.ts";
import {
  describeChanged,
  planDownloads,
  recordRollback,
  type Rollback,
  rollbackFields,
  rollbackRun,
} from "./rollback_parts.ts";

const exempt: StageWork = { exemptBecause: "the failed upgrade may be why nothing answers" };

/** Whether the masters are in the middle of the restore of a rollback. */
export function isRestoring({ masters }: LiveCluster): boolean {
  return masters.some(({ facts: { claim } }) =>
    claim?.command === "restore" && claim.source.startsWith(rollbackSource)
  );
}

/** Takes the workers back, and then the masters together with the snapshot of the upgrade. */
export async function rollBackWithSnapshot(rollback: Rollback): Promise<Change> {
  const { cluster, request, steps, observed } = rollback;
  const { clusterName, masters } = cluster.plan.definition;
  const snapshot = await findSnapshot(rollback);
  const planned = await planData(
    cluster,
    snapshot,
    request.takeOver,
    rollbackRun(cluster, namesOf(masters), true),
  );
  const restore = restoreChange(cluster, planned);
  // Claimed masters accept only the runs of the restore, and everything before it is done.
  const resumes = planned.claims.resumed !== undefined;
  const downloads = await planDownloads(
    cluster,
    resumes ? [] : [...new Set([...namesOf(masters), ...returningNodes(steps)])],
  );
  const hasQuorum = ["ok", "slow"].includes(computeQuorum(unlessDown(observed.etcd) ?? []).state);
  const newSnapshot = hasQuorum && !resumes ? newSnapshotPath(cluster) : undefined;
  const document = {
    ...rollbackFields(rollback),
    losesData: true,
    snapshot: snapshot.path,
    newSnapshot,
  };
  return {
    ...downloads,
    document,
    heading: `"${clusterName}" goes back with the snapshot ${snapshot.path}, in this order:`,
    stages: [
      ...downloads.stages,
      ...newSnapshot === undefined ? [] : [snapshotStage(cluster, newSnapshot)],
      ...resumes || steps.workers.length === 0 ? [] : [workersStage(rollback)],
      ...restore.stages.map((stage) => ({
        ...stage,
        title: "stop all masters, and start them with the old versions and the snapshot",
        details: describeChanged([...steps.masters, ...steps.etcd]),
        after: () => recordRollback(cluster),
      })),
    ],
    ...describeLoss(rollback, planned, newSnapshot),
  };
}

function describeLoss(
  { cluster, steps }: Rollback,
  { snapshot, claims, inputs }: PlannedRestore,
  newSnapshot: string | undefined,
): Pick<Change, "notes" | "hints" | "confirmation" | "nextSteps"> {
  const { clusterName } = cluster.plan.definition;
  const [resumes, copy] = [claims.resumed !== undefined, backupDirectory(inputs)];
  const time = snapshot.record?.takenAt.replace(/T(\d+:\d+).*/, " $1 UTC") ??
    "the start of the upgrade";
  return {
    notes: [
      `Everything that was written to the Kubernetes API since ${time} is lost. Data in volumes stays.`,
      "Pods that were created since then stop, whatever their disruption budgets say. Those of the snapshot start again.",
      ...linesIf([resumes, "This completes a rollback that was interrupted."], [
        newSnapshot === undefined && !resumes,
        "etcd has no quorum, so hakube cannot take a new snapshot first.",
      ]),
      `Each master keeps a copy of its current data in ${copy}`,
      ...describeRepairs(snapshot.fit),
    ],
    hints: linesIf([
      steps.workers.length > 0,
      "to take back only the workers, which loses nothing: hakube rollback DEFINITION --role worker",
    ]),
    confirmation: {
      kind: "name",
      consequence: `this deletes all changes to "${clusterName}" since ${time}`,
    },
    nextSteps: () => [
      `When the cluster works as expected, delete ${copy} on each master.`,
    ],
  };
}

function snapshotStage(cluster: LiveCluster, path: string): Stage {
  return {
    title: `save today's data to ${path}`,
    work: exempt,
    details: [],
    runs: [],
    before: () => saveSnapshot(cluster, path),
  };
}

/** A drain would gain nothing, because the restore replaces their pods. If a worker fails, no data is lost yet. */
function workersStage({ cluster, steps: { workers } }: Rollback): Stage {
  const runs = [rollbackRun(cluster, workers.map(({ node }) => node), true)];
  return {
    title: "take back all workers at once",
    work: exempt,
    details: describeChanged(workers),
    runs,
  };
}

/** @throws unless the snapshot of the upgrade is there, and still fits the cluster */
async function findSnapshot(rollback: Rollback): Promise<FittedSnapshot> {
  const { cluster, request } = rollback;
  const { plan: { definition: { clusterName } }, ports, assets } = cluster;
  const recorded = assets.clusterRecord?.lastUpgrade?.snapshot;
  if (recorded === undefined) {
    throw new PreconditionError(
      `a minor release goes back only with the snapshot of its upgrade, but ${assets.directory} has no record of one`,
      [
        "if someone else has upgraded the cluster, get their assets and their snapshot",
      ],
    );
  }
  const reasons = await findObjections(rollback, recorded);
  if (reasons.length > 0) {
    throw new PreconditionError(
      `the upgrade of "${clusterName}" cannot be taken back safely`,
      reasons,
    );
  }
  await assertNoExpiredCertificates(cluster, ports.clock.now());
  const path = request.snapshot ?? join(cluster.snapshotDirectory, recorded.name);
  const hints = [
    `the upgrade saved ${recorded.name} on the computer that ran it; to name its place, add: --snapshot FILE`,
  ];
  if (await ports.files.stat(path) === undefined) {
    throw new AssetsError(`the snapshot ${path} does not exist`, hints);
  }
  const snapshot = await checkSnapshot(path, cluster, request);
  if (snapshot.sha256 === recorded.sha256) return snapshot;
  throw new AssetsError(`${path} is not the snapshot that the upgrade took`, hints);
}

async function findObjections(
  rollback: Rollback,
  then: NonNullable<LastUpgrade["snapshot"]>,
): Promise<string[]> {
  const { cluster, observed, differences, steps, versions } = rollback;
  const today = await identityOf(cluster, unlessDown(observed.etcd) ?? []);
  const lasting = linesIf(
    [
      today.masters.join() !== then.masters.join(),
      `the masters have changed since the upgrade; they were: ${then.masters.join(", ")}`,
    ],
    [today.cas !== then.cas, "the CAs have changed since the upgrade"],
  );
  if (lasting.length > 0 || isRestoring(cluster)) return lasting;
  // A restore gives all members new IDs.
  const hasNewMember = today.etcdClusterId === then.etcdClusterId &&
    today.members.some((id) => !then.members.includes(id));
  const silent = versions.nodes.filter(({ node: { nodeName }, inCluster }) =>
    observed.failures.has(nodeName) &&
    (inCluster === undefined || returningNodes(steps).includes(nodeName))
  );
  const keep =
    "the old kubeadm writes the manifests from the definition, so add this there, or remove it";
  return [
    ...linesIf(
      [
        hasNewMember || cluster.masters.some(({ facts }) => !facts.etcdData),
        "a master was replaced since the upgrade",
      ],
      [
        hasOtherSettings(cluster.assets.clusterRecord ?? {}, cluster.plan),
        "the definition has settings that are not applied; take them out, or run first: hakube apply --skip-upgrade DEFINITION",
      ],
    ),
    ...silent.map(({ node: { nodeName } }) =>
      `${nodeName} would keep a kubelet that is too new; switch it on, or remove it from the definition`
    ),
    ...inSettings(differences).filter(({ isManual, program }) =>
      isManual && program === "controlPlane"
    ).map((one) => `${describeDifference(one)}; ${keep}`),
  ];
}
