/**
 * This folder has the program. The files at its top are the small helpers that all other folders use, and this one has
 * the interfaces to everything outside the process. `main.ts` passes the real implementations, and tests pass fakes from
 * `tests/support/fakes/`. No other module below `cli/` has an effect on the outside.
 */

import type { SafeText } from "./safe_text.ts";

export interface FileInfo {
  readonly kind: "file" | "directory" | "symlink" | "other";
  /** Permission bits, for example 0o600. */
  readonly mode: number;
  /** In bytes. */
  readonly size: number;
  readonly modifiedAt?: Date | undefined;
  /** Whether the group is the owner's own: many systems give each user a group with the same number. */
  readonly hasPrivateGroup?: boolean;
}

/** A lock on a path. Disposing it releases the lock. */
export type Lock = AsyncDisposable;

/** A file that is open for appending. */
export interface FileAppender {
  write(bytes: Uint8Array): Promise<void>;
  close(): Promise<void>;
}

/** Prefix of temporary file names. It identifies the files that a killed process left. */
export const temporaryNamePrefix = ".hakube-tmp-";

/** The file system of the admin machine. Paths are absolute, or relative to the working directory. */
export interface Files {
  /**
   * @param maxBytes may stop reading as soon as it has more bytes than this
   * @returns the content of the file; undefined if it does not exist
   */
  read(path: string, maxBytes?: number): Promise<Uint8Array | undefined>;
  /**
   * Reads a file that is too large for memory. Fails if it does not exist.
   * @param buffer is used for every chunk, so each is only valid until the next. This leaves no garbage
   */
  readChunks(path: string, buffer?: Uint8Array): AsyncIterable<Uint8Array>;
  /** Opens a large file, to read parts of it. Fails if it does not exist. */
  open(path: string): Promise<FileReader>;
  /** Does not follow symbolic links. @returns undefined if nothing exists at the path */
  stat(path: string): Promise<FileInfo | undefined>;
  /** Resolves symbolic links. @returns undefined if nothing exists at the path */
  realPath(path: string): Promise<string | undefined>;
  /** @returns the sorted names in the directory; none if it does not exist */
  list(path: string): Promise<string[]>;
  /** Creates a directory and its parents. Directories that exist keep their mode. */
  makeDirectory(path: string, mode: number): Promise<void>;
  /** Creates or replaces a file: writes a temporary file next to it with this mode, syncs it and renames it. */
  writeAtomically(path: string, bytes: Uint8Array, mode: number): Promise<void>;
  /**
   * Like {@link writeAtomically}, for a file that the user has named. It keeps its owner and its mode, and a symbolic
   * link at the path still leads to it.
   * @param mode if the file does not exist
   */
  rewrite(path: string, bytes: Uint8Array, mode: number): Promise<void>;
  /** Makes changes in a directory durable, so that they survive a power failure. */
  syncDirectory(path: string): Promise<void>;
  /** Like {@link writeAtomically}, but never replaces a file. @returns false if the path exists */
  createNew(path: string, bytes: Uint8Array, mode: number): Promise<boolean>;
  /**
   * Like {@link writeAtomically}, or {@link createNew} without `replace`, for a file that is too large for memory. If
   * `chunks` fails, the path stays as it was.
   * @returns false if the path exists and must not be replaced
   */
  writeChunks(
    path: string,
    chunks: AsyncIterable<Uint8Array>,
    options: { readonly mode: number; readonly replace: boolean },
  ): Promise<boolean>;
  /** Opens a file for appending, and creates it with this mode if necessary. Fails for a symbolic link. */
  append(path: string, mode: number): Promise<FileAppender>;
  setMode(path: string, mode: number): Promise<void>;
  /** Removes a file or an empty directory, if it exists. */
  remove(path: string): Promise<void>;
  /**
   * Takes an exclusive lock on a path. Fails for a symbolic link.
   * @param options with `onlyReads`, it creates no file, and returns a lock without effect if it cannot use the one there
   * @returns undefined if another process holds it
   */
  tryLock(path: string, options?: { readonly onlyReads: boolean }): Promise<Lock | undefined>;
  /** Whether the user who runs hakube owns what a path leads to. Fails if it does not exist. */
  belongsToUser(path: string): Promise<boolean>;
  /** Says that a file has a plain secret, so that the command can warn if Git would take it. */
  noteSecret?(path: string): void;
}

