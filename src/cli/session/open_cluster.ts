import type { RunnableScripts } from "../../assets/scripts/runnable_scripts.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { findNodesOfOtherClusters } from "../../cluster/preconditions.ts";
import {
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import type { Operation } from "../../operations/change.ts";
import { runnerFromEnvironment } from "../../runs/launcher.ts";
import { assertNoNewerMaster } from "../../runs/newer_nodes.ts";
import { ScriptRuns, type ScriptRunsOptions } from "../../runs/script_runs.ts";
import type { NodeConnector } from "../../ssh/node_connector.ts";
import type { CommandContext } from "../cli_context.ts";
import type { OperationOptions } from "../options.ts";
import type { ChangeView } from "../progress/change_view.ts";
import type { InterruptHandler } from "../progress/interrupt_handler.ts";
import { checkSharedKeys, reportOldFiles } from "./check_shared_keys.ts";
import { packFile } from "../../workspace/inputs/pack_file.ts";
import type { PrepareLogin } from "./prepare_login.ts";
import {
  assertAddonSecrets,
  readUsableSecrets,
  readUserSecrets,
} from "../../workspace/secrets/user_secrets.ts";
import type { UserSecrets } from "../../runs/bundle.ts";

/** What a login needs to know about its command. */
export interface ClusterLogin {
  /** Of the definition. */
  readonly path: string;
  readonly operation: Operation;
  readonly options: OperationOptions & { readonly allowOldSecrets?: true | undefined };
  readonly scripts: RunnableScripts;
  readonly logins: PrepareLogin;
  readonly view: ChangeView;
  readonly interrupts: InterruptHandler;
  /** Gets everything that has to be closed. */
  readonly resources: AsyncDisposableStack;
}

/**
 * Logs in to all masters and to the given nodes. Unreachable nodes are in `runs.failures`.
 * @throws ConnectionError when logging in cannot be prepared; AssetsError when a node belongs to another cluster
 */
export async function openCluster(
  loaded: Pick<LiveCluster, "plan" | "assets" | "pendingFiles">,
  nodes: readonly NodeDefinition[],
  login: ClusterLogin,
  context: CommandContext,
): Promise<LiveCluster> {
  const { path, operation, options, view, interrupts } = login;
  const { definition } = loaded.plan;
  const userSecrets = await secretsFor(operation, definition, path, context);
  const { add, connectorOf } = nodeConnectors(loaded, login);
  await add([...definition.masters, ...nodes]);
  const runs = await openRuns({ ...loaded, nodes, userSecrets }, connectorOf, login, context);
  const allowed = operation.allowsOtherCluster ? namesOf(nodes) : [];
  const others = await findNodesOfOtherClusters(runs.nodes, loaded, allowed);
  view.pause();
  const own = new Map([...runs.nodes].filter(([name]) => !others.has(name)));
  await checkForOldFiles(loaded, own, runs, login, context);
  return {
    ...loaded,
    runs,
    userSecrets,
    masters: definition.masters.flatMap(({ nodeName }) => own.get(nodeName) ?? []),
    nodesOfOtherClusters: others,
    ports: context.ports,
    packFile: packFile(definition, path, context),
    snapshotDirectory: context.directories().snapshots,
    startedBy: context.startedBy(),
    concurrency: options.concurrency,
    stop: interrupts.stop,
    show: (event) => view.show(event),
    say: (line) => view.say(line),
    confirm: context.ports.prompter.interactive
      ? view.around(context.ports.prompter).confirm
      : undefined,
    async connect(more) {
      await runs.connect(await add(more));
      view.pause();
      await findNodesOfOtherClusters(runs.nodes, loaded, allowed);
    },
    async tryLogin(node, key) {
      await using _connection = await connectorOf(node).connectWithKey(node, key);
    },
  };
}

/** Other operations can do without the user's secret files. */
async function secretsFor(
  { appliesAddons }: Operation,
  definition: ClusterDefinition,
  path: string,
  context: CommandContext,
): Promise<UserSecrets> {
  const read = context.needs().changesSettings ? readUserSecrets : readUsableSecrets;
  const secrets = await read(definition, path, context);
  if (appliesAddons) assertAddonSecrets(definition, secrets, path, context);
  return secrets;
}

/** @param own the connected nodes of this cluster @throws if the files are old, and the operation would install them */
async function checkForOldFiles(
  loaded: Pick<LiveCluster, "plan" | "assets">,
  own: ScriptRuns["nodes"],
  { secretGuard }: ScriptRuns,
  { path, options, operation: { installsKeys = false, rescues = false } }: ClusterLogin,
  context: CommandContext,
): Promise<void> {
  if (installsKeys) assertNoNewerMaster(loaded.plan.definition, own);
  const check = { ...options, installsKeys, path };
  if (await checkSharedKeys(own, loaded, check, context) !== undefined) return;
  const error = await secretGuard.checkMasters();
  // Restored data needs the shared keys, but any valid certificate or login will do until the next `apply`.
  if (error) reportOldFiles(error, { ...check, installsKeys: installsKeys && !rescues }, context);
}

/** Prepares the login to each node once. `add` returns the nodes that are new. */
function nodeConnectors(
  cluster: Pick<LiveCluster, "plan" | "assets">,
  { logins, resources }: ClusterLogin,
) {
  const byName = new Map<string, NodeConnector>();
  // Connections to jump hosts close last.
  const shared = resources.use(new AsyncDisposableStack());
  const add = async (nodes: readonly NodeDefinition[]): Promise<NodeDefinition[]> => {
    const added = [...new Set(nodes)].filter(({ nodeName }) => !byName.has(nodeName));
    const connector = shared.use(await logins(cluster, added));
    for (const { nodeName } of added) byName.set(nodeName, connector);
    return added;
  };
  const connectorOf = ({ nodeName }: NodeDefinition): NodeConnector => {
    const connector = byName.get(nodeName);
    if (connector === undefined) throw new Error(`the login to "${nodeName}" was not prepared`);
    return connector;
  };
  return { add, connectorOf };
}

async function openRuns(
  cluster: Pick<ScriptRunsOptions, "plan" | "assets" | "nodes" | "userSecrets">,
  connectorOf: (node: NodeDefinition) => NodeConnector,
  { options, scripts, view, interrupts, resources }: ClusterLogin,
  { ports, startedBy, environment }: CommandContext,
): Promise<ScriptRuns> {
  return resources.use(
    await ScriptRuns.open({
      ...cluster,
      ports,
      scripts,
      allowsOldSecrets: options.allowOldSecrets ?? false,
      connect: (node) => connectorOf(node).connect(node),
      concurrency: options.concurrency,
      logDirectory: options.logDir,
      startedBy: startedBy(),
      launcher: await scripts.program("launcher"),
      runner: runnerFromEnvironment(environment),
      stop: interrupts.stop,
      leave: interrupts.leave,
      reconnectSeconds: options.reconnectTimeout * 60,
      onEvent: (event) => view.show(event),
    }),
  );
}
