import { expiringCertificates } from "../../assets/expiring_certificates.ts";
import { operationRenderer } from "../../assets/render_script.ts";
import { readTemplates } from "../../assets/templates.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { ConnectionError, InterruptedError, PreconditionError } from "../../errors.ts";
import { assetPaths } from "../../plan/plan.ts";
import type { Files, QuestionText } from "../../ports.ts";
import type { UserSecrets } from "../../runs/bundle.ts";
import {
  assertSameCluster,
  belongsToOtherCluster,
  type ConnectedNode,
  readCADigests,
  waitUntilIdle,
} from "../../runs/connect_nodes.ts";
import { type NodeFacts, runnerFromEnvironment } from "../../runs/launcher.ts";
import type { NodeOutcome, ProgressEvent } from "../../runs/run_events.ts";
import { ScriptRuns } from "../../runs/script_runs.ts";
import { assertNoNewerMaster } from "../../runs/newer_nodes.ts";
import { safe, type SafeText } from "../../safe_text.ts";
import type { NodeConnector } from "../../ssh/node_connector.ts";
import type { CommandContext } from "../cli_context.ts";
import type { OperationOptions } from "../options.ts";
import { clusterArguments, reportProblems, withDefinition } from "../output/error_report.ts";
import type { DocumentFields, JsonDocument } from "../../json_document.ts";
import { printDocument, styled } from "../output/terminal.ts";
import { createRunView } from "../progress/choose_view.ts";
import { InterruptHandler } from "../progress/interrupt_handler.ts";
import { resumeHint, type RunView } from "../progress/run_view.ts";
import { checkSharedKeys } from "./check_shared_keys.ts";
import type { LoadedCluster } from "./load_cluster.ts";
import { prepareLogin } from "./prepare_login.ts";
import { readUserSecrets } from "./user_secrets.ts";

/** Settings that most commands leave at their defaults. */
export interface SessionOptions {
  /** Names of nodes that the user allows to belong to another cluster. */
  readonly allowOtherCluster?: readonly string[];
  readonly warnAboutExpiry?: boolean;
  /** Whether the command gives keys or CAs to masters. Then old assets are refused; otherwise they get a warning. */
  readonly installsKeys?: boolean;
  /** Whether the progress view lists all masters (default), or only the given nodes. */
  readonly showsAllMasters?: boolean;
}

/** What a command will do, for people and as JSON. */
export interface PlanSummary {
  /** Ends with a line feed. */
  readonly text: SafeText;
  readonly document: DocumentFields<JsonDocument>;
}

interface SessionParts {
  readonly cluster: LoadedCluster;
  readonly login: NodeConnector;
  readonly runs: ScriptRuns;
  readonly userSecrets: UserSecrets;
  readonly otherClusters: ReadonlySet<string>;
  readonly view: RunView;
  readonly interrupts: InterruptHandler;
  readonly options: OperationOptions;
  readonly context: CommandContext;
  /** Closes connections and view. */
  readonly resources: AsyncDisposable;
}

/** Everything a command needs to change a cluster: connections, plan, confirmation, progress and summary. */
export class ClusterSession implements AsyncDisposable {
  readonly cluster: LoadedCluster;
  readonly login: NodeConnector;
  readonly runs: ScriptRuns;
  readonly userSecrets: UserSecrets;
  /** Names of the nodes that belong to another cluster, which the user allowed. */
  readonly nodesOfOtherClusters: ReadonlySet<string>;
  readonly #view: RunView;
  readonly #interrupts: InterruptHandler;
  readonly #options: OperationOptions;
  readonly #context: CommandContext;
  readonly #resources: AsyncDisposable;

  private constructor(parts: SessionParts) {
    this.cluster = parts.cluster;
    this.login = parts.login;
    this.runs = parts.runs;
    this.userSecrets = parts.userSecrets;
    this.nodesOfOtherClusters = parts.otherClusters;
    this.#view = parts.view;
    this.#interrupts = parts.interrupts;
    this.#options = parts.options;
    this.#context = parts.context;
    this.#resources = parts.resources;
  }