export interface FileReader extends Disposable {
  /** One read at a time. @returns fewer bytes only at the end of the file */
  read(offset: number, length: number): Promise<Uint8Array>;
}

export interface Clock {
  now(): Date;
  /** Seconds since an arbitrary start; never goes back. */
  monotonicSeconds(): number;
  /** Rejects with the signal's reason when aborted. */
  sleep(seconds: number, signal?: AbortSignal): Promise<void>;
}

/** Cryptographically secure random numbers. */
export interface Random {
  bytes(length: number): Uint8Array;
}

/** The host to log in to, and the user. */
export interface SshTarget {
  /** For messages. */
  readonly nodeName: string;
  readonly host: string;
  readonly port: number;
  readonly user: string;
  /** The jump host in front of it, for messages. */
  readonly via?: string | undefined;
}

/** Formats the address of a host for messages: `host:port`, and its jump host. */
export function formatAddress({ host, port, via }: Omit<SshTarget, "user">): string {
  const address = `${host.includes(":") ? `[${host}]` : host}:${port}`;
  return via === undefined ? address : `${address} through ${via}`;
}

/** An SSH key that can sign for a login. {@link Ssh.readLoginKey} and {@link Ssh.agentKeys} return them. */
export interface LoginKey {
  /** The source, for messages: a path, or `agent: COMMENT`. */
  readonly label: string;
  /** `SHA256:…` of the public key. */
  readonly fingerprint: string;
  /** Whether the user has to enter a passphrase when a server accepts the key. */
  readonly isLocked?: boolean;
  /** Only the adapter that made the key understands this. */
  readonly handle: unknown;
}

/** The public key of a host. */
export interface HostKey {
  /** For example `ssh-ed25519`. */
  readonly type: string;
  /** The key blob of RFC 4253 in base64: the third field of a known_hosts line. */
  readonly base64: string;
  /** `SHA256:…`, as ssh-keygen prints it. */
  readonly fingerprint: string;
}

export interface SshConnectOptions {
  /** Tried in this order. */
  readonly keys: readonly LoginKey[];
  /** Types of the known keys of this host. The server is asked for these first. */
  readonly preferredHostKeyTypes: readonly string[];
  /** Checks the host key. If it throws, `connect` aborts the handshake and rejects with the same error. */
  verifyHostKey(key: HostKey): void | Promise<void>;
  /** Time limit for the TCP connection, the handshake and the login. Questions to the user do not count. */
  readonly timeoutSeconds: number;
  /** Used when the server refused all keys, or wants more than a key. */
  readonly questions?: LoginQuestions;
  /** The connection to the jump host, made by the same adapter. */
  readonly through?: SshConnection | undefined;
  readonly keepalive?: SshKeepalive | undefined;
  readonly signal?: AbortSignal;
}

/** The connection is lost after `countMax` unanswered keepalive messages, one every `intervalSeconds`. */
export interface SshKeepalive {
  readonly intervalSeconds: number;
  readonly countMax: number;
}

/** How a remote command exited. */
export interface SshExit {
  /** undefined if a signal killed it */
  readonly code: number | undefined;
  /** For example `SIGTERM`. */
  readonly signal: string | undefined;
}

/** A running remote command. */
export interface SshChannel {
  readonly stdout: AsyncIterable<Uint8Array>;
  readonly stderr: AsyncIterable<Uint8Array>;
  /**
   * Writes to standard input. Resolves when the transport has taken the bytes, so flow control works. Bytes for a
   * command that has exited are dropped, because its exit code says more than a broken pipe.
   * @throws ConnectionError `lost`
   */
  write(bytes: Uint8Array): Promise<void>;
  /** Closes the command's standard input. */
  end(): void;
  /** Resolves when the command exits. Rejects with a ConnectionError (`lost`) if the connection breaks. */
  readonly exit: Promise<SshExit>;
}

/** One end of a TCP connection. Disposing it closes both directions, also for the second time. */
export interface ByteStream extends Disposable {
  /** Ends when the connection is closed or broken. @throws ConnectionError if it could not be made */
  readonly chunks: AsyncIterable<Uint8Array>;
  /** Resolves when the bytes are taken. A broken connection drops them. */
  write(bytes: Uint8Array): Promise<void>;
}

/**
 * Accepts connections on 127.0.0.1, until its result is disposed.
 * @throws UsageError if the port cannot be had
 */
