/**
 * This folder logs in to nodes. It decides which user, key, jump host and host key to use, and the adapters speak the
 * protocol.
 */

import { type Semaphore, semaphore } from "../concurrency.ts";
import { ConnectionError } from "../errors.ts";
import type {
  ByteStream,
  Clock,
  HostKey,
  LoginKey,
  PasswordAttempts,
  Random,
  Ssh,
  SshChannel,
  SshConnection,
  SshConnectOptions,
  SshExit,
} from "../ports.ts";
import type { LoginRoute } from "./login_route.ts";

export interface ConnectorOptions {
  readonly ssh: Ssh;
  readonly throttle: ConnectionThrottle;
  /** Returns the SSH keys to try on a host. */
  readonly keysFor: (route: LoginRoute) => Promise<readonly LoginKey[]>;
  readonly knownKeyTypes: (route: LoginRoute) => readonly string[];
  /** Throws if the host key is not trusted. */
  readonly verify: (route: LoginRoute, key: HostKey) => void;
  /**
   * Whether to keep connections to jump hosts until the connector is closed. By default each is closed with its last
   * user.
   */
  readonly keepJumpHostsOpen?: boolean;
}

/** Options that differ for one attempt. */
export type ConnectOverrides = Partial<
  Pick<SshConnectOptions, "keys" | "verifyHostKey" | "questions">
>;

/** Decides how often to connect and with what, until the login succeeds. */
export type LoginStrategy = (
  route: LoginRoute,
  connect: (attempt: ConnectOverrides) => Promise<SshConnection>,
) => Promise<SshConnection>;

/** A connection to a jump host. It is closed with its last user. */
interface SharedConnection {
  readonly connection: Promise<SshConnection>;
  users: number;
}

/** Connects to hosts, if necessary through jump hosts. All hosts behind a jump host share one login there. */
export class Connector implements AsyncDisposable {
  readonly #options: ConnectorOptions;
  readonly #logIn: LoginStrategy;
  readonly #shared = new Map<LoginRoute, SharedConnection>();

  /** @param logIn how to log in to jump hosts; by default once, with keys */
  constructor(options: ConnectorOptions, logIn: LoginStrategy = (_route, connect) => connect({})) {
    this.#options = options;
    this.#logIn = logIn;
  }

  /** @throws ConnectionError; what `verify` throws */
  async connect(route: LoginRoute, attempt: ConnectOverrides = {}): Promise<SshConnection> {
    try {
      return await this.#connectOnce(route, attempt);
    } catch (error) {
      // The connection to the jump host was already dead. The next attempt opens a new one.
      const isLoss = error instanceof ConnectionError && error.failure === "lost";
      if (!isLoss || route.jumpHost === undefined) throw error;
      return await this.#connectOnce(route, attempt);
    }
  }

  /** Closes the connections to jump hosts, even if they are in use. */
  async [Symbol.asyncDispose](): Promise<void> {
    const shared = [...this.#shared.values()];
    this.#shared.clear();
    await Promise.all(shared.map(close));
  }

  async #connectOnce(route: LoginRoute, attempt: ConnectOverrides): Promise<SshConnection> {
    const { jumpHost } = route;
    if (jumpHost === undefined) return await this.#open(route, undefined, attempt);
    const shared = this.#share(jumpHost);
    try {
      const through = await innerConnection(shared, route);
      const connection = await this.#open(route, through, attempt);
      return new JumpHostConnection(connection, () => this.#release(jumpHost, shared));
    } catch (error) {
      const isLoss = error instanceof ConnectionError && error.failure === "lost";
      if (isLoss) this.#forget(jumpHost, shared);
      await this.#release(jumpHost, shared);
      throw error;
    }
  }

  async #open(
    route: LoginRoute,
    through: SshConnection | undefined,
    attempt: ConnectOverrides,
  ): Promise<SshConnection> {
    const { ssh, throttle, keysFor, knownKeyTypes, verify } = this.#options;
    const options: SshConnectOptions = {
      keys: attempt.keys ?? await keysFor(route),
      preferredHostKeyTypes: knownKeyTypes(route),
      verifyHostKey: (key) => verify(route, key),
      timeoutSeconds: route.timeoutSeconds,
      through,
      keepalive: route.keepalive,
      ...attempt,
    };
    try {
      return await throttle.run(route, () => ssh.connect(route, options));
    } catch (error) {
      throw route.hasDefaultUser ? withDefaultUser(error, route) : error;
    }
  }