  /**
   * Logs in to all masters and to the given nodes. Unreachable nodes are in `runs.failures`.
   * @param path of the definition
   * @throws ConnectionError when logging in cannot be prepared; AssetsError when a node belongs to another cluster
   */
  static async open(
    path: string,
    cluster: LoadedCluster,
    nodes: readonly NodeDefinition[],
    options: OperationOptions,
    context: CommandContext,
    settings: SessionOptions = {},
  ): Promise<ClusterSession> {
    const { allowOtherCluster = [], warnAboutExpiry = true, showsAllMasters = true } = settings;
    const definition = clusterArguments(path, options.assetsDir);
    const warns = !options.json && !options.quiet;
    if (warns) reportProblems(path, cluster.warnings, context.terminal);
    if (warns && warnAboutExpiry) await warnAboutExpiringCertificates(definition, cluster, context);
    const all = [...new Set([...cluster.plan.definition.masters, ...nodes])];
    const shown = (showsAllMasters ? all : nodes).map(({ nodeName }) => nodeName);
    await using resources = new AsyncDisposableStack();
    const view = resources.use(
      withPasteableHints(createRunView(options, shown, context), definition),
    );
    const interrupts = new InterruptHandler(context, view);
    const userSecrets = await readUserSecrets(cluster.plan.definition, path, context);
    const login = resources.use(await prepareLogin(cluster, all, options, context));
    const templates = await readTemplates(context.ports.files);
    const runs = resources.use(
      await ScriptRuns.open({
        ...cluster,
        ports: context.ports,
        nodes,
        userSecrets,
        render: operationRenderer(cluster.plan, templates),
        connect: (node) => login.connect(node),
        concurrency: options.concurrency,
        logDirectory: options.logDir,
        startedBy: context.startedBy(),
        launcher: templates.launcher,
        runner: runnerFromEnvironment(context.environment),
        stop: interrupts.stop,
        leave: interrupts.leave,
        reconnectSeconds: options.reconnectTimeout * 60,
        onEvent: (event) => view.show(event),
      }),
    );
    const otherClusters = await findNodesOfOtherClusters(runs.nodes, cluster, allowOtherCluster);
    view.pause();
    const own = new Map([...runs.nodes].filter(([name]) => !otherClusters.has(name)));
    if (settings.installsKeys) assertNoNewerMaster(cluster.plan.definition, own);
    await checkSharedKeys(own, cluster, { ...options, ...settings, path }, context);
    const shared = { cluster, login, runs, userSecrets, otherClusters, options, context };
    return new ClusterSession({ ...shared, view, interrupts, resources: resources.move() });
  }

  /** The file system of this machine. */
  get files(): Files {
    return this.#context.ports.files;
  }

  /** Aborted when the user stops the command: start nothing new. */
  get stop(): AbortSignal {
    return this.#interrupts.stop;
  }

  /** The masters that answered and belong to this cluster, in the definition's order. */
  get masters(): ConnectedNode[] {
    return this.cluster.plan.definition.masters
      .filter(({ nodeName }) => !this.nodesOfOtherClusters.has(nodeName))
      .flatMap(({ nodeName }) => this.runs.nodes.get(nodeName) ?? []);
  }

  /** Waits for runs in progress, for example of an interrupted command. @returns what the nodes report afterwards */
  async waitUntilIdle(): Promise<Map<string, NodeFacts>> {
    const { ports: { clock }, terminal } = this.#context;
    const { json, quiet } = this.#options;
    return await waitUntilIdle(this.runs.nodes, clock, this.stop, (node, startedBy) => {
      if (!json && !quiet) {
        terminal.err(safe`${node}: waiting for a run to finish that was started by ${startedBy}\n`);
      }
    });
  }

  /**
   * Runs the checks before a change. If they refuse it while a node is unreachable, the command fails with that error,
   * because it may work later.
   * @param nodes the nodes that the checks need
   */
  async check<Value>(
    nodes: readonly NodeDefinition[],
    work: () => Promise<Value>,
  ): Promise<Value> {
    try {
      return await work();
    } catch (error) {
      const failures = [...this.runs.failures].filter(([name]) =>
        nodes.some(({ nodeName }) => nodeName === name)
      );
      const [[, first] = []] = failures;
      if (!(error instanceof PreconditionError) || first === undefined) throw error;
      const known = [error.message, ...error.hints].join("\n");
      const reasons = failures.map(([, { message }]) => message)
        .filter((message) => !known.includes(message));
      throw new ConnectionError(first.failure, error.message, [...reasons, ...error.hints], {
        cause: error,
      });
    }
  }

  /** Prints what the command will do. */
  printPlan({ text, document }: PlanSummary): void {
    const { json, quiet, dryRun } = this.#options;
    const { terminal } = this.#context;
    if (json) printDocument(terminal, document);
    else if (!quiet || dryRun) terminal.err(text);
  }

  /**
   * Asks once whether to continue, if there is a terminal.
   * @returns false with `--dry-run`: the command ends here
   * @throws InterruptedError when the answer is no
   */
  async confirm(question: QuestionText): Promise<boolean> {
    const { dryRun, yes } = this.#options;
    const { prompter } = this.#context.ports;
    if (dryRun) return false;
    if (yes || !prompter.interactive || await prompter.confirm(question)) return true;
    throw new InterruptedError("nothing was changed");
  }

