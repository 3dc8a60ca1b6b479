import { recordVersions } from "../../assets/cluster_record.ts";
import {
  type ComparedCluster,
  compareLiveCluster,
} from "../../cluster/compare/compare_live_cluster.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import type { Work } from "../../cluster/rules/rule.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { saveSnapshot } from "../../snapshots/take_snapshot.ts";
import { upgradeStartSeconds } from "../../spec/kubeadm_documents.ts";
import { linesIf } from "../../text.ts";
import type { Stage } from "../plan.ts";
import type { ScriptValues } from "../planned_scripts.ts";
import { renewAssets } from "../renew/renew.ts";
import { renewalInputs } from "../renew/renew_certificates.ts";
import { controlsOf } from "../rollout/controls.ts";
import type { Pace } from "../rollout/pace.ts";
import { nodeByNode } from "../rollout/rollout.ts";
import { anyCoordinator } from "../sequence.ts";
import { describeUpgrade, upgradeFields } from "./describe_upgrade.ts";
import {
  drainedNodes,
  type InstalledVersions,
  installedVersions,
  targetVersions,
} from "./installed_versions.ts";
import { recordProgress, UpgradeRecord } from "./last_upgrade.ts";
import {
  changedNodes,
  interruptedMasters,
  isEmpty,
  planUpgrade,
  skewViolations,
  type UpgradePlan,
  versionViolations,
} from "./plan_upgrade.ts";
import { downloadRun, etcdRun, upgradeRuns } from "./upgrade_runs.ts";

/** The nodes of an upgrade, and what hakube has seen of them. */
export interface UpgradeScope extends Pick<ComparedCluster, "observed"> {
  readonly pace: Pace;
  /** The chosen nodes that are in the cluster when the stage starts. */
  readonly nodes: readonly NodeDefinition[];
  readonly chosen: readonly NodeDefinition[];
  /** The file for a snapshot, if the data of etcd may change. */
  readonly snapshot: string | undefined;
}

/** Takes a snapshot, and upgrades the nodes. */
export function upgradeStage(cluster: LiveCluster, plan: UpgradePlan, scope: UpgradeScope): Stage {
  const { definition } = cluster.spec;
  const { pace, nodes, chosen, snapshot } = scope;
  let { observed } = scope;
  const versions = installedVersions(cluster, observed);
  const target = targetVersions(definition);
  const others = allNodes(definition).filter((node) => !chosen.includes(node));
  const rest = planUpgrade({ ...versions, unfinishedApply: "" }, target, 1, others);
  const record = new UpgradeRecord(cluster, plan);
  const inputs = (name: string): Promise<ScriptValues> =>
    record.begin().then(() => turnInputs(cluster, name));
  const rollout = nodeByNode({
    // The masters serve a pack, so its files are near. A node can fetch them only after it has changed to the new pack.
    preparations: definition.pack ? [] : [downloadRun(plan)],
    runs: upgradeRuns(plan, pace.drainSeconds, inputs),
    interrupted: [...drainedNodes(versions), ...interruptedMasters(versions, target)],
  }, controlsOf(cluster, pace));
  return {
    title: "upgrade, one node after another",
    alsoNeeds: [upgradeWork(cluster, scope)],
    changes: changedNodes(plan),
    details: [
      ...snapshotLine(snapshot),
      ...linesIf([
        snapshot !== undefined,
        "the masters keep a snapshot for a rollback, in place of that of the last upgrade",
      ]),
      ...describeUpgrade(plan),
    ],
    runs: {
      ...rollout,
      run: (sequence) => rollout.run(sequence).finally(() => record.end(sequence)),
    },
    document: () => upgradeFields(definition.clusterName, plan, snapshot, true),
    async check() {
      ({ observed } = await compareLiveCluster(cluster));
      return { observed, alsoNeeds: [upgradeWork(cluster, { ...scope, observed })] };
    },
    async before() {
      await record.prepare(observed, snapshot);
      const masters = nodes.filter(({ role, nodeName }) =>
        role === "master" && changedNodes(plan).includes(nodeName)
      );
      if (masters.length > 0) await renewAssets(cluster, masters, true);
    },
    after: () => finishUpgrade(cluster, rest),
  };
}