  #share(jumpHost: LoginRoute): SharedConnection {
    let shared = this.#shared.get(jumpHost);
    if (shared === undefined) {
      const connection = this.#logIn(jumpHost, (attempt) => this.connect(jumpHost, attempt));
      const created: SharedConnection = { connection, users: 0 };
      this.#shared.set(jumpHost, created);
      // Later calls try again.
      connection.catch(() => this.#forget(jumpHost, created));
      shared = created;
    }
    shared.users++;
    return shared;
  }

  /** Later calls open a new connection. This one is closed with its last user. */
  #forget(jumpHost: LoginRoute, shared: SharedConnection): void {
    if (this.#shared.get(jumpHost) === shared) this.#shared.delete(jumpHost);
  }

  async #release(jumpHost: LoginRoute, shared: SharedConnection): Promise<void> {
    shared.users--;
    if (shared.users > 0 || this.#options.keepJumpHostsOpen) return;
    this.#forget(jumpHost, shared);
    await close(shared);
  }
}

/** Tells a user who has never chosen "ubuntu" where the name comes from. */
function withDefaultUser(error: unknown, { user }: LoginRoute): unknown {
  if (!(error instanceof ConnectionError) || error.failure !== "login-refused") return error;
  return new ConnectionError(error.failure, error.message, [
    `"${user}" is only hakube's default: set sshLoginUser in the cluster definition`,
    ...error.hints,
  ], { cause: error, reason: error.reason });
}

/** The adapter's connection to the jump host, also if that host is itself behind another. */
async function innerConnection(
  { connection }: SharedConnection,
  route: LoginRoute,
): Promise<SshConnection> {
  try {
    const connected = await connection;
    return connected instanceof JumpHostConnection ? connected.inner : connected;
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    const message = `${error.message} (on the way to ${route.nodeName})`;
    throw new ConnectionError(error.failure, message, error.hints, {
      cause: error,
      reason: error.message,
    });
  }
}

async function close({ connection }: SharedConnection): Promise<void> {
  const connected = await connection.catch(() => undefined);
  await connected?.[Symbol.asyncDispose]();
}

/** A connection through a jump host. Closing it releases its share of the jump host's connection. */
class JumpHostConnection implements SshConnection {
  /** The adapter's own connection. */
  readonly inner: SshConnection;
  sudoPasswords?: () => PasswordAttempts;
  readonly #release: () => Promise<void>;
  #closed = false;

  constructor(inner: SshConnection, release: () => Promise<void>) {
    this.inner = inner;
    this.#release = release;
  }

  get user(): string {
    return this.inner.user;
  }

  run(command: string): Promise<SshChannel> {
    return this.inner.run(command);
  }

  forward(host: string, port: number): Promise<ByteStream> {
    return this.inner.forward(host, port);
  }

  interactive(command: string | undefined): Promise<SshExit> {
    return this.inner.interactive(command);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.inner[Symbol.asyncDispose]();
    await this.#release();
  }
}

/**
 * How many handshakes run at a time with one address. sshd's default MaxStartups is 10:30:100: from ten unfinished
 * logins on it drops 30% of new ones, and other clients may connect too.
 */
const maxHandshakes = 8;

/** Seconds to wait before connecting again to a server that hung up. Each pause varies by half. */
const pauses = [0.5, 1, 2, 4, 8, 8, 8];

/** Limits new connections to a rate that sshd accepts. */
export class ConnectionThrottle {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #semaphores = new Map<string, Semaphore>();

  constructor({ clock, random }: { readonly clock: Clock; readonly random: Random }) {
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * Connects when it is its turn, and tries again if the server hangs up before the login.
   * @throws what `connect` throws
   */
  async run<Result>(route: LoginRoute, connect: () => Promise<Result>): Promise<Result> {
    const limit = this.#semaphoreFor(route);
    for (const pause of pauses) {
      try {
        return await limit(connect);
      } catch (error) {
        if (!(error instanceof ConnectionError) || error.failure !== "hung-up") throw error;
      }
      // Others can connect during the pause.
      await this.#clock.sleep(pause * (0.5 + (this.#random.bytes(1)[0] ?? 0) / 255));
    }
    return await limit(connect);
  }

  /** One limit per address, whatever the port: forwarded ports of one address often lead to the same machine. */
  #semaphoreFor({ host, via }: LoginRoute): Semaphore {
    const address = JSON.stringify([host, via]);
    let limit = this.#semaphores.get(address);
    if (limit === undefined) {
      limit = semaphore(maxHandshakes);
      this.#semaphores.set(address, limit);
    }
    return limit;
  }
}
