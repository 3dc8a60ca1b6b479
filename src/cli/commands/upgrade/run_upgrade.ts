import { type ChangeableAssets, changeableAssets } from "../../../assets/change_assets.ts";
import { recordVersions } from "../../../assets/cluster_record.ts";
import { renewLeaves } from "../../../assets/renew_leaves.ts";
import {
  allNodes,
  type ClusterDefinition,
  type NodeDefinition,
} from "../../../definition/cluster_definition.ts";
import {
  expiringSoon,
  listAssetCertificates,
  type ListedCertificate,
  listNodeCertificates,
} from "../../../cluster/certificates/list_certificates.ts";
import { renewNodes } from "../../../operations/renew/renew_certificates.ts";
import {
  assertUpgradable,
  isEmpty,
  planUpgrade,
  type UpgradePlan,
} from "../../../operations/upgrade/plan_upgrade.ts";
import { runUpgrade } from "../../../operations/upgrade/run_upgrade.ts";
import type { TargetVersions } from "../../../cluster/state/upgrade_state.ts";
import { clusterRenewalDays } from "../../../plan/plan_certificates.ts";
import type { Ports } from "../../../ports.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import { safe, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import { assertPackagesExist } from "../../session/check_packages.ts";
import { ClusterSession, noApiServerError } from "../../session/cluster_session.ts";
import { findReadyMasters, queryCluster, queryUpgradeState } from "../../session/query_cluster.ts";
import { loadCluster } from "../../session/load_cluster.ts";
import { saveSnapshot, snapshotPath } from "../../session/take_snapshot.ts";
import { describeUpgrade, upgradeFields, type UpgradeSummary } from "./upgrade_view.ts";
import { clusterArguments } from "../../output/error_report.ts";

/** The options of `hakube upgrade`. */
export type UpgradeCommandOptions = OperationOptions & {
  readonly maxUnavailable: number;
  /** In seconds. */
  readonly drainTimeout: number;
};

/**
 * `hakube upgrade`: load, connect, plan, confirm, save a snapshot, upgrade.
 * @returns one outcome per node; none after a dry run or when all nodes are up to date
 */
export async function runUpgradeCommand(
  path: string,
  options: UpgradeCommandOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  const { ports } = context;
  // An upgrade does not run the boot scripts, but they must be rendered for the new versions.
  const load = { ...options, allowEdited: true, changesSettings: true };
  const loaded = await loadCluster(path, load, context);
  const assets = changeableAssets(loaded.plan, loaded.assets, ports);
  const cluster = { ...loaded, assets };
  const { definition } = cluster.plan;

  const nodes = allNodes(definition);
  await using session = await ClusterSession.open(path, cluster, nodes, options, context, {
    installsKeys: true,
  });
  const summary = await session.check(
    nodes,
    () => planForCluster(session, options, context),
  );
  const { plan, snapshot, renewsCertificates } = summary;
  const document = upgradeFields(summary);
  if (isEmpty(plan)) {
    session.printPlan({
      text: upToDateText(clusterArguments(path, options.assetsDir), renewsCertificates),
      document,
    });
    // The last upgrade may have ended without hakube, or with another copy of the assets.
    if (!options.dryRun) await recordVersions(ports, assets.directory, definition);
    return [];
  }

  const text = describeUpgrade(summary);
  if (!await session.confirmPlan({ text, document }, "Upgrade the cluster?")) return [];
  const [coordinator] = await findReadyMasters(session);
  if (coordinator === undefined) throw noApiServerError(cluster);

  if (snapshot !== "") await saveSnapshot(session, snapshot, options, context);
  const outcomes = await session.watch(() =>
    runUpgrade(session.runs, plan, coordinator.node.nodeName, {
      drainSeconds: options.drainTimeout,
      renew: () => renewAll(session, assets, ports),
    })
  );
  if (outcomes.every(({ state }) => state === "ok")) {
    await recordVersions(ports, assets.directory, definition);
  }
  return outcomes;
}

async function renewAll(
  { runs, cluster: { plan } }: ClusterSession,
  assets: ChangeableAssets,
  ports: Ports,
): Promise<NodeOutcome[]> {
  await assets.change(() => renewLeaves(plan, assets.directory, ports, () => true));
  const how = { order: "one by one", force: true, forceQuorumLoss: false } as const;
  return await renewNodes(runs, allNodes(plan.definition), how);
}

/** @throws PreconditionError or ConnectionError when the cluster cannot be upgraded in its current state */
async function planForCluster(
  session: ClusterSession,
  { maxUnavailable }: UpgradeCommandOptions,
  { ports, directories }: CommandContext,
): Promise<UpgradeSummary> {
  const now = ports.clock.now();
  const { definition } = session.cluster.plan;
  const { clusterName, masters } = definition;
  const state = await queryUpgradeState(session, await session.waitUntilIdle());
  const target = targetVersions(definition);
  assertUpgradable(clusterName, state, target);
  const plan = planUpgrade(state, target, maxUnavailable);
  await assertPackagesExist(session, plan, ports);
  return {
    clusterName,
    plan,
    snapshot: changesEtcdData(plan) ? snapshotPath(directories(), definition, now) : "",
    renewsCertificates: !isEmpty(plan) || await hasExpiringCertificates(session, now),
    masters: masters.length,
  };
}

/** The versions in the definition. */
export function targetVersions(
  { kubernetesVersion, etcdVersion, containerdVersion }: ClusterDefinition,
): TargetVersions {
  return { kubernetes: kubernetesVersion, etcd: etcdVersion, containerd: containerdVersion };
}

/** Whether the upgrade changes etcd itself or data in it. If so, a snapshot is taken first. */
function changesEtcdData({ etcd, masters }: UpgradePlan): boolean {
  return etcd.length > 0 || masters.some(({ apply }) => apply);
}

/** Lists the certificates in the assets and on the masters, and those that hakube has signed for the workers. */
export async function queryCertificates(
  session: ClusterSession,
  now: Date,
): Promise<ListedCertificate[]> {
  const { plan, assets } = session.cluster;
  const found = await queryCluster(session, "certificates");
  const listOn = (nodes: readonly NodeDefinition[]) =>
    listNodeCertificates(nodes.map(({ nodeName }) => nodeName), found, now);
  return [
    ...await listAssetCertificates(plan, assets, now),
    ...listOn(plan.definition.masters),
    // Without their CAs: with a false one, a compromised worker could prevent every renewal.
    ...listOn(plan.definition.workers).filter(({ renewal }) => renewal === "renew"),
  ];
}

async function hasExpiringCertificates(session: ClusterSession, now: Date): Promise<boolean> {
  const renewable = (await queryCertificates(session, now))
    .filter(({ renewal }) => renewal === "render" || renewal === "renew");
  return expiringSoon(renewable, clusterRenewalDays(session.cluster.plan.definition)).length > 0;
}

function upToDateText(definition: string, hasExpiringCertificates: boolean): SafeText {
  const hint = safe`some certificates expire soon: hakube certs renew ${definition}\n`;
  return safe`all nodes already have the versions in the definition\n${
    hasExpiringCertificates ? hint : ""
  }`;
}
