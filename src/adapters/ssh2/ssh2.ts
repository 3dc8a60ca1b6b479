/** This folder is the built-in SSH client, which uses the library ssh2. */

import type { Duplex } from "node:stream";
import { ConnectionError } from "../../errors.ts";
import type { LoginKey, Ssh, SshConnection, SshConnectOptions, SshTarget } from "../../ports.ts";
import { Ssh2Connection } from "./connection.ts";
import { logIn } from "./handshake.ts";
import { jumpSocket } from "./jump_socket.ts";
import { parseKeyText, readKeyFile } from "./key_file.ts";
import { Authentication } from "./authentication.ts";
import { agentLoginKeys } from "./login_key.ts";
import { openSocket, timeoutError } from "./tcp.ts";
import { processTerminal, type Terminal } from "./terminal.ts";

export interface Ssh2Options {
  /** Path of the agent's socket, SSH_AUTH_SOCK; undefined if there is no agent. */
  readonly agentSocket: string | undefined;
  /** For interactive sessions. The default is the terminal of this process. */
  readonly terminal?: Terminal;
}

/** How many connections a login may take, if the server's MaxAuthTries is lower than the number of keys. */
const connectionsForKeys = 6;

/** The built-in SSH client, based on ssh2. This module is large: import it only when it is needed. */
export class Ssh2 implements Ssh {
  readonly #options: Ssh2Options;

  constructor(options: Ssh2Options) {
    this.#options = options;
  }

  async connect(target: SshTarget, options: SshConnectOptions): Promise<SshConnection> {
    const authentication = new Authentication(target, options.keys, options.questions);
    for (let attempt = 1;; attempt++) {
      try {
        return await this.#connectOnce(authentication, target, options);
      } catch (error) {
        // sshd accepts only MaxAuthTries keys per connection, so an agent with many keys needs several.
        const isRefused = error instanceof ConnectionError && error.failure === "login-refused";
        if (!isRefused || !authentication.hasUntriedKeys || attempt === connectionsForKeys) {
          throw error;
        }
      }
    }
  }

  readLoginKey(
    path: string,
    passphrase?: (label: string, attempt: number) => Promise<string>,
    agentKeys: readonly LoginKey[] = [],
  ): Promise<LoginKey> {
    return readKeyFile(path, passphrase, agentKeys);
  }

  parseLoginKey(text: string, label: string): Promise<LoginKey> {
    return Promise.try(() => parseKeyText(text, label));
  }

  async agentKeys(socket: string | undefined = this.#options.agentSocket): Promise<LoginKey[]> {
    return socket === undefined || socket === "" ? [] : await agentLoginKeys(socket);
  }

  async #connectOnce(
    authentication: Authentication,
    target: SshTarget,
    options: SshConnectOptions,
  ): Promise<SshConnection> {
    const start = performance.now();
    const socket = await openTransport(target, options);
    const left = Math.max(0.001, options.timeoutSeconds - (performance.now() - start) / 1000);
    const client = await logIn(socket, authentication, target, options, left);
    return new Ssh2Connection(client, socket, target, this.#options.terminal ?? processTerminal());
  }
}

/**
 * Opens the transport for SSH: a TCP connection, or a stream through the jump host.
 * @throws ConnectionError `unreachable`; `lost` if the connection to the jump host was lost; the signal's reason
 */
function openTransport(target: SshTarget, options: SshConnectOptions): Promise<Duplex> {
  const { through, timeoutSeconds, signal } = options;
  if (through === undefined) return openSocket(target, timeoutSeconds, signal);
  if (!(through instanceof Ssh2Connection)) {
    throw new TypeError("the connection to the jump host was not made by this adapter");
  }
  return openStreamThrough(through, target, timeoutSeconds, signal);
}

function openStreamThrough(
  jumpHost: Ssh2Connection,
  target: SshTarget,
  timeoutSeconds: number,
  signal: AbortSignal | undefined,
): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    let isSettled = false;
    const finish = (settle: () => void): void => {
      isSettled = true;
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
      settle();
    };
    const abort = (): void => finish(() => reject(signal?.reason));
    const timer = setTimeout(
      () => finish(() => reject(timeoutError(target, timeoutSeconds, "the connection"))),
      timeoutSeconds * 1000,
    );
    signal?.addEventListener("abort", abort);
    jumpHost.openStream(target).then(
      (stream) => {
        // Too late: the caller has given up.
        if (isSettled) stream.on("error", () => {}).destroy();
        else finish(() => resolve(jumpSocket(stream)));
      },
      (error) => finish(() => reject(error)),
    );
  });
}
