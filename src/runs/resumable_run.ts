import type { CheckedAssets } from "../assets/check_assets.ts";
import type { RunCode } from "../assets/scripts/runnable_scripts.ts";
import type { Semaphore } from "../concurrency.ts";
import { ConnectionError, InterruptedError, PreconditionError } from "../errors.ts";
import type { Files } from "../ports.ts";
import type { ClusterSpec, SecretSpec } from "../spec/spec.ts";
import {
  type Bundle,
  bundleSecrets,
  packBundle,
  runIdentity,
  type RunSettings,
  type UserSecrets,
} from "./bundle.ts";
import { confirmLogin } from "./confirm_login.ts";
import {
  type ConnectedNode,
  type ConnectOptions,
  pauseSeconds,
  reconnect,
  type ReconnectOptions,
} from "./connect_nodes.ts";
import { type FollowOptions, NodeLog, type RunEnd, RunFollower } from "./follow_run.ts";
import type { CurrentRun, LauncherAnswer, RunSession } from "./launcher.ts";
import {
  detachedOutcome,
  errorOutcome,
  finishedOutcome,
  type RunSoFar,
  withLogFailure,
} from "./node_outcome.ts";
import type { NodeOutcome, OnMessage, OnProgress } from "./run_events.ts";
import type { SecretGuard } from "./secret_guard.ts";
import { createSecretMask, SecretMask } from "./secret_mask.ts";

/** Give up after this many interruptions in a row with no new step completed. */
const maxRestarts = 5;

/** What all runs of one command share. */
export interface RunContext extends ReconnectOptions, Pick<ConnectOptions, "connect"> {
  readonly spec: ClusterSpec;
  readonly assets: CheckedAssets;
  readonly files: Files;
  readonly userSecrets: UserSecrets;
  readonly secretGuard: SecretGuard;
  /** Called just before each start, also when a run starts again after a reboot. It can refuse that. */
  readonly beforeStart: (node: ConnectedNode) => Promise<void>;
  readonly logDirectory: string;
  readonly startedBy: string;
  /** Aborted: runs that have not started yet do not start. */
  readonly stop: AbortSignal;
  /** Aborted: running scripts stop before their next step. */
  readonly stopRuns: AbortSignal;
  /** Aborted: disconnect now; the scripts keep running. */
  readonly leave: AbortSignal;
  /** Limits how many bundles are uploaded at a time. */
  readonly upload: Semaphore;
  /** Limits for how many nodes certificates are made at a time. Each takes threads, and their memory. */
  readonly signing: Semaphore;
  readonly onEvent: OnProgress;
}

/** One script to run on one node. */
export interface NodeRun {
  readonly connected: ConnectedNode;
  /** Called for each upload, because hakube may know more by then. */
  readonly settings: () => RunSettings;
  /** Called when it is needed, so that the scripts of thousands of nodes are not in memory at once. */
  readonly code: () => Promise<RunCode>;
  /** The secrets of the node's spec that the script needs. */
  readonly secrets: readonly SecretSpec[];
  /** See `SecretSources`. */
  readonly mayJoin?: boolean;
  readonly onMessage: OnMessage;
  readonly onStepPassed?: (step: string) => void;
}

/**
 * Runs a script on a node and follows it until it finishes, through lost connections and reboots. If the same script
 * is already running there, it attaches to that run. Failures are part of the outcome.
 */
export async function runOnNode(context: RunContext, run: NodeRun): Promise<NodeOutcome> {
  const log = new NodeLog(context.files, context.logDirectory, run.connected.node.nodeName);
  const outcome = await runWithLog(context, run, log);
  const { node, state, message } = outcome;
  // The secret may be why the run has failed, and the user must be free to go back to the last one.
  if (["failed", "skipped", "unreachable"].includes(state)) context.secretGuard.sent.delete(run);
  context.onEvent({ kind: "script-ended", node, state, message });
  const failure = await log.close();
  return failure === undefined ? outcome : withLogFailure(outcome, failure);
}

