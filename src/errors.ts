/**
 * All errors that a user can see, as classes that carry data, and their exit codes. Anything else that is thrown is a
 * bug in hakube: exit code 1, with a stack trace.
 */

/**
 * The kind of an error. Some kinds are never thrown, only their exit codes are used: `script` and `unfinished` after a
 * command has printed the outcome of each node, and `different` when a comparison found differences.
 */
export type ErrorKind =
  | "usage"
  | "definition"
  | "assets"
  | "connection"
  | "script"
  | "check-failed"
  | "unfinished"
  | "different"
  | "interrupted";

/** The exit code for each kind of error (docs/reference/exit-codes.md). */
export const exitCodes: Readonly<Record<ErrorKind, number>> = {
  usage: 2,
  definition: 3,
  assets: 4,
  connection: 5,
  script: 6,
  "check-failed": 7,
  unfinished: 8,
  different: 9,
  interrupted: 130,
};

/** The exit code for anything that is not a {@link HakubeError}. */
export const bugExitCode = 1;

/** An error for the user: one sentence that says what is wrong, and hints that say what to do. */
export abstract class HakubeError extends Error {
  abstract readonly kind: ErrorKind;
  /** One sentence or command each. A caller that knows more can add a hint. */
  hints: readonly string[];

  constructor(message: string, hints: readonly string[] = [], options?: ErrorOptions) {
    super(message, options);
    this.name = new.target.name;
    this.hints = hints;
  }
}

/** The command line is not valid, or an option is missing. */
export class UsageError extends HakubeError {
  readonly kind = "usage";
}

/** A problem in the text of a cluster definition. Line and column count from 1. */
export interface Problem {
  readonly severity: "error" | "warning";
  /** Stable name of the rule, for example `duplicate-address`. */
  readonly rule: string;
  readonly line: number;
  readonly column: number;
  /** Path in the document, for example `/masters/0/privateIP`. */
  readonly path: string;
  readonly message: string;
  readonly hint?: string;
}

/** The cluster definition has errors, which are listed in `problems`. */
export class DefinitionError extends HakubeError {
  readonly kind = "definition";

  constructor(readonly file: string, readonly problems: readonly Problem[]) {
    const errors = problems.filter((problem) => problem.severity === "error").length;
    super(`${file} has ${errors} ${errors === 1 ? "problem" : "problems"}`);
  }
}

/** The assets cannot be read or written, or do not match the definition or the cluster. */
export class AssetsError extends HakubeError {
  readonly kind = "assets";
}

/** Why connecting or logging in to a node failed. */
export type ConnectionFailure =
  | "unreachable"
  /** The server closed the connection before the login, as sshd does above its MaxStartups. */
  | "hung-up"
  /** `~/.ssh/config` cannot be read, or has a setting that hakube does not support. */
  | "ssh-config"
  | "host-key-unknown"
  | "host-key-changed"
  | "login-refused"
  | "login-key"
  | "sudo"
  /** The node was removed from the cluster, so hakube has not tried. */
  | "removed"
  | "lost";

/** The start of a hint, for what hakube only asks a person. */
export const inTerminal = "run the command in a terminal";

/** What to do with secrets on a file system where `chmod` succeeds without any effect. */
export const noModesHint =
  "a Windows drive in WSL, FAT and some shared folders keep no modes: move the files to another file system, such as your Linux home directory";

/** Such a file system shows every file as executable by others, which a key hardly ever is elsewhere. */
export function hintsForMode(mode: number): string[] {
  return (mode & 0o011) === 0 ? [] : [noModesHint];
}

/** A node cannot be reached, or refuses the login. */
export class ConnectionError extends HakubeError {
  readonly kind = "connection";
  /** The message without the node's name and address, so that equal failures of several nodes can be combined. */
  readonly reason: string | undefined;

  constructor(
    readonly failure: ConnectionFailure,
    message: string,
    hints: readonly string[] = [],
    options: ErrorOptions & { readonly reason?: string | undefined } = {},
  ) {
    super(message, hints, options);
    this.reason = options.reason;
  }
}

/** Why each node failed, by name. */
export type NodeFailures = readonly (readonly [node: string, error: ConnectionError])[];

/** Nodes that failed for the same reason. */
export interface FailureGroup {
  readonly nodes: readonly string[];
  /** For one node, its complete message. */
  readonly text: string;
  /** The error of the first node. */
  readonly error: ConnectionError;
}

/** Combines equal failures of several nodes. */
export function groupFailures(failures: NodeFailures): FailureGroup[] {
  const groups = Map.groupBy(failures, ([, { reason, message }]) => reason ?? message);
  return [...groups].flatMap(([reason, same]) => {
    const [[, error] = []] = same;
    if (error === undefined) return [];
    const text = same.length === 1 ? error.message : reason;
    return [{ nodes: same.map(([node]) => node), text, error }];
  });
}

/** A check found a problem with the cluster or a machine, so nothing was changed. */
export class PreconditionError extends HakubeError {
  readonly kind = "check-failed";
}

/** This command does not have the cluster's lock, or has lost it. */
export class LockError extends PreconditionError {}

/** The user pressed Ctrl-C, or answered a question with no. */
export class InterruptedError extends HakubeError {
  readonly kind = "interrupted";
}

/**
 * Puts each master's own reason in front of the refusal to continue without it, because that reason can be fixed.
 * @param refusal the error that was thrown because masters are missing
 * @param failures why each of them is unreachable; not empty
 */
export function unreachableMastersError(
  refusal: ConnectionError,
  failures: NodeFailures,
): ConnectionError {
  const errors = failures.map(([, error]) => error);
  const kinds = errors.map(({ failure }) => failure);
  // A changed host key may be an attack. Do not hide it behind nodes that are only switched off.
  const changed = kinds.find((kind) => kind === "host-key-changed");
  return new ConnectionError(
    changed ?? kinds[0] ?? refusal.failure,
    groupFailures(failures)
      .map(({ nodes, text }) => nodes.length === 1 ? text : `${nodes.join(", ")}: ${text}`)
      .join("; "),
    [...new Set([...errors.flatMap(({ hints }) => hints), ...refusal.hints])],
    { cause: refusal },
  );
}
