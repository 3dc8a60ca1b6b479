/**
 * This folder gives etcd, the masters and the workers the versions of the definition, while the cluster stays in use.
 */

import { z } from "zod";
import { recordVersions } from "../../assets/cluster_record.ts";
import { expiringSoon } from "../../cluster/certificates/list_certificates.ts";
import { observeCertificates } from "../../cluster/certificates/observe_certificates.ts";
import {
  type ComparedCluster,
  compareLiveCluster,
} from "../../cluster/compare/compare_live_cluster.ts";
import { type LiveCluster, refreshFacts } from "../../cluster/live_cluster.ts";
import { blameUnreachable } from "../../cluster/preconditions.ts";
import type { Work } from "../../cluster/rules/rule.ts";
import { newSnapshotPath, saveSnapshot } from "../../snapshots/take_snapshot.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { linesIf } from "../../text.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import type { OperationName } from "../../plan/operations.ts";
import { clusterRenewalDays } from "../../plan/plan_certificates.ts";
import { ask, type Change, type Operation, type PlanDocument, type Stage } from "../change.ts";
import { drainForecastFields, withDrainForecast } from "../drain_forecast.ts";
import { type DrainLimits, drainNote } from "../drain_limits.ts";
import { scriptsField } from "../planned_scripts.ts";
import { renewalStage, renewAssets } from "../renew/renew.ts";
import { anyMaster } from "../sequence.ts";
import { oneByOne, type Run } from "../stage_runs.ts";
import { planPackService } from "../serve_pack.ts";
import { assertManifestsCanChange, undoneEdits } from "./check_edits.ts";
import { assertPackagesExist } from "./check_packages.ts";
import { installedVersions, targetVersions } from "./installed_versions.ts";
import {
  interruptedMasters,
  isEmpty,
  type PlannedChange,
  planUpgrade,
  type UpgradePlan,
  versionViolations,
} from "./plan_upgrade.ts";

const change = {
  node: z.string().describe("Name of the node."),
  changes: z.array(z.string()).describe("Text such as `Kubernetes 1.36.3 → 1.37.2`."),
};

/** The steps of an upgrade. */
export const upgradeStepFields = {
  etcd: z.array(z.object(change)).describe("etcd members, upgraded first and one at a time."),
  masters: z.array(z.object({
    ...change,
    apply: z.boolean().describe("Whether this master also upgrades cluster-wide resources."),
  })).describe("Masters, upgraded next and one at a time."),
  workers: z.array(z.array(z.object(change)))
    .describe("Workers, upgraded last. Each inner list is upgraded in parallel."),
};

export const upgradePlanDocument = jsonDocument("UpgradePlan", {
  commands: ["upgrade", "apply"],
  meaning:
    "The planned upgrade. Events follow, except with `--dry-run` or if all nodes are up to " +
    "date.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  ...upgradeStepFields,
  snapshot: z.string().optional().describe(
    "File on this machine for an etcd snapshot. Absent if the upgrade does not change etcd data.",
  ),
  renewsCertificates: z.boolean()
    .describe(
      "True for every upgrade, which ends with new certificates. If all nodes are up to date: whether some expire soon.",
    ),
  ...drainForecastFields,
  ...scriptsField,
});

/** Gives all nodes the versions of the definition, while the cluster stays in use. */
export function upgrade(limits: DrainLimits): Operation {
  return {
    installsKeys: true,
    prepare: ({ plan }) => allNodes(plan.definition),
    plan(cluster) {
      const nodes = allNodes(cluster.plan.definition);
      return blameUnreachable(cluster, nodes, () => planChange(cluster, limits));
    },
  };
}

async function planChange(cluster: LiveCluster, limits: DrainLimits): Promise<Change> {
  const { plan: { definition }, assets, ports } = cluster;
  await refreshFacts(cluster);
  const { observed, differences } = await compareLiveCluster(cluster);
  const versions = installedVersions(cluster, observed);
  const plan = planUpgrade(versions, targetVersions(definition), limits.maxUnavailable);
  const confirmation = ask("Upgrade the cluster?");
  if (isEmpty(plan)) {
    const expire = await hasExpiringCertificates(cluster);
    return {
      document: upgradeFields(definition.clusterName, plan, undefined, expire),
      heading: "all nodes already have the versions in the definition",
      stages: [],
      observed,
      ifIdle: { kind: "compare", nodes: [] },
      hints: linesIf([expire, "some certificates expire soon: hakube certs renew DEFINITION"]),
      confirmation,
      // The last upgrade may have ended without hakube, or with another copy of the assets.
      correctRecord: () => recordVersions(ports, assets.directory, definition),
    };
  }
  const nodes = versions.nodes.map(({ node }) => node);
  assertManifestsCanChange(cluster.plan, observed.nodes, differences);
  const service = await planPackService(cluster, { startsMirrors: true });
  const stage = upgradeStage(cluster, plan, { ...limits, nodes, observed });
  // The upgrade renews certificates while it restarts their programs. This stage checks that, and renews the rest.
  const renewal = renewalStage(cluster, nodes, upgradedNodes(plan));
  return await withDrainForecast(cluster, {
    document: stage.document(),
    observed,
    heading: `"${definition.clusterName}" is upgraded in this order:`,
    stages: [...service.stages, stage, { ...renewal, document: undefined }],
    checkMachines: () => assertPackagesExist(cluster, plan, service.pack),
    notes: [...undoneEdits(plan, differences), ...upgradeNotes(plan, nodes)],
    confirmation,
  });
}

