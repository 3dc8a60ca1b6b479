import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { apiServerAddress, formatEndpoint } from "../../definition/endpoint.ts";
import { ConnectionError } from "../../errors.ts";
import type { SshConnection } from "../../ports.ts";
import { type ClusterState, type KubernetesNode, parseClusterState } from "./cluster_state.ts";
import { type MasterState, parseMasterState } from "./master_state.ts";
import { type EtcdMember, parseEtcdMembers } from "./etcd_members.ts";
import { openStateSession, type StateSession } from "./state_protocol.ts";

/** The state of a master, and of the cluster as this master sees it. */
export interface ReachedMaster {
  readonly node: NodeDefinition;
  readonly failure: undefined;
  readonly master: MasterState;
  /** The etcd members that its own member lists; undefined when etcd does not answer there, or was not asked. */
  readonly etcd: readonly EtcdMember[] | undefined;
  /** undefined: its API server does not answer, or was not asked. */
  readonly cluster: ClusterState | undefined;
}

export type MasterObservation =
  | ReachedMaster
  | { readonly node: NodeDefinition; readonly failure: ConnectionError };

/**
 * Observes all masters at the same time.
 * @param observe may throw a ConnectionError, which becomes the master's `failure`
 */
export async function observeEach(
  { masters }: ClusterDefinition,
  observe: (node: NodeDefinition) => Promise<ReachedMaster>,
): Promise<MasterObservation[]> {
  return await Promise.all(masters.map(async (node): Promise<MasterObservation> => {
    try {
      return await observe(node);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      return { node, failure: error };
    }
  }));
}

/**
 * Reads the state of a master over an open connection.
 * @param program text of `lib/sessions/state.sh`
 * @throws ConnectionError
 */
export async function observeConnectedMaster(
  connection: SshConnection,
  node: NodeDefinition,
  definition: ClusterDefinition,
  program: string,
): Promise<ReachedMaster> {
  await using session = await openStateSession(connection, program, node.nodeName);
  return await askMaster(session, node, definition);
}

/** The load balancer and all API servers, as `HOST:PORT`. */
export function apiAddresses({ masters, masterLoadBalancerAddress }: ClusterDefinition): string[] {
  return [formatEndpoint(masterLoadBalancerAddress), ...masters.map(apiServerAddress)];
}

/** Reads the state of a master in an open session. @throws ConnectionError */
export async function askMaster(
  session: StateSession,
  node: NodeDefinition,
  definition: ClusterDefinition,
): Promise<ReachedMaster> {
  const { etcd, master, cluster } = await session.ask("status", ...apiAddresses(definition));
  return {
    node,
    failure: undefined,
    master: parseMasterState(master),
    etcd: parseEtcdMembers(etcd),
    cluster: parseClusterState(cluster),
  };
}

/** The nodes that the first API server with an answer lists. */
export function observedNodes(masters: readonly MasterObservation[]): readonly KubernetesNode[] {
  return reachedMasters(masters).find(({ cluster }) => cluster !== undefined)?.cluster?.nodes ?? [];
}

/** The masters that answered. */
export function reachedMasters(masters: readonly MasterObservation[]): ReachedMaster[] {
  return masters.filter((one): one is ReachedMaster => one.failure === undefined);
}
