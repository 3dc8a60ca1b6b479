import type { RunnableScripts } from "../../assets/scripts/runnable_scripts.ts";
import { describeBusyNodes, greetingsOf, type LiveCluster } from "../../cluster/live_cluster.ts";
import { findNodesOfOtherClusters } from "../../cluster/preconditions.ts";
import { isRemoved, RemovedNodes } from "../../cluster/removed_nodes.ts";
import {
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import type { Operation } from "../../operations/plan.ts";
import { assertNoNewerMaster } from "../../runs/newer_nodes.ts";
import { ScriptRuns, type ScriptRunsOptions } from "../../runs/script_runs.ts";
import type { CommandContext } from "../cli_context.ts";
import type { OperationOptions } from "../options.ts";
import { warn } from "../output/terminal.ts";
import type { InterruptHandler } from "../progress/interrupt_handler.ts";
import type { PlanView } from "../progress/plan_view.ts";
import { checkSharedKeys, reportOldFiles } from "./check_shared_keys.ts";
import { packFile } from "../../workspace/inputs/pack_file.ts";
import type { PrepareLogin } from "./prepare_login.ts";
import {
  assertAddonSecrets,
  readUsableSecrets,
  readUserSecrets,
} from "../../workspace/secrets/user_secrets.ts";
import type { UserSecrets } from "../../runs/bundle.ts";
import type { ConnectOptions } from "../../runs/connect_nodes.ts";
import { reachNodes } from "./reach_nodes.ts";

/** What a login needs to know about its command. */
export interface ClusterLogin {
  /** Of the definition. */
  readonly path: string;
  readonly operation: Operation;
  readonly options: OperationOptions & { readonly allowOldSecrets?: true | undefined };
  readonly scripts: RunnableScripts;
  readonly logins: PrepareLogin;
  readonly view: PlanView;
  readonly interrupts: InterruptHandler;
  /** Gets everything that has to be closed. */
  readonly resources: AsyncDisposableStack;
}

/**
 * Logs in to all masters and to the given nodes. Unreachable nodes are in `runs.failures`.
 * @throws ConnectionError when logging in cannot be prepared; AssetsError when a node belongs to another cluster
 */
export async function openCluster(
  loaded: Pick<LiveCluster, "spec" | "assets" | "pendingFiles">,
  nodes: readonly NodeDefinition[],
  login: ClusterLogin,
  context: CommandContext,
): Promise<LiveCluster> {
  const { path, operation, options, view, interrupts } = login;
  const { definition } = loaded.spec;
  const { ports, ports: { prompter } } = context;
  const userSecrets = await secretsFor(operation, definition, path, context);
  // It is closed last, because it has the connections to jump hosts.
  const access = login.resources.use(
    await reachNodes(loaded.spec, [...definition.masters, ...nodes], options, context, {
      assets: loaded.assets,
      logins: login.logins,
    }),
  );
  const cluster = { ...loaded, nodes, userSecrets };
  const { runs, removedNodes } = await logIn(cluster, access, login, context);
  const allowed = operation.allowsOtherCluster ? namesOf(nodes) : [];
  const others = await findNodesOfOtherClusters(runs.nodes, loaded, allowed);
  const own = new Map([...runs.nodes].filter(([name]) => !others.has(name)));
  await checkForOldFiles(loaded, own, runs, login, context);
  return {
    ...loaded,
    runs,
    removedNodes,
    userSecrets,
    masters: definition.masters.flatMap(({ nodeName }) => own.get(nodeName) ?? []),
    nodesOfOtherClusters: others,
    ports,
    packFile: packFile(definition, path, context),
    snapshotDirectory: context.directories().snapshots,
    startedBy: context.startedBy(),
    concurrency: options.concurrency,
    isDryRun: options.dryRun === true,
    stop: interrupts.stop,
    show: (event) => view.show(event),
    say: (line, details) => view.say(line, details),
    confirm: prompter.interactive ? view.around(prompter).confirm : undefined,
    async connect(more) {
      await runs.connect(await access.add(more));
      view.pause();
      await findNodesOfOtherClusters(runs.nodes, loaded, allowed);
    },
    async tryLogin(node, key) {
      await using _connection = await access.connectWithKey(node, key);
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
  loaded: Pick<LiveCluster, "spec" | "assets">,
  own: ScriptRuns["nodes"],
  { secretGuard }: ScriptRuns,
  { path, options, operation: { installsKeys = false, rescues = false } }: ClusterLogin,
  context: CommandContext,
): Promise<void> {
  if (installsKeys) assertNoNewerMaster(loaded.spec.definition, own);
  const check = { ...options, installsKeys, path };
  if (await checkSharedKeys(own, loaded, check, context) !== undefined) return;
  const error = await secretGuard.checkMasters();
  // Restored data needs the shared keys, but any valid certificate or login will do until the next `apply`.
  if (error) reportOldFiles(error, { ...check, installsKeys: installsKeys && !rescues }, context);
}

/** Logs in to the masters first, because they know which nodes were removed. */
async function logIn(
  cluster: Pick<ScriptRunsOptions, "spec" | "assets" | "nodes" | "userSecrets">,
  access: ConnectOptions,
  login: ClusterLogin,
  context: CommandContext,
): Promise<Pick<LiveCluster, "runs" | "removedNodes">> {
  const { spec: { definition: { masters } }, assets: { clusterRecord, manifest }, nodes } = cluster;
  const { operation: { bringsBack = [], cleansRemoved }, options, view } = login;
  const admitted = [...bringsBack, ...cleansRemoved ? namesOf(nodes) : []];
  const removed = new RemovedNodes(clusterRecord, admitted);
  const guarded = { ...access, connect: removed.guard(access.connect) };
  // A new cluster has no removed nodes, so its workers need not wait.
  const first = { ...cluster, nodes: clusterRecord === undefined ? nodes : [] };
  const runs = await openRuns(first, guarded, login, context);
  if (clusterRecord !== undefined) {
    removed.learn(greetingsOf(runs), manifest.clusterId);
    for (const name of namesOf(masters)) {
      // `cluster.json` may be older than what the masters know.
      if (removed.refusal(name) || isRemoved(runs.failures, name)) await runs.disconnect(name);
    }
    const isNew = (name: string): boolean => !runs.nodes.has(name) && !runs.failures.has(name);
    await runs.connect([...masters, ...nodes].filter(({ nodeName }) => isNew(nodeName)));
  }
  view.pause();
  for (const line of options.dryRun ? describeBusyNodes({ runs }) : []) {
    warn(context.terminal, line);
  }
  return { runs, removedNodes: removed.names };
}

async function openRuns(
  cluster: Pick<ScriptRunsOptions, "spec" | "assets" | "nodes" | "userSecrets">,
  access: ConnectOptions,
  { options, scripts, view, interrupts, resources }: ClusterLogin,
  { ports, startedBy }: CommandContext,
): Promise<ScriptRuns> {
  return resources.use(
    await ScriptRuns.open({
      ...access,
      ...cluster,
      ports,
      scripts,
      allowsOldSecrets: options.allowOldSecrets ?? false,
      logDirectory: options.logDir,
      startedBy: startedBy(),
      launcher: await scripts.program("launcher"),
      stop: interrupts.stop,
      leave: interrupts.leave,
      reconnectSeconds: options.reconnectTimeout * 60,
      onEvent: (event) => view.show(event),
    }),
  );
}
