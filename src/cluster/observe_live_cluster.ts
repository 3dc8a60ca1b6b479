import { daysUntil } from "../assets/pki/certificate_facts.ts";
import { allNodes, type NodeDefinition } from "../definition/cluster_definition.ts";
import { apiServerAddress } from "../definition/endpoint.ts";
import { nodePaths } from "../plan/node_paths.ts";
import {
  listAssetCertificates,
  type ListedCertificate,
  nodeCertificateUse,
} from "./certificates/list_certificates.ts";
import { compareCluster } from "./compare/compare_cluster.ts";
import type { Difference } from "./compare/difference.ts";
import { factsOf, type LiveCluster } from "./live_cluster.ts";
import { mostCurrentMemberList } from "./state/etcd_members.ts";
import { observeCluster, type ObservedState } from "./state/observe_cluster.ts";
import { observedNodes, reachedMasters } from "./state/observe_masters.ts";
import type { StateAnswer } from "./state/state_protocol.ts";
import { buildUpgradeState, type UpgradeState } from "./state/upgrade_state.ts";

/** What `status` sees, in the forms that operations need. */
export interface ClusterInEffect {
  readonly observed: ObservedState;
  readonly differences: readonly Difference[];
  readonly state: UpgradeState;
  /** What each master has answered about its settings, by name. */
  readonly settings: ReadonlyMap<string, StateAnswer<"settings">>;
  /** Names of the masters whose own API server is ready. */
  readonly readyMasters: readonly string[];
}

/** Reads all connected nodes, and compares them with the definition. */
export async function observeLiveCluster(cluster: LiveCluster): Promise<ClusterInEffect> {
  const { plan, runs, assets, concurrency } = cluster;
  const isConnected = ({ nodeName }: NodeDefinition): boolean =>
    runs.nodes.has(nodeName) && !cluster.nodesOfOtherClusters.has(nodeName);
  const observed = await observeCluster(plan, plan.definition.workers.filter(isConnected), {
    concurrency,
    program: await runs.scripts.program("state"),
    async withConnection(node, use) {
      const failure = runs.failures.get(node.nodeName);
      if (failure !== undefined) throw failure;
      const connected = runs.nodes.get(node.nodeName);
      if (connected !== undefined && isConnected(node)) await use(connected.connection);
    },
  });
  const reached = reachedMasters(observed.masters);
  const { cluster: stored = "", kubelet = "", kubeProxy = "" } = observed.stored ?? {};
  return {
    observed,
    differences: await compareCluster(plan, observed, assets),
    state: upgradeStateOf(cluster, observed),
    settings: new Map(reached.flatMap(({ node: { nodeName } }) => {
      const own = observed.nodes.get(nodeName)?.controlPlane;
      return own ? [[nodeName, { ...own, cluster: stored, kubelet, kubeProxy }] as const] : [];
    })),
    readyMasters: reached
      .filter(({ node, master }) => master.readyz.get(apiServerAddress(node)) === 200)
      .map(({ node }) => node.nodeName),
  };
}

function upgradeStateOf({ plan, runs }: LiveCluster, observed: ObservedState): UpgradeState {
  const reached = reachedMasters(observed.masters);
  const masters = reached.map(({ node: { nodeName } }) => {
    const { controlPlane, files = new Map() } = observed.nodes.get(nodeName) ?? {};
    const image = /image: .*kube-apiserver:v(\S+)/.exec(controlPlane?.controlPlane ?? "");
    return [nodeName, {
      apiServer: image?.[1] ?? "",
      etcdFiles: [...files].map(([path, { sha256 }]) => `${sha256}  ${path}\n`).join(""),
      upgrading: observed.upgrading,
    }] as const;
  });
  return buildUpgradeState(plan, {
    facts: factsOf(runs),
    masters: new Map(masters),
    listed: observedNodes(observed.masters),
    etcdMembers: mostCurrentMemberList(reached.map(({ node, etcd }) => ({ node, members: etcd }))),
    failures: new Map([...runs.failures, ...observed.failures]),
  });
}

/**
 * The days left of the certificates in the assets and on the nodes. The CAs of workers do not count: with a false one, a
 * compromised worker could prevent every renewal.
 */
export async function observedCertificates(
  { plan, assets, ports }: LiveCluster,
  observed: ObservedState,
): Promise<Pick<ListedCertificate, "purpose" | "renewal" | "daysLeft">[]> {
  const now = ports.clock.now();
  const onNodes = [
    ...reachedMasters(observed.masters).flatMap(({ master }) => master.certificates),
    ...allNodes(plan.definition).flatMap(({ nodeName }) => {
      const found = observed.nodes.get(nodeName);
      const path = nodePaths.kubeletCertificate;
      return found?.files.has(path) ? [{ path, notAfter: found.kubeletCertificateEnd }] : [];
    }),
  ];
  return [
    ...await listAssetCertificates(plan, assets, now),
    ...onNodes.map(({ path, notAfter }) => ({
      ...nodeCertificateUse(path),
      daysLeft: notAfter && daysUntil(notAfter, now),
    })),
  ];
}
