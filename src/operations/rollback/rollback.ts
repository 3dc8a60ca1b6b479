/**
 * This folder takes an upgrade back, on the same machines. Nodes go back one by one if the data of etcd allows that, and
 * otherwise with the snapshot that the upgrade took.
 */

import { isDeepStrictEqual } from "node:util";
import { versionsOf } from "../../assets/versions.ts";
import { compareLiveCluster } from "../../cluster/compare/compare_live_cluster.ts";
import { type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import {
  assertClusterInstalled,
  assertClusterName,
  blameUnreachable,
} from "../../cluster/preconditions.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import { allNodes, namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { compareVersions, minorVersion } from "../../definition/version.ts";
import { AssetsError, PreconditionError, UsageError } from "../../errors.ts";
import { getRelease } from "../../spec/release_catalog.ts";
import { linesIf, listNames } from "../../text.ts";
import { ask, type Operation, type Plan } from "../plan.ts";
import { candidates, chosenNodes, isPartial } from "../rollout/choose_nodes.ts";
import {
  type InstalledVersions,
  installedVersions,
  newerVersions,
  targetVersions,
} from "../upgrade/installed_versions.ts";
import { type Rollback, rollbackFields, type RollbackRequest } from "./both_ways.ts";
import { isRestoring } from "./find_snapshot.ts";
import { rollBackInPlace } from "./in_place.ts";
import { assertOldKubeletsStart } from "./later_settings.ts";
import { oldScriptStages } from "./old_scripts.ts";
import { planRollback, returningNodes } from "./plan_rollback.ts";
import { rollBackWithSnapshot } from "./with_snapshot.ts";
import { assertNoneRemoved } from "../../cluster/removed_nodes.ts";

/** Without a choice of nodes, the definition must have the old versions, and the whole cluster gets them. */
export function rollback(request: RollbackRequest): Operation {
  return {
    installsKeys: true,
    prepare(cluster) {
      assertClusterInstalled(cluster);
      assertClusterName(cluster.spec.definition.clusterName, request.confirmedName);
      const nodes = candidates(cluster.spec, request);
      if (isPartial(request) && request.selector === undefined) assertOnlyWorkers(nodes);
      return nodes;
    },
    plan(cluster) {
      assertNoneRemoved(cluster.runs.failures, request.names);
      return blameUnreachable(
        cluster,
        candidates(cluster.spec, request),
        () => makePlan(cluster, request),
      );
    },
  };
}

async function makePlan(current: LiveCluster, request: RollbackRequest): Promise<Plan> {
  const rollback = await readRollback(current, request);
  const { cluster, toUndo } = rollback;
  const last = cluster.assets.clusterRecord?.lastUpgrade;
  const restores = !isPartial(request) && (toUndo.needsSnapshot || isRestoring(cluster));
  if (isPartial(request)) assertOldKubeletsStart(rollback);
  const hasNoNodes = !restores && returningNodes(toUndo).length === 0;
  if (hasNoNodes && last === undefined) throw noUpgradeError(cluster);
  const plan = hasNoNodes && (isPartial(request) || isDeepStrictEqual(last?.from, last?.to))
    ? idlePlan(rollback)
    : await (restores ? rollBackWithSnapshot : rollBackInPlace)(rollback);
  const scripts = plan.stages.length === 0 ? [] : await oldScriptStages(rollback);
  return {
    ...plan,
    stages: [...plan.stages, ...scripts],
    // The API says that their kubelets are old, but not which containerd they have.
    concerns: rollback.versions.nodes.map(({ node }) => node.nodeName),
    notes: [
      ...plan.notes ?? [],
      ...definitionNotes(rollback),
      ...joinedWorkerNotes(rollback),
    ],
    nextSteps: () => [
      ...plan.nextSteps?.() ?? [],
      "To test the cluster: hakube verify DEFINITION",
      ...linesIf([
        restores,
        "To bring back what the definition has changed since the snapshot: hakube apply DEFINITION",
      ]),
    ],
  };
}

function idlePlan(rollback: Rollback): Plan {
  const chosen = isPartial(rollback.request) ? "these nodes" : "all nodes";
  const nodes = rollback.observed.failures.size > 0 ? "the nodes that answered" : chosen;
  return {
    document: rollbackFields(rollback),
    heading: `${nodes} already have the versions from before the upgrade`,
    stages: [],
    observed: rollback.observed,
    ifIdle: [{ kind: "compare", nodes: [] }],
    confirmation: ask("Change the definition?"),
  };
}

async function readRollback(current: LiveCluster, request: RollbackRequest): Promise<Rollback> {
  const cluster = isPartial(request) ? withOldVersions(current) : current;
  const { clusterName, masters } = current.spec.definition;
  if (!isPartial(request) && current.masters.length < masters.length) {
    throw new PreconditionError(
      `all masters of "${clusterName}" must answer, because each may have a new version`,
      [
        `switch on ${
          namesOf(masters).filter((name) => current.runs.failures.has(name)).join(", ")
        }`,
        "to take back only the workers: hakube rollback DEFINITION --role worker",
      ],
    );
  }
  await refreshGreetings(current);
  const compared = await compareLiveCluster(current);
  const chosen = chosenNodes(current.spec, request, compared.observed.kubernetesNodes);
  if (isPartial(request)) assertOnlyWorkers(chosen);
  const all = installedVersions(current, compared.observed);
  assertRecordIsCurrent(current, all);
  const versions = { ...all, nodes: all.nodes.filter(({ node }) => chosen.includes(node)) };
  return {
    ...compared,
    cluster,
    request,
    versions,
    toUndo: planRollback(versions.nodes, targetVersions(cluster.spec.definition)),
  };
}

/** Workers that go back alone get the old repositories and images. Their files stay those of the definition. */
function withOldVersions(cluster: LiveCluster): LiveCluster {
  const { spec, assets: { clusterRecord } } = cluster;
  if (clusterRecord?.lastUpgrade === undefined) throw noUpgradeError(cluster);
  if (spec.definition.pack !== undefined) {
    throw new PreconditionError(
      "workers cannot go back alone, because all nodes use one pack, which has only one version",
      [
        "to take back the whole upgrade, write the old pack into the definition, then run: hakube rollback --render DEFINITION",
      ],
    );
  }
  const definition = { ...spec.definition, ...versionsOf(clusterRecord.lastUpgrade.from) };
  return { ...cluster, spec: { ...spec, definition, release: getRelease(definition) } };
}

function assertOnlyWorkers(nodes: readonly NodeDefinition[]): void {
  const masters = namesOf(nodes.filter(({ role }) => role === "master"));
  if (masters.length === 0) return;
  throw new UsageError(
    `only workers can go back alone, but you have chosen ${masters.join(", ")}`,
    [
      "to take back the whole upgrade: hakube rollback DEFINITION",
      "to take back the workers: hakube rollback DEFINITION --role worker",
    ],
  );
}

/** An old copy of the assets would take back more than one upgrade. */
function assertRecordIsCurrent({ assets }: LiveCluster, { nodes }: InstalledVersions): void {
  const to = assets.clusterRecord?.lastUpgrade?.to;
  const [newer] = nodes.flatMap((one) =>
    to && one.node.role === "master" ? newerVersions(one, targetVersions(to)) : []
  );
  if (newer === undefined) return;
  throw new AssetsError(
    `a master has ${newer.program} ${newer.from}, but ${assets.directory} knows no upgrade beyond ${newer.to}`,
    [
      "get the assets from the person or the job that has upgraded the cluster",
    ],
  );
}

function noUpgradeError({ assets }: LiveCluster): PreconditionError {
  return new PreconditionError(
    `${assets.directory} has no record of an upgrade that hakube could take back`,
    [
      "if someone else has upgraded the cluster, get their assets",
      "to go back by a patch release without a record, write it into the definition, then run: hakube rollback --render DEFINITION",
    ],
  );
}

function definitionNotes({ cluster: { spec, assets }, request }: Rollback): string[] {
  const { etcdVersion } = spec.definition;
  return linesIf(
    [
      request.edits.length > 0,
      `hakube writes this into the definition: ${request.edits.join(", ")}`,
    ],
    [
      isPartial(request),
      "The definition keeps its versions, so the next upgrade or apply upgrades these workers again.",
    ],
    [
      minorVersion(assets.clusterRecord?.lastUpgrade?.from.etcdVersion ?? etcdVersion) !==
        minorVersion(etcdVersion),
      `etcd keeps ${etcdVersion}, because its older release would need the snapshot.`,
    ],
  );
}

function joinedWorkerNotes(
  { cluster: { spec: { definition } }, observed, request }: Rollback,
): string[] {
  const defined = namesOf(allNodes(definition));
  const newer = (unlessDown(observed.kubernetesNodes) ?? [])
    .filter(({ name, version }) =>
      !defined.includes(name) && compareVersions(version, definition.kubernetesVersion) > 0
    )
    .map(({ name }) => name);
  return linesIf([
    newer.length > 0 && !isPartial(request),
    `warning: these nodes are not in the definition, and keep a kubelet that is too new; replace their machines: ${
      listNames(newer, 10)
    }`,
  ]);
}
