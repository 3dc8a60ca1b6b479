import type { Duplex } from "node:stream";
// @ts-types="@types/ssh2"
import type { Client, ClientChannel } from "ssh2";
import { ConnectionError } from "../../errors.ts";
import {
  type ByteStream,
  formatAddress,
  type SshChannel,
  type SshConnection,
  type SshExit,
  type SshTarget,
} from "../../ports.ts";
import { byteStream, notForwarding } from "../byte_streams.ts";
import { Ssh2Channel } from "./channel.ts";
import { runInteractively } from "./interactive.ts";
import type { Terminal } from "./terminal.ts";
import { notForwardedError } from "./tcp.ts";

/** How long to wait for the server when closing a connection. */
const closeTimeoutMilliseconds = 2_000;

/** An authenticated connection of the built-in client. */
export class Ssh2Connection implements SshConnection {
  readonly #client: Client;
  readonly #socket: Duplex;
  readonly #target: SshTarget;
  readonly #terminal: Terminal;
  /** Resolves when the connection has ended, with the error for everything that still needs it. */
  readonly #lost: Promise<ConnectionError>;
  #closed = false;
  #cause: Error | undefined;

  constructor(client: Client, socket: Duplex, target: SshTarget, terminal: Terminal) {
    this.#client = client;
    this.#socket = socket;
    this.#target = target;
    this.#terminal = terminal;
    this.#lost = new Promise((resolve) => {
      // The first error is the cause; the others follow from it.
      client.on("error", (error) => this.#cause ??= error);
      client.on("close", () => {
        this.#closed = true;
        resolve(this.#lostError());
      });
    });
  }

  get user(): string {
    return this.#target.user;
  }

  async run(command: string): Promise<SshChannel> {
    return await this.#open((done) => this.#client.exec(command, done));
  }

  async interactive(command: string | undefined): Promise<SshExit> {
    const terminal = this.#terminal;
    const pty = terminal.isTerminal
      ? { term: terminal.name, cols: terminal.size().columns, rows: terminal.size().rows }
      : false;
    const channel = await this.#open((done) => {
      if (command === undefined) this.#client.shell(pty, done);
      else this.#client.exec(command, pty === false ? {} : { pty }, done);
    });
    return await runInteractively(channel, terminal);
  }

  async forward(host: string, port: number): Promise<ByteStream> {
    const refused = (_: SshTarget, { message }: Error): ConnectionError =>
      notForwarding(this.#target.nodeName, message);
    return byteStream(await this.openStream({ ...this.#target, host, port }, refused));
  }

  /**
   * Opens a TCP connection from the server to a target, as through a jump host.
   * @throws ConnectionError `lost` if our connection was lost; `unreachable` if the server cannot reach the target, or
   *   does not forward connections
   */
  openStream(
    target: SshTarget,
    refused: typeof notForwardedError = notForwardedError,
  ): Promise<Duplex> {
    return new Promise((resolve, reject) => {
      if (this.#closed) return reject(this.#lostError());
      try {
        this.#client.forwardOut("127.0.0.1", 0, target.host, target.port, (error, stream) => {
          if (error === undefined) resolve(stream);
          else reject(this.#closed ? this.#lostError() : refused(target, error));
        });
      } catch (error) {
        reject(this.#lostError(error));
      }
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return;
    const timer = setTimeout(() => this.#socket.destroy(), closeTimeoutMilliseconds);
    this.#client.end();
    await this.#lost;
    clearTimeout(timer);
  }

  #open(
    request: (done: (error: Error | undefined, channel: ClientChannel) => void) => void,
  ): Promise<Ssh2Channel> {
    return new Promise((resolve, reject) => {
      if (this.#closed) return reject(this.#lostError());
      try {
        request((error, channel) => {
          // Create the channel at once: the exit code of a short command may be in the same packet as this answer.
          if (error === undefined) resolve(new Ssh2Channel(channel, this.#socket, this.#lost));
          else reject(this.#closed ? this.#lostError() : this.#sessionRefused(error));
        });
      } catch (error) {
        // ssh2 throws synchronously if the connection is about to close.
        reject(this.#lostError(error));
      }
    });
  }

  #lostError(cause: unknown = this.#cause): ConnectionError {
    const { nodeName } = this.#target;
    const message = `the connection to ${nodeName} at ${formatAddress(this.#target)} was lost`;
    return new ConnectionError("lost", message, [], { cause });
  }

  #sessionRefused(cause: Error): ConnectionError {
    const message = `${this.#target.nodeName} refused to open a session: ${cause.message}`;
    return new ConnectionError("login-refused", message, [
      "check MaxSessions and ForceCommand in sshd_config on the node",
    ], { cause });
  }
}