/** Says what an upgrade of these nodes needs from the cluster, and why their versions do not allow it. */
function upgradeWork(
  cluster: LiveCluster,
  observed: ComparedCluster["observed"],
  nodes: readonly NodeDefinition[],
): Work {
  const all = installedVersions(cluster, observed);
  const versions = { ...all, nodes: all.nodes.filter(({ node }) => nodes.includes(node)) };
  const target = targetVersions(cluster.plan.definition);
  const mayRepair = interruptedMasters(versions, target);
  return {
    kind: "restart",
    nodes: namesOf(nodes),
    mayRepair,
    objections: versionViolations(versions, target),
  };
}

async function hasExpiringCertificates(cluster: LiveCluster): Promise<boolean> {
  const renewable = (await observeCertificates(cluster))
    .filter(({ renewal }) => renewal === "render" || renewal === "renew");
  return expiringSoon(renewable, clusterRenewalDays(cluster.plan.definition)).length > 0;
}

/**
 * Takes a snapshot, and upgrades the nodes.
 * @param options.nodes that are in the cluster by then
 */
export function upgradeStage(
  cluster: LiveCluster,
  plan: UpgradePlan,
  { nodes, observed, drainSeconds }: DrainLimits & Pick<ComparedCluster, "observed"> & {
    readonly nodes: readonly NodeDefinition[];
  },
): Omit<Stage, "document"> & { readonly document: () => PlanDocument } {
  const { plan: { definition }, assets, ports } = cluster;
  const changesEtcdData = plan.etcd.length > 0 || plan.masters.some(({ apply }) => apply);
  const snapshot = changesEtcdData ? newSnapshotPath(cluster) : undefined;
  return {
    title: "upgrade, one node after another",
    work: upgradeWork(cluster, observed, nodes),
    repairs: upgradedNodes(plan),
    details: [
      ...linesIf([changesEtcdData, `first, an etcd snapshot is saved to ${snapshot}`]),
      ...describeUpgrade(plan),
    ],
    // The masters serve a pack, so its images are near. A node can pull them only after it has changed to the new pack.
    runs: [...definition.pack ? [] : [pullRun(plan)], ...upgradeRuns(plan, drainSeconds)],
    document: () => upgradeFields(definition.clusterName, plan, snapshot, true),
    async check() {
      const { observed } = await compareLiveCluster(cluster);
      return { observed, work: upgradeWork(cluster, observed, nodes) };
    },
    async before() {
      if (snapshot !== undefined) await saveSnapshot(cluster, snapshot);
      const masters = nodes.filter(({ nodeName }) =>
        plan.masters.some(({ node }) => node === nodeName)
      );
      if (masters.length > 0) await renewAssets(cluster, masters, true);
    },
    after: () => recordVersions(ports, assets.directory, definition),
  };
}

/** Names of the nodes that get a new Kubernetes or containerd. */
export function upgradedNodes({ masters, workers }: UpgradePlan): string[] {
  return [...masters, ...workers.flat()].map(({ node }) => node);
}

function pullRun(plan: UpgradePlan): Run {
  return { operation: "pull_images", nodes: upgradedNodes(plan) };
}

/** Upgrades etcd, then the masters one after another, and then the workers in batches. */
export function upgradeRuns({ etcd, masters, workers }: UpgradePlan, drainSeconds: number): Run[] {
  const run = (operation: OperationName, changes: readonly PlannedChange[]): Run => ({
    operation,
    nodes: changes.map(({ node }) => node),
    parameters: { drainSeconds },
    inputs: (name) => ({
      apply: operation === "upgrade_node" &&
        masters.some(({ node, apply }) => node === name && apply),
    }),
  });
  const drain = { master: anyMaster, drainSeconds };
  return [
    ...oneByOne(run("upgrade_etcd", etcd)),
    ...oneByOne({ ...run("upgrade_node", masters), drain: "itself" }),
    ...workers.map((batch) => ({ ...run("upgrade_node", batch), drain })),
  ];
}

/** One line per step of an upgrade. */
export function describeUpgrade({ etcd, masters, workers }: UpgradePlan): string[] {
  const text = ({ node, changes }: PlannedChange): string => `${node}: ${changes.join(", ")}`;
  return [
    ...etcd.map(text),
    ...masters.map((master) => `${text(master)}${master.apply ? ", cluster-wide resources" : ""}`),
    ...workers.map((batch) => batch.map(text).join("; ")),
  ];
}

/** What an upgrade interrupts. @param nodes that are in the cluster during it */
export function upgradeNotes(plan: UpgradePlan, nodes: readonly NodeDefinition[]): string[] {
  return linesIf(
    [plan.masters.length + plan.workers.length > 0, drainNote],
    [
      nodes.filter(({ role }) => role === "master").length < 3,
      "With fewer than three masters, the API is unavailable while a master restarts.",
    ],
  );
}

/** Describes the steps of an upgrade, as JSON. */
export function upgradeFields(
  clusterName: string,
  plan: UpgradePlan,
  snapshot: string | undefined,
  renewsCertificates: boolean,
): DocumentFields<typeof upgradePlanDocument> {
  return { kind: "UpgradePlan", clusterName, ...plan, snapshot, renewsCertificates };
}