export type Listen = (port: number, accept: (client: ByteStream) => void) => Promise<Disposable>;

export interface SshConnection extends AsyncDisposable {
  /** The user that we are logged in as. */
  readonly user: string;
  /** Passwords for sudo on this host; undefined if there are none and the user cannot be asked. */
  readonly sudoPasswords?: () => PasswordAttempts;
  /**
   * Runs a command without a pty.
   * @throws ConnectionError `lost`; `login-refused` if the server opens no session
   */
  run(command: string): Promise<SshChannel>;
  /** Connects the user's terminal with a command, or with a shell. Uses a pty if standard input is a terminal. */
  interactive(command: string | undefined): Promise<SshExit>;
  /** Lets the server connect to a port, as `ssh -W` does. @throws ConnectionError */
  forward(host: string, port: number): Promise<ByteStream>;
}

/** The built-in SSH client. */
export interface Ssh {
  /**
   * @throws ConnectionError `unreachable`, `hung-up`, `login-refused`; `lost` if the connection to the jump host was
   *   lost; whatever `verifyHostKey` threw
   */
  connect(target: SshTarget, options: SshConnectOptions): Promise<SshConnection>;
  /**
   * Reads a private key file (OpenSSH or PEM; ed25519, RSA, ECDSA).
   * @param path without `~`
   * @param passphrase asks for the passphrase of an encrypted key when a server accepts it, up to three times
   *   (`attempt` counts from 1); undefined if the user cannot be asked
   * @param agentKeys if the agent has the same key as an encrypted file, that one is returned: no passphrase needed
   * @throws ConnectionError `login-key` if the key cannot be used
   */
  readLoginKey(
    path: string,
    passphrase?: (label: string, attempt: number) => Promise<string>,
    agentKeys?: readonly LoginKey[],
  ): Promise<LoginKey>;
  /**
   * Parses a private key without passphrase, such as the keys that hakube generates.
   * @throws ConnectionError `login-key` if the key cannot be used
   */
  parseLoginKey(text: string, label: string): Promise<LoginKey>;
  /**
   * Lists the keys of an SSH agent; none if there is no agent.
   * @param socket path of the agent's socket; the default is SSH_AUTH_SOCK
   */
  agentKeys(socket?: string): Promise<LoginKey[]>;
}

export interface HttpOptions {
  /** Default: GET. */
  readonly method?: "GET" | "HEAD";
  readonly headers: Readonly<Record<string, string>>;
  /** PEM of CAs to trust in addition to the public ones. */
  readonly authorities: readonly string[];
  /** URL; undefined: the proxy in the environment, if there is one. */
  readonly proxy: string | undefined;
  /** How long the server may be silent, before its answer and in the middle of it. */
  readonly timeoutSeconds: number;
  readonly signal: AbortSignal;
}

/** Disposing it ends the transfer. */
export interface HttpResponse extends Disposable {
  readonly status: number;
  readonly headers: Headers;
  /** Each chunk is only valid until the next. @throws HttpFailure */
  readonly body: AsyncIterable<Uint8Array>;
}

/** A server gave no answer, or only a part of it. The message has the reason, without the URL. */
export class HttpFailure extends Error {
  constructor(reason: string, readonly isTimeout = false) {
    super(reason);
  }
}

export interface Http {
  /** Sends one request, and follows no redirect. @throws HttpFailure */
  get(url: string, options: HttpOptions): Promise<HttpResponse>;
}

/** What Git has printed, or why it has failed. */
export type GitResult = { readonly output: Uint8Array } | { readonly failure: string };

/** The `git` program of the admin machine. It may be missing. */
export interface Git {
  run(directory: string, args: readonly string[], input?: string): Promise<GitResult>;
}

export interface Ports {
  readonly files: Files;
  readonly git: Git;
  readonly http: Http;
  readonly ssh: Ssh;
  readonly installedSsh: InstalledSsh;
  readonly listen: Listen;
  readonly prompter: Prompter;
  readonly clock: Clock;
  readonly random: Random;
}

/** The host to log in to with the installed `ssh`. Its own configuration decides where a value is undefined. */
export interface InstalledSshTarget {
  /** For messages. */
  readonly nodeName: string;
  /** As in `ssh HOST`. */
  readonly host: string;
  readonly port: number | undefined;
  readonly user: string | undefined;
  /** As in `ssh -J`. */
  readonly jumpHost: string | undefined;
}