  /** {@link printPlan}, then {@link confirm}. */
  async confirmPlan(plan: PlanSummary, question: QuestionText): Promise<boolean> {
    this.printPlan(plan);
    return await this.confirm(question);
  }

  /** Shows an event in the progress view. */
  readonly show = (event: ProgressEvent): void => this.#view.show(event);

  /** Shows the progress of `work`, handles Ctrl-C, and prints a summary. */
  async watch(work: () => Promise<NodeOutcome[]>): Promise<NodeOutcome[]> {
    this.#interrupts.listen(this.runs);
    this.#view.resume();
    try {
      const outcomes = await work();
      await this.#interrupts.ignore();
      this.#view.summarize(outcomes);
      const { commandLine, terminal } = this.#context;
      if (!this.#options.json) terminal.err(resumeHint(outcomes, commandLine));
      return outcomes;
    } finally {
      await this.#interrupts.ignore();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Restore the terminal first, because closing connections can take a while.
    this.#view[Symbol.dispose]();
    await this.#resources[Symbol.asyncDispose]();
  }
}

/** Completes the commands in the hints of all outcomes. */
function withPasteableHints(view: RunView, definition: string): RunView {
  const pasteable = (outcome: NodeOutcome) => ({
    ...outcome,
    hints: withDefinition(outcome.hints, definition),
  });
  return {
    show: (event) =>
      view.show(
        event.kind === "run-ended" ? { ...event, outcome: pasteable(event.outcome) } : event,
      ),
    pause: () => view.pause(),
    resume: () => view.resume(),
    summarize: (outcomes) => view.summarize(outcomes.map(pasteable)),
    [Symbol.dispose]: () => view[Symbol.dispose](),
  };
}

/** No master can act for the cluster. */
export function noApiServerError({ plan: { definition } }: LoadedCluster): PreconditionError {
  return new PreconditionError(`no API server of "${definition.clusterName}" is ready`, [
    "to see what is wrong: hakube status DEFINITION",
  ]);
}

/** @throws PreconditionError when the assets have no record of an installed cluster */
export function assertClusterInstalled({ plan: { definition }, assets }: LoadedCluster): void {
  if (assets.clusterRecord !== undefined) return;
  throw new PreconditionError(
    `cluster "${definition.clusterName}" has not been installed from these assets`,
    [
      `if you installed it with other assets, which contain ${assetPaths.cluster}, add: --assets-dir DIRECTORY`,
      "otherwise install it first: hakube install DEFINITION",
    ],
  );
}

/**
 * Finds the nodes that belong to another cluster than the assets.
 * @param nodes by name
 * @param allowed names of the nodes that may
 * @throws AssetsError when any other node does
 */
export async function findNodesOfOtherClusters(
  nodes: ReadonlyMap<string, { readonly facts: Pick<NodeFacts, "caSha256"> }>,
  { plan: { definition: { clusterName } }, assets }: {
    readonly plan: { readonly definition: { readonly clusterName: string } };
    readonly assets: Pick<LoadedCluster["assets"], "read">;
  },
  allowed: readonly string[] = [],
): Promise<ReadonlySet<string>> {
  const caSha256 = await readCADigests(assets);
  const facts = [...nodes].map(([name, { facts }]) => [name, facts] as const);
  assertSameCluster(facts.filter(([name]) => !allowed.includes(name)), { clusterName, caSha256 });
  return new Set(
    facts.filter(([, known]) => belongsToOtherCluster(known, caSha256)).map(([name]) => name),
  );
}

/** Warns about certificates in the assets that expire soon, and says how to renew them. */
async function warnAboutExpiringCertificates(
  definition: string,
  { plan, assets }: LoadedCluster,
  { ports: { clock }, terminal }: CommandContext,
): Promise<void> {
  const expiring = await expiringCertificates(plan, assets, clock.now());
  for (const { path, daysLeft } of expiring) {
    const when = daysLeft < 0 ? "has expired" : `expires in ${daysLeft} days`;
    terminal.err(safe`${styled(terminal, "yellow", "warning")}: ${path} ${when}\n`);
  }
  if (expiring.length === 0) return;
  const command = assets.clusterRecord === undefined ? "render" : "certs renew";
  const [hint = ""] = withDefinition([`hakube ${command} DEFINITION`], definition);
  terminal.err(safe`  hint: to renew all certificates except the CAs: ${hint}\n`);
}
