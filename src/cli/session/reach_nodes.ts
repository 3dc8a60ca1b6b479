import { readAssetsUnverified, type UnverifiedAssets } from "../../assets/check_assets.ts";
import { builtInPrograms } from "../../assets/scripts/library.ts";
import { assertClusterExists } from "../../cluster/no_cluster.ts";
import type { FactReaders, Observation } from "../../cluster/observation.ts";
import { observeNodes } from "../../cluster/observe.ts";
import { mapLimit } from "../../concurrency.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { HakubeError } from "../../errors.ts";
import type { Ports, SshConnection } from "../../ports.ts";
import { ConnectedNode, connectNodes, type ConnectOptions } from "../../runs/connect_nodes.ts";
import { type LauncherSession, runnerFromEnvironment } from "../../runs/launcher.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import type { NodeConnector } from "../../ssh/node_connector.ts";
import { type Needs, needs } from "../../workspace/needs.ts";
import type { CommandContext } from "../cli_context.ts";
import type { ClusterFlags, LoginFlags } from "../options.ts";
import { exitCodeOf } from "../output/error_report.ts";
import { noteBuiltInPrograms } from "./choose_scripts.ts";
import { type LoginOptions, type PrepareLogin, shareLogins } from "./prepare_login.ts";

/** The options of commands that only read nodes. */
export type ReadOptions = ClusterFlags & LoginFlags & Partial<LoginOptions>;

/** How a command reaches nodes. Disposing it closes shared connections. */
export interface ReachedNodes extends ConnectOptions, NodeConnector {
  readonly spec: ClusterSpec;
  readonly assets: UnverifiedAssets | undefined;
  readonly ports: Pick<Ports, "files" | "clock">;
  readonly connect: NodeConnector["connect"];
  /** Prepares the login to further nodes. @returns those that are new */
  readonly add: (nodes: readonly NodeDefinition[]) => Promise<NodeDefinition[]>;
}

/** What a command that changes machines has before it reaches nodes. */
export interface OpenedLogin {
  readonly assets: UnverifiedAssets | undefined;
  readonly logins: PrepareLogin;
}

/** Logins, `status`, backups and restores work even if sudo records what hakube sends. All other commands refuse. */
const neverBlocked: readonly Needs[] = [needs.logIn, needs.monitor, needs.useKeys, needs.restore];

/**
 * The one way to nodes: prepares the login to each of them once. It also works without assets, and while the definition
 * is being edited.
 */
export async function reachNodes(
  spec: ClusterSpec,
  nodes: readonly NodeDefinition[],
  { concurrency = 50, ...options }: ReadOptions,
  context: CommandContext,
  opened?: OpenedLogin,
): Promise<ReachedNodes> {
  const { assets, logins } = opened ?? await openLogin(spec, { ...options, concurrency }, context);
  const connectors = new Map<string, NodeConnector>();
  const shared = new AsyncDisposableStack();
  const add = async (more: readonly NodeDefinition[]): Promise<NodeDefinition[]> => {
    const added = [...new Set(more)].filter(({ nodeName }) => !connectors.has(nodeName));
    const connector = shared.use(await logins({ spec, assets }, added));
    for (const { nodeName } of added) connectors.set(nodeName, connector);
    return added;
  };
  const connectorOf = ({ nodeName }: NodeDefinition): NodeConnector => {
    const connector = connectors.get(nodeName);
    if (connector === undefined) throw new Error(`the login to "${nodeName}" was not prepared`);
    return connector;
  };
  await add(nodes);
  const toleratesSudoLog = neverBlocked.includes(context.needs());
  return {
    spec,
    assets,
    ports: context.ports,
    concurrency,
    add,
    connect: async (node) =>
      Object.assign(await connectorOf(node).connect(node), { toleratesSudoLog }),
    connectWithKey: (node, key) => connectorOf(node).connectWithKey(node, key),
    launcher: await builtInPrograms(context.ports.files).program("launcher"),
    runner: runnerFromEnvironment(context.environment),
    onEvent: () => {},
    [Symbol.asyncDispose]: () => shared.disposeAsync(),
  };
}

async function openLogin(
  spec: ClusterSpec,
  options: ReadOptions & LoginOptions,
  context: CommandContext,
): Promise<OpenedLogin> {
  const assets = await readAssetsUnverified(spec, options.assetsDir, context.ports.files);
  if (assets !== undefined) await noteBuiltInPrograms(spec, assets, options, context);
  return { assets, logins: await shareLogins(options, context) };
}

/**
 * For a command that has found no working cluster: asks the launchers whether these nodes have ever had one.
 * @returns a warning if only masters that have not answered could have one
 * @throws NoClusterError
 */
export async function assertReachedCluster(
  access: ReachedNodes,
  nodes: readonly NodeDefinition[],
): Promise<string | undefined> {
  const record = access.assets?.clusterRecord;
  // The record decides alone, so a cluster in trouble is not made to wait for a second login.
  await using connected = await connectNodes(record === undefined ? nodes : [], access);
  return assertClusterExists(access.spec.definition, record, connected.nodes);
}

/**
 * Reads facts from these nodes, with one short login to each.
 * @param readMore use the same login
 */
export async function observeReached<Readers extends FactReaders>(
  { spec, connect, concurrency, ports: { files, clock } }: ReachedNodes,
  nodes: readonly NodeDefinition[],
  readers: Readers,
  ...readMore: readonly ((node: NodeDefinition, connection: SshConnection) => Promise<void>)[]
): Promise<Observation<Readers>> {
  return await observeNodes({
    spec,
    nodes,
    concurrency,
    clock,
    program: await builtInPrograms(files).program("state"),
    async withConnection(node, use) {
      await using connection = await connect(node);
      await Promise.all([use(connection), ...readMore.map((read) => read(node, connection))]);
    },
  }, readers);
}

/** What nodes have answered. One that fails does not stop the others. */
export interface Visits<Result> {
  readonly results: readonly Result[];
  readonly failed: readonly { readonly node: string; readonly reason: string }[];
  /** The lowest one of all failures; 0 without any. */
  readonly exitCode: number;
}

/** Logs in to each node, and reads something with launchers. */
export async function visitNodes<Result>(
  nodes: readonly NodeDefinition[],
  access: ReachedNodes,
  visit: (nodeName: string, open: () => Promise<LauncherSession>) => Promise<readonly Result[]>,
): Promise<Visits<Result>> {
  const errors = new Map<string, HakubeError>();
  const results = await mapLimit(nodes, access.concurrency, async (node) => {
    const { nodeName } = node;
    try {
      await using connected = await ConnectedNode.connect(node, access);
      return await visit(nodeName, () => connected.session());
    } catch (error) {
      if (!(error instanceof HakubeError)) throw error;
      errors.set(nodeName, error);
      return [];
    }
  });
  return {
    results: results.flat(),
    failed: [...errors].map(([node, { message }]) => ({ node, reason: message })),
    exitCode: errors.size === 0 ? 0 : Math.min(...errors.values().map(exitCodeOf)),
  };
}
