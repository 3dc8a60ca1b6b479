import { mapLimit } from "../../concurrency.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { ConnectionError } from "../../errors.ts";
import type { SshConnection } from "../../ports.ts";
import type { ConnectedNode } from "../../runs/connect_nodes.ts";
import { type EtcdMember, mostCurrentMemberList, parseEtcdMembers } from "./etcd_members.ts";
import { openStateSession, type StateAnswer, type StateRequest } from "./state_protocol.ts";

/** Answers and failures, by node name. */
export interface QueryResults<Request extends StateRequest> {
  readonly answers: ReadonlyMap<string, StateAnswer<Request>>;
  readonly failures: ReadonlyMap<string, ConnectionError>;
}

export interface QueryOptions {
  readonly connect: (node: NodeDefinition) => Promise<SshConnection>;
  /** Text of `lib/sessions/state.sh`. */
  readonly program: string;
  /** How many nodes are queried at a time. */
  readonly concurrency: number;
}

/** Connects to nodes and sends them a request. A node that fails does not affect the others. */
export async function queryNodes<Request extends StateRequest>(
  nodes: readonly NodeDefinition[],
  request: Request,
  { connect, program, concurrency }: QueryOptions,
): Promise<QueryResults<Request>> {
  return await queryEach(nodes.map((node) => ({ node })), concurrency, async ({ node }) => {
    await using connection = await connect(node);
    await using session = await openStateSession(connection, program, node.nodeName);
    return await session.ask(request);
  });
}

/** The parts of a connected node that a query needs. */
type Connected = Pick<ConnectedNode, "connection" | "node">;

/**
 * Sends a request to nodes that are already connected.
 * @param program text of `lib/sessions/state.sh`
 * @param argsFor the request's arguments for each node
 */
export async function queryConnected<Request extends StateRequest>(
  nodes: readonly Connected[],
  request: Request,
  program: string,
  argsFor: (node: NodeDefinition) => string[] = () => [],
): Promise<QueryResults<Request>> {
  return await queryEach(nodes, nodes.length, async ({ node, connection }) => {
    await using session = await openStateSession(connection, program, node.nodeName);
    return await session.ask(request, ...argsFor(node));
  });
}

async function queryEach<Request extends StateRequest, Item extends Pick<Connected, "node">>(
  nodes: readonly Item[],
  concurrency: number,
  query: (item: Item) => Promise<StateAnswer<Request>>,
): Promise<QueryResults<Request>> {
  const answers = new Map<string, StateAnswer<Request>>();
  const failures = new Map<string, ConnectionError>();
  await mapLimit(nodes, Math.max(1, concurrency), async (item) => {
    try {
      answers.set(item.node.nodeName, await query(item));
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      failures.set(item.node.nodeName, error);
    }
  });
  return { answers, failures };
}

/**
 * Gets the current etcd members.
 * @param program text of `lib/sessions/state.sh`
 * @returns undefined when etcd answers on no master
 */
export async function fetchEtcdMembers(
  masters: readonly Connected[],
  program: string,
): Promise<readonly EtcdMember[] | undefined> {
  const { answers } = await queryConnected(masters, "etcd", program);
  return mostCurrentMemberList(masters.map(({ node }) => {
    const answer = answers.get(node.nodeName);
    return { node, members: answer && parseEtcdMembers(answer) };
  }));
}
