import {
  hasOtherSettings,
  oldAddresses,
  type RecordedSettings,
} from "../../assets/cluster_settings.ts";
import { sha256 } from "../../assets/digest.ts";
import { isRenewalDue } from "../../cluster/certificates/renewal_due.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { queryCertificates } from "../../cluster/query_cluster.ts";
import { targetVersions, type UpgradeState } from "../../cluster/state/upgrade_state.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { hasJoinedItself } from "../../plan/autoscaling.ts";
import { peerUrl } from "../../plan/etcd_environment.ts";
import type { ConnectedNode } from "../../runs/connect_nodes.ts";
import { planUpgrade, type UpgradePlan } from "../upgrade/plan_upgrade.ts";

/** What differs between a running cluster and its definition. All lists have the names of nodes. */
export interface Differences {
  /** Machines that answered, but are not complete nodes of the cluster. */
  readonly missing: readonly string[];
  /** The missing nodes that the cluster still knows, although their machines are empty. */
  readonly replaced: readonly string[];
  /** Nodes whose boot script has changed since its last run, or did not finish. */
  readonly changedScripts: readonly string[];
  /** Nodes of the cluster that are not in the definition. */
  readonly extra: readonly ExtraNode[];
  /** Whether an earlier restore has to be finished. */
  readonly needsRepairs: boolean;
  readonly changesSettings: boolean;
  /** Whether the API gets another address. */
  readonly changesAddress: boolean;
  readonly upgrade: UpgradePlan;
  readonly isRenewalDue: boolean;
}

export interface ExtraNode {
  readonly name: string;
  readonly isMaster: boolean;
  readonly isReady: boolean;
}

/** Compares the cluster with its definition. @param settings that the cluster has */
export async function findDifferences(
  cluster: LiveCluster,
  state: UpgradeState,
  settings: RecordedSettings,
  maxUnavailable: number,
): Promise<Differences> {
  const { plan, assets, runs } = cluster;
  const { definition } = plan;
  const connected = allNodes(definition).flatMap(({ nodeName }) => runs.nodes.get(nodeName) ?? []);
  const missing = connected.filter(isMissing);
  const changedScripts: string[] = [];
  for (const { node: { nodeName }, facts } of connected.filter((node) => !isMissing(node))) {
    const isCurrent = facts.scriptSha256 === sha256(await assets.script(nodeName));
    if (!isCurrent || facts.unfinished) changedScripts.push(nodeName);
  }
  const names = namesOf(missing.map(({ node }) => node));
  const working = state.nodes.filter(({ node, failure, inCluster }) =>
    failure === undefined && inCluster !== undefined && !names.includes(node.nodeName)
  );
  return {
    missing: names,
    replaced: namesOf(missing.filter((node) => isReplaced(node, state)).map(({ node }) => node)),
    changedScripts,
    extra: state.otherNodes.filter(({ name }) => !hasJoinedItself(definition, name))
      .map(({ name, ready }) => ({
        name,
        isMaster: state.etcdMembers?.some((member) => member.name === name) ?? false,
        isReady: ready === "True",
      })),
    needsRepairs: (assets.clusterRecord?.repairs ?? []).length > 0,
    changesSettings: hasOtherSettings(settings, plan),
    changesAddress: oldAddresses(settings, plan).length > 0,
    upgrade: planUpgrade({ ...state, nodes: working }, targetVersions(definition), maxUnavailable),
    isRenewalDue: isRenewalDue(await queryCertificates(cluster), definition),
  };
}

function isMissing({ node, facts }: ConnectedNode): boolean {
  return !facts.joined || node.role === "master" && !facts.controlPlane;
}

function isReplaced(
  { node, facts }: ConnectedNode,
  { nodes, etcdMembers = [] }: UpgradeState,
): boolean {
  const isKnown = nodes.some((state) => state.node === node && state.inCluster !== undefined) ||
    etcdMembers.some((member) => member.peerUrl === peerUrl(node));
  return isKnown && !facts.joined && !facts.etcdData;
}
