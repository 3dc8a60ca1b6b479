import { ConnectionError } from "../../errors.ts";
import type {
  ByteStream,
  PasswordAttempts,
  SshChannel,
  SshConnection,
  SshExit,
} from "../../ports.ts";
import { notForwarding } from "../byte_streams.ts";
import { asOptions, privateFiles } from "./client_arguments.ts";
import { runSsh, runSshAtTerminal, startSsh } from "./ssh_program.ts";

/** A placeholder for the host: the connection already exists. */
const host = "node";

/** Time limit for a control command to the `ssh` in the background. */
const controlTimeoutSeconds = 10;

/** A connection that an `ssh` in the background keeps open for others. */
export interface ControlledConnection {
  readonly nodeName: string;
  /** `host:port`, for messages. */
  readonly address: string;
  readonly user: string;
  /** A private directory with the {@link privateFiles}. */
  readonly directory: string;
}

/** An authenticated connection of the installed client. */
export class OpenSshConnection implements SshConnection {
  sudoPasswords?: () => PasswordAttempts;
  readonly #connection: ControlledConnection;
  readonly #resources: AsyncDisposable;
  readonly #channels: SessionChannel[] = [];
  #closed = false;
  #lost = false;

  /** @param resources disposed of when the connection is closed */
  constructor(connection: ControlledConnection, resources: AsyncDisposable) {
    this.#connection = connection;
    this.#resources = resources;
  }

  get user(): string {
    return this.#connection.user;
  }

  run(command: string): Promise<SshChannel> {
    if (this.#closed || this.#lost) return Promise.reject(this.#lostError());
    const process = startSsh([...this.#sessionOptions("-T"), "--", host, command]);
    const channel = new SessionChannel(process, async () => {
      this.#lost ||= this.#closed || !await this.#isAlive();
      return this.#lost ? this.#lostError() : undefined;
    });
    this.#channels.push(channel);
    return Promise.resolve(channel);
  }

  async interactive(command: string | undefined): Promise<SshExit> {
    const pty = Deno.stdin.isTerminal() ? "-t" : "-T";
    const remoteCommand = command === undefined ? [] : [command];
    const args = [...this.#sessionOptions(pty), "--", host, ...remoteCommand];
    const { code, signal } = await runSshAtTerminal(args);
    if (code === 255 && !await this.#isAlive()) throw this.#lostError();
    return signal === null ? { code, signal: undefined } : { code: undefined, signal };
  }

  forward(target: string, port: number): Promise<ByteStream> {
    if (this.#closed || this.#lost) return Promise.reject(this.#lostError());
    const process = startSsh([
      ...this.#sessionOptions("-T"),
      "-W",
      `[${target}]:${port}`,
      "--",
      host,
    ]);
    return Promise.resolve(forwardedStream(process, this.#connection.nodeName));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#control("exit");
    await Promise.all(this.#channels.map((channel) => channel.release()));
    await this.#resources[Symbol.asyncDispose]();
  }

  /** Options for a session. It does not read the configuration again, and never opens its own connection. */
  #sessionOptions(pty: string): string[] {
    const settings = ["ControlMaster=no", "ProxyCommand=false", "LogLevel=ERROR", "BatchMode=yes"];
    return [...this.#socketOptions, "-e", "none", pty, ...asOptions(settings)];
  }

  get #socketOptions(): string[] {
    return ["-F", "none", "-S", `${this.#connection.directory}/${privateFiles.control}`];
  }

  async #isAlive(): Promise<boolean> {
    return await this.#control("check");
  }

  /** Sends a control command to the `ssh` in the background. @returns whether it succeeded */
  async #control(command: "check" | "exit"): Promise<boolean> {
    const result = await runSsh([...this.#socketOptions, "-O", command, "--", host], {
      interactive: false,
      timeoutSeconds: controlTimeoutSeconds,
    });
    return result?.code === 0;
  }

  #lostError(): ConnectionError {
    const { nodeName, address } = this.#connection;
    return new ConnectionError("lost", `the connection to ${nodeName} at ${address} was lost`);
  }
}

/** The exit code of `ssh` for its own failures. A remote command may return it too. */
const sshFailureCode = 255;

/** A remote command. It is run by an `ssh` that uses the connection of another. */
export class SessionChannel implements SshChannel {
  readonly stdout: AsyncIterable<Uint8Array>;
  readonly stderr: AsyncIterable<Uint8Array>;
  readonly exit: Promise<SshExit>;
  readonly #process: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  /** Set if the connection was lost, so that the exit code will never be known. */
  #loss: { readonly reason: unknown } | undefined;

  /** @param checkLoss returns an error if the connection was lost */
  constructor(
    process: Deno.ChildProcess,
    checkLoss: () => Promise<ConnectionError | undefined>,
  ) {
    this.#process = process;
    this.#input = process.stdin.getWriter();
    this.stdout = { [Symbol.asyncIterator]: () => readChunks(process.stdout) };
    this.stderr = { [Symbol.asyncIterator]: () => readChunks(process.stderr) };
    this.exit = waitForExit(process, checkLoss);
    // Readers of the streams notice the error there. Without this, an unawaited `exit` would look like a bug.
    this.exit.catch((reason) => this.#loss = { reason });
    this.#input.closed.catch(() => {});
  }

  async write(bytes: Uint8Array): Promise<void> {
    // A pipe without a reader still accepts some data before it breaks.
    if (this.#loss !== undefined) throw this.#loss.reason;
    try {
      await this.#input.write(bytes);
    } catch {
      // Either the command has exited, or the connection was lost and `exit` rejects.
      await this.exit;
    }
  }

  end(): void {
    this.#input.close().catch(() => {});
  }

  /** Releases unread output after the connection has ended. */
  async release(): Promise<void> {
    await this.#process.status;
    await this.#input.abort().catch(() => {});
    for (const stream of [this.#process.stdout, this.#process.stderr]) {
      if (!stream.locked) await stream.cancel();
    }
  }
}

/** The input and output of `ssh -W`. */
function forwardedStream(process: Deno.ChildProcess, nodeName: string): ByteStream {
  const [input, output] = [process.stdin.getWriter(), process.stdout.getReader()];
  const errors = new Response(process.stderr).text();
  async function* chunks(): AsyncGenerator<Uint8Array> {
    let hasData = false;
    for (let next; !(next = await output.read()).done; hasData = true) yield next.value;
    if (!hasData && (await errors).includes("forwarding")) {
      throw notForwarding(nodeName, (await errors).trim());
    }
  }
  return {
    chunks: chunks(),
    write: (bytes) => input.write(bytes).catch(() => {}),
    // Without its pipes, `ssh` exits.
    [Symbol.dispose]: () => void Promise.allSettled([input.abort(), output.cancel()]),
  };
}

async function waitForExit(
  process: Deno.ChildProcess,
  checkLoss: () => Promise<ConnectionError | undefined>,
): Promise<SshExit> {
  const { code, signal } = await process.status;
  if (code !== sshFailureCode && signal === null) return { code, signal: undefined };
  const loss = await checkLoss();
  if (loss !== undefined) throw loss;
  // If a signal killed the command, ssh does not say which.
  return { code, signal: undefined };
}

/** The chunks of a stream. Another loop continues where the previous one stopped. */
async function* readChunks(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader();
  try {
    for (let next; !(next = await reader.read()).done;) yield next.value;
  } finally {
    reader.releaseLock();
  }
}