async function runWithLog(context: RunContext, run: NodeRun, log: NodeLog): Promise<NodeOutcome> {
  const { connected, settings, code, mayJoin = true } = run;
  const node = connected.node.nodeName;
  let follower: RunFollower | undefined;
  let mask = new SecretMask([]);
  const soFar = (): RunSoFar => {
    const { changed = [], step, lastLines = [] } = follower ?? {};
    return { node, log: log.path, changed, step, lastLines };
  };
  try {
    const secrets = await context.signing(() =>
      bundleSecrets(context.spec, run.secrets, { ...context, ...context.userSecrets, mayJoin })
    );
    await context.secretGuard.admit(run, settings().phase);
    mask = createSecretMask(secrets, context.userSecrets);
    follower = new RunFollower({ node, mask, log, ...listeners(context, run) });
    const resumable = new ResumableRun(context, {
      connected,
      follower,
      settings,
      bundle: async (settings) => {
        const { script, companions } = await code();
        return await packBundle(script, settings, secrets, companions);
      },
      scriptSha256: async () => runIdentity(await code()),
      // A master runs the same script for itself and for the cluster, so this may be its other run.
      mayAttach: settings().phase !== "cluster",
    });
    const end = await Promise.race([resumable.complete(), aborted(context.leave)]);
    if (end !== undefined) return finishedOutcome(soFar(), end);
    resumable.detach();
    return detachedOutcome(soFar());
  } catch (error) {
    const outcome = errorOutcome(soFar(), error);
    // The node may repeat a secret when it says why it refused.
    return { ...outcome, message: outcome.message && mask.hide(outcome.message) };
  }
}

function listeners(
  context: RunContext,
  { connected, onMessage, onStepPassed }: NodeRun,
): Pick<FollowOptions, "onMessage" | "onEvent" | "onLoginRequest"> {
  return {
    onMessage,
    onLoginRequest: (request) =>
      context.connecting(() => confirmLogin(connected.node, request, context)),
    onEvent(event) {
      context.onEvent(event);
      if (event.kind === "step-ended" && event.result !== "failed") onStepPassed?.(event.step);
    },
  };
}

/** Resolves when the signal is aborted. */
function aborted(signal: AbortSignal): Promise<undefined> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(undefined);
    else signal.addEventListener("abort", () => resolve(undefined), { once: true });
  });
}

/** What {@link ResumableRun} needs for one run. */
export interface RunRequest {
  readonly connected: ConnectedNode;
  readonly follower: RunFollower;
  /** Called for each upload, because hakube may know more by then. */
  readonly settings: () => RunSettings;
  readonly bundle: (settings: RunSettings) => Promise<Bundle>;
  /** Identifies the script. */
  readonly scriptSha256: () => Promise<string>;
  /** Attach to another user's run of the same script (true), or wait for it to finish (false). */
  readonly mayAttach: boolean;
}

/** Starts a run or attaches to it, and does so again after a lost connection or a reboot of the node. */
export class ResumableRun {
  readonly #context: RunContext;
  readonly #request: RunRequest;
  #session: RunSession | undefined;
  /** The id of the last run that we asked the node to start. We may not have received the answer. */
  #requestedRunId: string | undefined;
  /** The other user's run that we have reported to be waiting for. */
  #waitingFor: string | undefined;
  #starts = 0;
  #restarts = 0;
  /** Completed steps at the last interruption. */
  #stepsDone = 0;

  constructor(context: RunContext, request: RunRequest) {
    this.#context = context;
    this.#request = request;
    context.stopRuns.addEventListener("abort", () => this.#requestStop());
  }

  get #node(): string {
    return this.#request.connected.node.nodeName;
  }

  /**
   * Follows the run until it finishes.
   * @throws ConnectionError when the node stays unreachable; PreconditionError when it refuses or another script is
   *   running there; InterruptedError when the user stopped before the run started
   */
  async complete(): Promise<RunEnd> {
    for (;;) {
      try {
        const end = await this.#follow();
        if (end !== undefined) return end;
        // The machine may be shutting down. The next launcher knows what became of the run.
        this.#countRestart();
        throw new ConnectionError("lost", `the launcher on "${this.#node}" exited`);
      } catch (error) {
        const isLoss = error instanceof ConnectionError && error.failure === "lost";
        if (!isLoss || this.#context.leave.aborted) throw error;
        await reconnect(this.#request.connected, error, this.#context);
      }
    }
  }

  /** Disconnects; the run continues on the node. */
  detach(): void {
    this.#session?.detach();
  }

  /** @returns undefined when the launcher exited before the run finished */
  async #follow(): Promise<RunEnd | undefined> {
    const session = await this.#startOrAttach();
    this.#session = session;
    if (this.#context.stopRuns.aborted) this.#requestStop();
    const end = await this.#request.follower.follow(session.output());
    if (end === undefined) await session.ended();
    return end;
  }

  /** @returns a session that sends the run's output from where we stopped reading */
  async #startOrAttach(): Promise<RunSession> {
    const { connected, follower } = this.#request;
    const session = await connected.runSession();
    const { run, lastRun } = session.greeting;
    if (run !== null) return await this.#attachOrWait(session, run);
    const ours = this.#requestedRunId ?? follower.runId;
    if (ours === undefined || lastRun?.runId !== ours) return await this.#start(session);
    if (lastRun.ended) return await this.#attach(session, ours, true);
    await this.#readInterruptedRun(session, ours);
    return await this.#start(await connected.runSession());
  }

  /** The machine was switched off during the run: read what it had written, so that a new run can do the rest. */
  async #readInterruptedRun(session: RunSession, runId: string): Promise<void> {
    const { follower } = this.#request;
    await this.#attach(session, runId, true);
    await follower.follow(session.output());
    await follower.takeRemainder();
    this.#countRestart();
    this.#context.onEvent({ kind: "restarted", node: this.#node });
  }