export interface InstalledSshOptions {
  /** Path of a private key to try, without `~`. */
  readonly keyFile: string | undefined;
  /** Text of another private key to try, without passphrase. */
  readonly keyText: string | undefined;
  /** The only host key to trust, `ssh-ed25519 AAAA...`; undefined to use the known_hosts files. */
  readonly hostKey: string | undefined;
  /** Known host keys in addition to the user's own files, in known_hosts format. */
  readonly knownHosts: string;
  /** What to do with unknown hosts. With `ask`, the client asks at the terminal. */
  readonly unknownHosts: "refuse" | "accept" | "ask";
  /** Called with the known_hosts lines of a newly accepted host, before `connect` resolves. */
  readonly onAccepted: (lines: readonly string[]) => Promise<void>;
  /** Whether the client may ask at the terminal. If so, make one connection at a time. */
  readonly interactive: boolean;
  /** Time limit for the login. Does not apply to interactive logins. */
  readonly timeoutSeconds: number;
}

/** The `ssh` program of the admin machine, with all its features and the user's configuration. */
export interface InstalledSsh {
  /**
   * @throws ConnectionError `unreachable`, `hung-up`, `login-refused`, `host-key-unknown`, `host-key-changed`,
   *   `ssh-config`; UsageError if `ssh` is not installed
   */
  connect(target: InstalledSshTarget, options: InstalledSshOptions): Promise<SshConnection>;
}

/** Passwords to try one after the other until one is correct. Dispose of it after the last attempt. */
export interface PasswordAttempts extends Disposable {
  /** How many passwords were returned so far. */
  readonly tried: number;
  /** Whether a password is known to be correct on this host, so the user will not be asked. */
  readonly isKnown: boolean;
  /** Returns the next password, because the previous one was wrong; undefined when there are no more to try. */
  next(): Promise<string | undefined>;
  /** The last password was correct. */
  accepted(): void;
  /** The last password was wrong. If neither this nor {@link accepted} is called, nothing is concluded from it. */
  rejected(): void;
}

/** Answers questions of the server that a key cannot answer. */
export interface LoginQuestions {
  /** Returns the user's password; undefined to give up. Called at most once per connection. */
  password(): Promise<string | undefined>;
  /** Answers any other question, for example for a one-time code; undefined to give up. */
  answer(prompt: string, echo: boolean): Promise<string | undefined>;
}

/** One of the answers to choose from. */
export interface Choice<Value extends string> {
  readonly value: Value;
  /** The text that the user sees. */
  readonly name: string;
}

export interface TextOptions {
  /** The answer if the user only presses Enter. */
  readonly initial?: string | undefined;
  /** Returns what is wrong with an answer, and the question is asked again; undefined if the answer is valid. */
  readonly check?: ((answer: string) => Promise<string | undefined>) | undefined;
}

/** A question to the user. A string is one line: {@link SafeText} says how it becomes safe to print. */
export type QuestionText = SafeText | string;

/** The terminal on which questions appear. */
export interface Screen {
  /** Whether standard input comes from it. */
  readonly hasInput: boolean;
  /** Whether standard error goes to it, directly or through a program such as `tee`. */
  readonly hasMessages: boolean;
  /** Its width, if that is known. */
  readonly columns?: () => number | undefined;
  /** Writes to it, wherever these streams lead. */
  show(text: SafeText): Promise<void>;
}

/** Asks the user questions. Only call its methods if `interactive` is true. */
export interface Prompter {
  /** Whether there is a terminal. */
  readonly interactive: boolean;
  /**
   * @param initial the answer if the user only presses Enter; no by default
   * @throws InterruptedError on Ctrl-C
   */
  confirm(question: QuestionText, initial?: boolean): Promise<boolean>;
  /** Asks for a line of text. @throws InterruptedError on Ctrl-C */
  text(question: QuestionText, options?: TextOptions): Promise<string>;
  /** Asks for a secret, and does not show what is typed. @throws InterruptedError on Ctrl-C */
  secret(question: QuestionText): Promise<string>;
  /**
   * Asks the user to choose an answer. The first one is preselected.
   * @param signal aborted: withdraws the question
   * @throws InterruptedError on Ctrl-C; the signal's reason if the question is withdrawn
   */
  choose<Value extends string>(
    question: QuestionText,
    choices: readonly Choice<Value>[],
    signal?: AbortSignal,
  ): Promise<Value>;
}
