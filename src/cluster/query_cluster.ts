import { namesOf, type NodeDefinition } from "../definition/cluster_definition.ts";
import { apiServerAddress } from "../definition/endpoint.ts";
import { PreconditionError } from "../errors.ts";
import type { ConnectedNode } from "../runs/connect_nodes.ts";
import {
  listAssetCertificates,
  type ListedCertificate,
  listNodeCertificates,
} from "./certificates/list_certificates.ts";
import { factsOf, type LiveCluster } from "./live_cluster.ts";
import type { KubernetesNode } from "./state/cluster_state.ts";
import { parseReadyz } from "./state/master_state.ts";
import type { EtcdMember } from "./state/etcd_members.ts";
import { fetchEtcdMembers, queryConnected, type QueryResults } from "./state/query_nodes.ts";
import type { StateRequest } from "./state/state_protocol.ts";
import { buildUpgradeState, listedNodes, type UpgradeState } from "./state/upgrade_state.ts";

/** Sends a request to nodes, by default to the masters, because a compromised worker must not decide about the cluster. */
export async function queryCluster<Request extends StateRequest>(
  { masters, runs }: LiveCluster,
  request: Request,
  nodes: readonly ConnectedNode[] = masters,
): Promise<QueryResults<Request>> {
  return await queryConnected(nodes, request, await runs.scripts.program("state"));
}

/** The members of etcd; undefined when no master can list them. */
export async function queryEtcdMembers(
  { masters, runs }: LiveCluster,
): Promise<readonly EtcdMember[] | undefined> {
  return await fetchEtcdMembers(masters, await runs.scripts.program("state"));
}

/** The nodes that any API server lists. */
export async function queryKubernetesNodes(cluster: LiveCluster): Promise<KubernetesNode[]> {
  return listedNodes(await queryCluster(cluster, "versions"));
}

/** The versions and the health of all nodes. */
export async function queryUpgradeState(cluster: LiveCluster): Promise<UpgradeState> {
  const { plan, runs } = cluster;
  const [versions, etcdMembers] = await Promise.all([
    queryCluster(cluster, "versions"),
    queryEtcdMembers(cluster),
  ]);
  return buildUpgradeState(plan, {
    facts: factsOf(runs),
    masters: versions.answers,
    listed: listedNodes(versions),
    etcdMembers,
    failures: new Map([...versions.failures, ...runs.failures]),
  });
}

/** Names of the masters whose own API server is ready. */
export async function findReadyMasters({ masters, runs }: LiveCluster): Promise<string[]> {
  const program = await runs.scripts.program("state");
  const ownAddress = (node: NodeDefinition): string[] => [apiServerAddress(node)];
  const { answers } = await queryConnected(masters, "ready", program, ownAddress);
  return masters.flatMap(({ node }) => {
    const answer = answers.get(node.nodeName);
    return answer && parseReadyz(answer).get(apiServerAddress(node)) === 200 ? [node.nodeName] : [];
  });
}

/**
 * Picks a master that can act for the cluster. One without a run in progress comes first.
 * @throws PreconditionError when no API server is ready
 */
export async function findCoordinator(cluster: LiveCluster): Promise<string> {
  const ready = await findReadyMasters(cluster);
  const name = ready.find((name) => cluster.runs.nodes.get(name)?.facts.run === null) ?? ready[0];
  if (name !== undefined) return name;
  const { clusterName } = cluster.plan.definition;
  throw new PreconditionError(`no API server of "${clusterName}" is ready`, [
    "to see what is wrong: hakube status DEFINITION",
  ]);
}

/** Lists the certificates in the assets and on the connected nodes. */
export async function queryCertificates(cluster: LiveCluster): Promise<ListedCertificate[]> {
  const { plan, assets, runs, ports } = cluster;
  const now = ports.clock.now();
  const found = await queryCluster(cluster, "certificates", [...runs.nodes.values()]);
  return [
    ...await listAssetCertificates(plan, assets, now),
    ...listNodeCertificates(namesOf(plan.definition.masters), found, now),
    // Without their CAs: with a false one, a compromised worker could prevent every renewal.
    ...listNodeCertificates(namesOf(plan.definition.workers), found, now)
      .filter(({ renewal }) => renewal === "renew"),
  ];
}