  #countRestart(): void {
    const { stepsDone } = this.#request.follower;
    if (stepsDone > this.#stepsDone) this.#restarts = 0;
    this.#stepsDone = stepsDone;
    if (++this.#restarts <= maxRestarts) return;
    throw new PreconditionError(
      `the run on "${this.#node}" was interrupted ${this.#restarts} times in the same step`,
      ["look for the cause on the node: journalctl --boot=-1"],
    );
  }

  async #start(session: RunSession): Promise<RunSession> {
    const { connected, follower, bundle } = this.#request;
    const settings = this.#request.settings();
    // Each start has its own output file.
    const runId = ++this.#starts === 1 ? settings.runId : `${settings.runId}-${this.#starts}`;
    const answer = await this.#context.upload(async () => {
      if (this.#context.stop.aborted) throw new InterruptedError("not started: you stopped it");
      const bytes = await bundle({ ...settings, runId });
      await this.#context.beforeStart(connected);
      this.#requestedRunId = runId;
      return await session.start(runId, bytes, this.#context.startedBy);
    });
    // Another user was faster.
    if (answer.hakube === "busy") {
      return await this.#attachOrWait(await connected.runSession(), answer.run);
    }
    this.#assertAccepted(answer);
    follower.switchTo(runId);
    this.#reportStart(false);
    return session;
  }

  async #attachOrWait(session: RunSession, current: CurrentRun): Promise<RunSession> {
    const { follower, scriptSha256, mayAttach } = this.#request;
    const { runId } = current;
    const isOurs = runId === follower.runId || runId === this.#requestedRunId;
    if (!isOurs && await scriptSha256() !== current.scriptSha256) {
      session.detach();
      throw otherRunError(this.#node, current);
    }
    if (isOurs || mayAttach) return await this.#attach(session, runId, isOurs);
    session.detach();
    if (this.#waitingFor !== runId) {
      this.#waitingFor = runId;
      this.#context.onEvent({ kind: "waiting", node: this.#node, startedBy: current.startedBy });
    }
    await this.#context.ports.clock.sleep(pauseSeconds, this.#context.stop);
    return await this.#startOrAttach();
  }

  async #attach(
    session: RunSession,
    runId: string,
    isOurs: boolean,
  ): Promise<RunSession> {
    const { follower } = this.#request;
    const isNew = follower.runId !== runId;
    this.#assertAccepted(await session.attach(runId, follower.switchTo(runId)));
    if (isNew) this.#reportStart(!isOurs);
    return session;
  }

  #assertAccepted(answer: LauncherAnswer): void {
    if (answer.hakube === "refused") {
      throw new PreconditionError(`"${this.#node}" refused to start the run: ${answer.reason}`);
    }
    if (answer.hakube === "busy") throw otherRunError(this.#node, answer.run);
  }

  #reportStart(attached: boolean): void {
    const { phase } = this.#request.settings();
    this.#context.onEvent({ kind: "run-started", node: this.#node, phase, attached });
  }

  #requestStop(): void {
    // If the connection breaks now, the request is repeated after reconnecting.
    this.#session?.stopRun().catch(() => {});
  }
}

/** Another script is running on the node. Nothing was changed. */
export function otherRunError(nodeName: string, run: CurrentRun): PreconditionError {
  return new PreconditionError(
    `another run is in progress on "${nodeName}", started by ${run.startedBy} at ${run.startedAt}`,
    [`wait for it to finish, or stop it: hakube cancel DEFINITION --node ${nodeName}`],
  );
}
