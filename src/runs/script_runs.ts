/**
 * This folder runs scripts on nodes. It sends each script with its secrets, follows the output, and attaches again
 * after a lost connection.
 */

import type { CheckedAssets } from "../assets/check_assets.ts";
import type { RunnableScripts } from "../assets/scripts/runnable_scripts.ts";
import { semaphore } from "../concurrency.ts";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import type { ConnectionError } from "../errors.ts";
import type { Ports } from "../ports.ts";
import { addonSecrets } from "../spec/addons/addon_secrets.ts";
import { type ScriptName, scriptSecrets } from "../spec/scripts.ts";
import { type ClusterSpec, getNodeSpec, type SecretSpec } from "../spec/spec.ts";
import {
  bundleSecrets,
  isAvailable,
  packBundle,
  type RunSettings,
  type UserSecrets,
} from "./bundle.ts";
import { loginSeconds } from "./confirm_login.ts";
import {
  type ConnectedNode,
  type ConnectedNodes,
  connectNodes,
  type ConnectOptions,
} from "./connect_nodes.ts";
import { skippedOutcome, unreachableOutcome } from "./node_outcome.ts";
import { type NodeRun, type RunContext, runOnNode } from "./resumable_run.ts";
import type { NodeOutcome, OnMessage, ProgressEvent } from "./run_events.ts";
import { RunPurpose } from "./run_purpose.ts";
import { SecretGuard } from "./secret_guard.ts";

export interface ScriptRunsOptions extends ConnectOptions {
  readonly spec: ClusterSpec;
  readonly assets: CheckedAssets;
  readonly ports: Pick<Ports, "files" | "clock" | "random">;
  /** The nodes to connect to in addition to all masters, in the definition's order. */
  readonly nodes: readonly NodeDefinition[];
  readonly userSecrets: UserSecrets;
  /** Whether secrets that the cluster has replaced may become the current ones again. */
  readonly allowsOldSecrets?: boolean;
  readonly scripts: RunnableScripts;
  readonly logDirectory: string;
  /** Who runs the command, `user@host`. Other users see it when they run into this run. */
  readonly startedBy: string;
  /** Aborted: start nothing new; follow what is running. */
  readonly stop: AbortSignal;
  /** Aborted: disconnect now; the scripts keep running. */
  readonly leave: AbortSignal;
  /** How long to try to reconnect to a node, in seconds. */
  readonly reconnectSeconds: number;
}

/** Key-value pairs for a script. They are in `run.json`, next to the fields that every run has. */
export type ScriptInputs = Readonly<Record<string, string>>;

/** One script for {@link ScriptRuns.runScript}. */
export interface NodeScript extends Omit<NodeRun, "connected" | "settings"> {
  /** Which steps run: those in the script's function `PHASE_steps`. */
  readonly phase: string;
  /** Makes the run's id unique within this command. */
  readonly name: string;
  /** Called for each upload, because hakube may know more by then. */
  readonly inputs: () => ScriptInputs;
  /** Completes each event of the run. */
  readonly addToEvent?: (event: ProgressEvent) => ProgressEvent;
}

/** Decides whether work may start. @param node on which a run starts; undefined for other work @throws to refuse */
export type StartGuard = (node?: ConnectedNode) => Promise<void>;

/** What all runs of one command share. */
interface SharedState {
  readonly id: string;
  readonly context: RunContext;
  readonly nodes: Map<string, ConnectedNode>;
  readonly failures: Map<string, ConnectionError>;
  readonly stopRuns: AbortController;
  count: number;
  guard: StartGuard;
}

/**
 * The engine of every command that runs scripts on nodes: it connects, uploads, follows and reconnects. A run does not
 * depend on the connection, keeps a journal on the node, and can be reattached to.
 */
export class ScriptRuns implements AsyncDisposable {
  readonly #options: ScriptRunsOptions;
  readonly #shared: SharedState;

  private constructor(options: ScriptRunsOptions, shared: SharedState) {
    this.#options = options;
    this.#shared = shared;
  }

  /** Connects to all masters and to the given nodes. Nodes that cannot be reached are in {@link failures}. */
  static async open(options: ScriptRunsOptions): Promise<ScriptRuns> {
    const stopRuns = new AbortController();
    const nodes = new Map<string, ConnectedNode>();
    const { spec, assets, userSecrets, allowsOldSecrets = false } = options;
    const context: RunContext = {
      ...options,
      beforeStart: (node) => runs.#shared.guard(node),
      secretGuard: new SecretGuard(spec, { assets, ...userSecrets }, nodes, allowsOldSecrets),
      files: options.ports.files,
      stopRuns: stopRuns.signal,
      upload: semaphore(options.concurrency),
      signing: semaphore(1),
      connecting: semaphore(options.concurrency),
    };
    const runs: ScriptRuns = new ScriptRuns(options, {
      id: runIdPrefix(options.ports),
      context,
      nodes,
      failures: new Map(),
      stopRuns,
      count: 0,
      guard: () => Promise.resolve(),
    });
    await runs.connect([...options.spec.definition.masters, ...options.nodes]);
    return runs;
  }

  /** From here on, no run starts without the consent of this guard. */
  guardWith(guard: StartGuard): void {
    this.#shared.guard = guard;
  }

  /** Asks the guard before work that needs no run, such as an upload. */
  assertMayStart(): Promise<void> {
    return this.#shared.guard();
  }