/** Restarts the members of etcd with the settings of the definition. No version changes, so it is no upgrade to take back. */
export function etcdSettingsStage(
  cluster: LiveCluster,
  plan: UpgradePlan,
  scope: UpgradeScope,
): Stage {
  const { pace, snapshot } = scope;
  const interrupted = drainedNodes(installedVersions(cluster, scope.observed));
  return {
    title: "change the settings of etcd, one member after another",
    alsoNeeds: [upgradeWork(cluster, scope)],
    details: [...snapshotLine(snapshot), ...describeUpgrade(plan)],
    runs: nodeByNode(
      { runs: [etcdRun(plan.etcd, pace.drainSeconds)], interrupted },
      controlsOf(cluster, pace),
    ),
    document: () => upgradeFields(cluster.spec.definition.clusterName, plan, snapshot, true),
    before: async () => snapshot && await saveSnapshot(cluster, snapshot),
  };
}

/** Each master gets new certificates in its turn. */
function turnInputs(cluster: LiveCluster, name: string): ScriptValues {
  const startSeconds = upgradeStartSeconds(cluster.spec.definition);
  return { ...renewalInputs(cluster, name), force: true, startSeconds };
}

function snapshotLine(path: string | undefined): string[] {
  return linesIf([path !== undefined, `first, an etcd snapshot is saved to ${path}`]);
}

/** @param rest what the nodes need that are not chosen */
async function finishUpgrade(cluster: LiveCluster, rest: UpgradePlan): Promise<void> {
  const { spec, assets, ports } = cluster;
  await recordProgress(cluster, { unchecked: undefined });
  if (isEmpty({ ...rest, workers: [] })) {
    await recordVersions(ports, assets.directory, spec.definition);
  }
}

/** If the check has failed after the last node, no node is left, but the same command must not simply succeed. */
export function openCheck(cluster: LiveCluster, pace: Pace): Stage[] {
  const checkedNode = cluster.assets.clusterRecord?.lastUpgrade?.unchecked;
  const { checkSeconds } = controlsOf(cluster, pace);
  if (checkedNode === undefined || checkSeconds === undefined) return [];
  return [{
    title: "check the applications",
    details: [`the check after ${checkedNode} has not passed yet, so it runs again`],
    runs: [{
      script: "check_applications",
      nodes: [anyCoordinator],
      parameters: { checkSeconds, moment: "after", checkedNode },
    }],
    after: () => recordProgress(cluster, { unchecked: undefined }),
  }];
}

type ScopeOfVersions = Pick<UpgradeScope, "observed" | "nodes" | "chosen">;

/** Chosen nodes that are not in the cluster by then do not count. */
function versionsIn(
  cluster: LiveCluster,
  { observed, nodes, chosen }: ScopeOfVersions,
): InstalledVersions {
  const all = installedVersions(cluster, observed);
  return {
    ...all,
    nodes: all.nodes.filter(({ node }) => nodes.includes(node) || !chosen.includes(node)),
  };
}

/** Says why the versions of the cluster do not allow an upgrade of these nodes. */
export function versionObjections(cluster: LiveCluster, scope: ScopeOfVersions): string[] {
  const [versions, target] = [versionsIn(cluster, scope), targetVersions(cluster.spec.definition)];
  return [...versionViolations(versions, target), ...skewViolations(versions, target, scope.nodes)];
}

/** Says what an upgrade of these nodes needs from the cluster. */
function upgradeWork(cluster: LiveCluster, scope: UpgradeScope): Work {
  const [versions, target] = [versionsIn(cluster, scope), targetVersions(cluster.spec.definition)];
  return {
    kind: "restart",
    nodes: namesOf(scope.nodes),
    mayRepair: interruptedMasters(versions, target),
    objections: versionObjections(cluster, scope),
  };
}
