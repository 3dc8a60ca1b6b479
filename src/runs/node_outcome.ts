import { ConnectionError, HakubeError, InterruptedError, LockError } from "../errors.ts";
import type { RunEnd } from "./follow_run.ts";
import type { NodeOutcome } from "./run_events.ts";

/** The script was not started on this node. */
export function skippedOutcome(node: string, message: string): NodeOutcome {
  return { ...emptyOutcome(node), state: "skipped", message };
}

/** hakube could not connect to the node, or not log in. */
export function unreachableOutcome(node: string, error: ConnectionError): NodeOutcome {
  return {
    ...emptyOutcome(node),
    state: "unreachable",
    message: error.message,
    reason: error.reason,
    hints: error.hints,
  };
}

/** What is known about a run so far. */
export interface RunSoFar {
  readonly node: string;
  readonly log: string;
  readonly changed: readonly string[];
  readonly step: string | undefined;
  readonly lastLines: readonly string[];
}

/** The run finished, successfully or not. */
export function finishedOutcome(soFar: RunSoFar, end: RunEnd): NodeOutcome {
  if (end.ok) return { ...soFar, state: "ok", step: undefined, message: undefined, hints: [] };
  if (end.result === "stopped") {
    const message = `stopped before step ${end.step}; run the same command again to continue there`;
    return { ...soFar, state: "stopped", message, hints: [] };
  }
  const reason = end.result === "exit-code" ? `exit code ${end.exitCode}` : end.result;
  const place = end.step === undefined ? "before its first step" : `in step ${end.step}`;
  const hints = isSyntaxError(end) ? [syntaxErrorHint] : [];
  return { ...soFar, state: "failed", message: `failed ${place} (${reason})`, hints };
}

/** bash parses all of hakube's script before it runs the first line, and exits with 2 if it cannot. */
function isSyntaxError({ step, result, exitCode }: RunEnd): boolean {
  return step === undefined && result === "exit-code" && exitCode === "2";
}

const syntaxErrorHint =
  "bash cannot parse the script, so nothing was run; a hook may have a syntax error, check with: bash -n HOOK";

/** The user left while the script keeps running. */
export function detachedOutcome(soFar: RunSoFar): NodeOutcome {
  return { ...soFar, state: "detached", message: "still running", hints: [] };
}

/**
 * The run could not be started or followed.
 * @throws the error itself if it is a bug
 */
export function errorOutcome(soFar: RunSoFar, error: unknown): NodeOutcome {
  if (!(error instanceof HakubeError)) throw error;
  const { message, hints } = error;
  if (error instanceof InterruptedError) return skippedOutcome(soFar.node, message);
  if (error instanceof LockError) {
    return skippedOutcome(soFar.node, "not started: hakube has lost the cluster's lock");
  }
  if (!(error instanceof ConnectionError)) return { ...soFar, state: "failed", message, hints };
  const state = error.failure === "lost" ? "disconnected" : "unreachable";
  return { ...soFar, state, message, hints };
}

/** Adds a hint that the local log is incomplete. The run itself is unaffected. */
export function withLogFailure(outcome: NodeOutcome, failure: HakubeError): NodeOutcome {
  const hint = `the log is incomplete: ${failure.message}`;
  return { ...outcome, hints: [...outcome.hints, hint] };
}

/** Combines the outcome of a node's own steps with that of the cluster's steps, which ran on it afterwards. */
export function mergedOutcome(own: NodeOutcome, cluster: NodeOutcome): NodeOutcome {
  const done = cluster.done ?? own.done;
  const hints = [...new Set([...cluster.hints, ...own.hints])];
  return { ...cluster, changed: [...own.changed, ...cluster.changed], hints, ...done && { done } };
}

function emptyOutcome(node: string): NodeOutcome {
  return {
    node,
    state: "ok",
    changed: [],
    step: undefined,
    message: undefined,
    hints: [],
    lastLines: [],
    log: undefined,
  };
}
