import { readStateScript } from "../../assets/templates.ts";
import type { EtcdMember } from "../../cluster/state/etcd_members.ts";
import {
  fetchEtcdMembers,
  queryConnected,
  type QueryResults,
  readyMasters,
} from "../../cluster/state/query_nodes.ts";
import type { StateRequest } from "../../cluster/state/state_protocol.ts";
import { buildUpgradeState, type UpgradeState } from "../../cluster/state/upgrade_state.ts";
import type { ConnectedNode } from "../../runs/connect_nodes.ts";
import type { NodeFacts } from "../../runs/launcher.ts";
import type { ClusterSession } from "./cluster_session.ts";

/** Sends a request to nodes of a session, by default to all that are connected. */
export async function queryCluster<Request extends StateRequest>(
  { runs, files }: ClusterSession,
  request: Request,
  nodes: readonly ConnectedNode[] = [...runs.nodes.values()],
): Promise<QueryResults<Request>> {
  return await queryConnected(nodes, request, await readStateScript(files));
}

/** The members of etcd; undefined when no master can list them. */
export async function queryEtcdMembers(
  { masters, files }: ClusterSession,
): Promise<readonly EtcdMember[] | undefined> {
  return await fetchEtcdMembers(masters, await readStateScript(files));
}

/**
 * The versions and the health of all nodes. Only masters are asked about the cluster, because a compromised worker could
 * report other nodes as healthy or as up to date.
 * @param facts what the launchers report
 */
export async function queryUpgradeState(
  session: ClusterSession,
  facts: ReadonlyMap<string, NodeFacts>,
): Promise<UpgradeState> {
  return buildUpgradeState(session.cluster.plan, {
    facts,
    versions: await queryCluster(session, "versions", session.masters),
    etcdMembers: await queryEtcdMembers(session),
    failures: session.runs.failures,
  });
}

/** The masters whose own API server is ready. */
export async function findReadyMasters(
  { masters, files }: ClusterSession,
): Promise<ConnectedNode[]> {
  return await readyMasters(masters, await readStateScript(files));
}