  /** Connects to more nodes. */
  async connect(nodes: readonly NodeDefinition[]): Promise<void> {
    const added = await connectNodes(nodes, this.#options);
    for (const [name, node] of added.nodes) this.#shared.nodes.set(name, node);
    for (const [name, failure] of added.failures) this.#shared.failures.set(name, failure);
  }

  /** Closes the connection to a node, and forgets that hakube has tried to reach it. */
  async disconnect(nodeName: string): Promise<void> {
    const node = this.nodes.get(nodeName);
    this.#shared.nodes.delete(nodeName);
    this.#shared.failures.delete(nodeName);
    await node?.[Symbol.asyncDispose]();
  }

  /** From here on, a node counts as unreachable. */
  async giveUp(nodeName: string, failure: ConnectionError): Promise<void> {
    await this.disconnect(nodeName);
    this.#shared.failures.set(nodeName, failure);
  }

  /** Uses the same connections, but gives scripts the values of another spec. */
  withSpec(spec: ClusterSpec): ScriptRuns {
    return new ScriptRuns({ ...this.#options, spec }, this.#shared);
  }

  /** The code that the nodes get. */
  get scripts(): RunnableScripts {
    return this.#options.scripts;
  }

  /** Knows which secrets the nodes have had. */
  get secretGuard(): SecretGuard {
    return this.#shared.context.secretGuard;
  }

  /** The connected nodes, by name. */
  get nodes(): ConnectedNodes["nodes"] {
    return this.#shared.nodes;
  }

  /** Why the other nodes could not be reached, by name. */
  get failures(): ConnectedNodes["failures"] {
    return this.#shared.failures;
  }

  /** Runs a script on a node until it finishes. Failures are part of the outcome. */
  async runScript(nodeName: string, script: NodeScript): Promise<NodeOutcome> {
    const connected = this.nodes.get(nodeName);
    const failure = this.failures.get(nodeName);
    if (failure !== undefined) return unreachableOutcome(nodeName, failure);
    if (connected === undefined) throw new Error(`not connected to "${nodeName}"`);
    if (this.#options.stop.aborted) {
      return skippedOutcome(nodeName, "not started: you stopped it");
    }
    const { phase, name, inputs, addToEvent = (event) => event } = script;
    const settings = (): RunSettings => ({
      ...inputs(),
      runId: `${this.#shared.id}-${name}`,
      node: nodeName,
      phase,
      loginUser: connected.user,
      loginSeconds: `${loginSeconds}`,
      startedBy: this.#options.startedBy,
    });
    const { context } = this.#shared;
    const onEvent = (event: ProgressEvent): void => context.onEvent(addToEvent(event));
    return await runOnNode({ ...context, onEvent }, { ...script, connected, settings });
  }

  /** Runs one of the scripts in `lib/operations/` on a node of a running cluster. */
  async run(
    nodeName: string,
    name: ScriptName,
    inputs: ScriptInputs = {},
    onMessage: OnMessage = () => {},
  ): Promise<NodeOutcome> {
    const { spec, scripts } = this.#options;
    const purpose = new RunPurpose(nodeName, name, inputs);
    const outcome = await this.runScript(nodeName, {
      phase: name,
      name: `${name.replaceAll("_", "-")}-${++this.#shared.count}`,
      inputs: () => inputs,
      code: () => scripts.script(name, nodeName, inputs, spec),
      secrets: this.#secretsOf(nodeName, name),
      addToEvent: (event) => purpose.addToEvent(event),
      onMessage(message, value) {
        purpose.takeMessage(message, value);
        return onMessage(message, value);
      },
    });
    return purpose.addToOutcome(outcome);
  }

  /** The bundle of a script, for a session that calls one of its functions to read something. */
  async bundle(node: string, name: ScriptName, inputs: ScriptInputs): Promise<Uint8Array> {
    const { spec, scripts, userSecrets, startedBy } = this.#options;
    const { script, companions } = await scripts.script(name, node, inputs, spec);
    const secrets = await bundleSecrets(spec, this.#secretsOf(node, name), {
      ...this.#options,
      ...userSecrets,
    });
    const settings = {
      ...inputs,
      runId: this.#shared.id,
      node,
      phase: name,
      loginUser: "",
      startedBy,
    };
    return (await packBundle(script, settings, secrets, companions)).bytes;
  }

  /** An operation that cannot do without one of the user's files has checked it in its plan. */
  #secretsOf(nodeName: string, name: ScriptName): SecretSpec[] {
    const { spec, userSecrets } = this.#options;
    return [
      ...scriptSecrets(name, getNodeSpec(spec, nodeName)),
      ...name === "addons" ? addonSecrets(spec.definition) : [],
    ].filter((secret) => isAvailable(secret, userSecrets));
  }

  /** Stops each run before its next step. */
  stopAfterStep(): void {
    this.#shared.stopRuns.abort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node[Symbol.asyncDispose]()));
  }
}

/** The common start of the ids of one command's runs. It sorts by time and is unique. */
export function runIdPrefix({ clock, random }: Pick<Ports, "clock" | "random">): string {
  const time = clock.now().toISOString().replaceAll(/[-:]|\..*/g, "").toLowerCase();
  return `${time}-${random.bytes(4).toHex()}`;
}
