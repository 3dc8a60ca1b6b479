import type { LoadedCluster, WorkContext } from "../../cluster/live_cluster.ts";
import { assertClusterExists } from "../../cluster/no_cluster.ts";
import { RemovedNodes } from "../../cluster/removed_nodes.ts";
import { findNodesOfOtherClusters } from "../../cluster/preconditions.ts";
import type { AssetsError } from "../../errors.ts";
import { type ConnectedNode, type ConnectedNodes, connectNodes } from "../../runs/connect_nodes.ts";
import { safe } from "../../safe_text.ts";
import type { CommandContext, GlobalOptions } from "../cli_context.ts";
import { warn } from "../output/terminal.ts";
import { checkSharedKeys } from "./check_shared_keys.ts";
import { reachNodes, type ReadOptions } from "./reach_nodes.ts";

export interface MasterConnections extends Pick<ConnectedNodes, "failures">, AsyncDisposable {
  /** In the definition's order. */
  readonly connected: readonly ConnectedNode[];
  /** Why the assets must not give their keys to these masters. */
  readonly keyMismatch: AssetsError | undefined;
}

/**
 * Logs in to all masters, for a command that runs no steps and keeps no logs.
 * @throws AssetsError when a master belongs to another cluster
 */
export async function connectMasters(
  path: string,
  cluster: LoadedCluster,
  options: ReadOptions,
  context: CommandContext,
): Promise<MasterConnections> {
  const { masters } = cluster.spec.definition;
  await using resources = new AsyncDisposableStack();
  const access = resources.use(await reachNodes(cluster.spec, masters, options, context));
  const connect = new RemovedNodes(cluster.assets.clusterRecord).guard(access.connect);
  const { nodes, failures } = resources.use(await connectNodes(masters, { ...access, connect }));
  const doubt = assertClusterExists(cluster.spec.definition, cluster.assets.clusterRecord, nodes);
  if (doubt !== undefined) warn(context.terminal, doubt);
  await findNodesOfOtherClusters(nodes, cluster);
  const keyMismatch = await checkSharedKeys(nodes, cluster, { ...options, path }, context);
  const connected = masters.flatMap(({ nodeName }) => nodes.get(nodeName) ?? []);
  const open = resources.move();
  return { connected, failures, keyMismatch, [Symbol.asyncDispose]: () => open.disposeAsync() };
}

/** For long work without a progress view. Until it is disposed, Ctrl-C aborts `stop`. */
export function plainWork(
  { json, quiet }: GlobalOptions,
  { ports, terminal, onInterrupt }: CommandContext,
): WorkContext & Disposable {
  const interrupted = new AbortController();
  return {
    ports,
    say: (line) => json || quiet ? undefined : terminal.err(safe`${line}\n`),
    stop: interrupted.signal,
    [Symbol.dispose]: onInterrupt(() => interrupted.abort()),
  };
}
