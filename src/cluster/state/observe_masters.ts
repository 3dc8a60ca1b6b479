import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { apiServerAddress, formatEndpoint } from "../../definition/endpoint.ts";
import { ConnectionError } from "../../errors.ts";
import type { SshConnection } from "../../ports.ts";
import {
  type ClusterState,
  type MasterState,
  parseClusterState,
  parseMasterState,
} from "./cluster_state.ts";
import { type EtcdMember, parseEtcdMembers } from "./etcd_members.ts";
import { openStateSession } from "./state_protocol.ts";

/** The state of a master, and of the cluster as this master sees it. */
export interface ReachedMaster {
  readonly node: NodeDefinition;
  readonly failure: undefined;
  readonly master: MasterState;
  /** The etcd members that its own member lists; undefined when etcd does not answer there. */
  readonly etcd: readonly EtcdMember[] | undefined;
  /** undefined: its API server does not answer. */
  readonly cluster: ClusterState | undefined;
}

export type MasterObservation =
  | ReachedMaster
  | { readonly node: NodeDefinition; readonly failure: ConnectionError };

export interface ObserveOptions {
  readonly connect: (node: NodeDefinition) => Promise<SshConnection>;
  /** Text of `templates/state.sh`. */
  readonly program: string;
}

/** Connects to all masters at the same time and reads their state. */
export async function observeMasters(
  definition: ClusterDefinition,
  options: ObserveOptions,
): Promise<MasterObservation[]> {
  return await observeEach(definition, async (node) => {
    await using connection = await options.connect(node);
    return await observeConnectedMaster(connection, node, definition, options.program);
  });
}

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
 * @param program text of `templates/state.sh`
 * @throws ConnectionError
 */
export async function observeConnectedMaster(
  connection: SshConnection,
  node: NodeDefinition,
  { masters, masterLoadBalancerAddress }: ClusterDefinition,
  program: string,
): Promise<ReachedMaster> {
  await using session = await openStateSession(connection, program, node.nodeName);
  const { etcd, master, cluster } = await session.ask(
    "status",
    formatEndpoint(masterLoadBalancerAddress),
    ...masters.map(apiServerAddress),
  );
  return {
    node,
    failure: undefined,
    master: parseMasterState(master),
    etcd: parseEtcdMembers(etcd),
    cluster: parseClusterState(cluster),
  };
}
