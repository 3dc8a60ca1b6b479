import type { UnverifiedAssets } from "../assets/check_assets.ts";
import { sha256 } from "../assets/digest.ts";
import { splitCertificates } from "../assets/pki/certificate_details.ts";
import { mapLimit, type Semaphore } from "../concurrency.ts";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { assetPaths } from "../spec/spec.ts";
import { quoteAll } from "../text.ts";
import { AssetsError, ConnectionError, PreconditionError } from "../errors.ts";
import type { Ports, SshConnection } from "../ports.ts";
import { LauncherSession, type NodeGreeting, type Runner, type RunSession } from "./launcher.ts";
import type { OnProgress } from "./run_events.ts";

export interface ConnectOptions {
  readonly connect: (node: NodeDefinition) => Promise<SshConnection>;
  readonly launcher: string;
  readonly runner: Runner;
  /** How many connections are opened at a time. */
  readonly concurrency: number;
  readonly onEvent: OnProgress;
}

/** A node that answered, and the connection to it. */
export class ConnectedNode implements AsyncDisposable {
  readonly node: NodeDefinition;
  /** What the node reported at the login, or when hakube has read its greeting again. */
  greeting: NodeGreeting;
  /** Whether a dry run has gone on where the command itself would have waited for the node's run to end. */
  hasSkippedWait = false;
  readonly #options: ConnectOptions;
  #connection: SshConnection;
  /** A launcher that waits for its first request. */
  #session: LauncherSession | undefined;
  #closed = false;
  #reconnecting: Promise<void> | undefined;

  private constructor(
    node: NodeDefinition,
    connection: SshConnection,
    options: ConnectOptions,
    session: LauncherSession,
  ) {
    this.node = node;
    this.greeting = session.greeting;
    this.#options = options;
    this.#connection = connection;
    this.#session = session;
  }

  /** @throws ConnectionError when the node is unreachable or does not let us become root */
  static async connect(node: NodeDefinition, options: ConnectOptions): Promise<ConnectedNode> {
    const { connection, session } = await open(node, options);
    return new ConnectedNode(node, connection, options, session);
  }

  /** The user that we are logged in as. */
  get user(): string {
    return this.#connection.user;
  }

  /** The current connection; {@link reconnect} replaces it. */
  get connection(): SshConnection {
    return this.#connection;
  }

  /** Whether hakube has logged out for good. */
  get isClosed(): boolean {
    return this.#closed;
  }

  /** Returns an unused launcher. Each launcher serves one run. */
  async session(): Promise<LauncherSession> {
    return this.#takeSession() ??
      await LauncherSession.open(this.#connection, {
        ...this.#options,
        nodeName: this.node.nodeName,
      });
  }

  /** Like {@link session}, for a caller that only needs to know about runs. */
  async runSession(): Promise<RunSession> {
    return this.#takeSession() ??
      await LauncherSession.openForRun(this.#connection, {
        ...this.#options,
        nodeName: this.node.nodeName,
      });
  }

  /**
   * See {@link LauncherSession.describe}. A launcher that waits for its run answers it, because a new session is expensive.
   * @returns undefined if the node did not answer
   */
  async describe(patterns: readonly string[]): Promise<string | undefined> {
    const waiting = this.#takeSession();
    let session: RunSession | undefined;
    let text: string | undefined;
    try {
      session = waiting ?? await this.runSession();
      text = await session.describe(patterns);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
    }
    if (waiting !== undefined && text !== undefined) this.#session = waiting;
    else session?.detach();
    return text;
  }

  #takeSession(): LauncherSession | undefined {
    const session = this.#session;
    this.#session = undefined;
    return session;
  }

  /**
   * Replaces a lost connection. {@link session} uses the new one from then on. A run and the cluster's lock can need that
   * at the same time, and then share one login.
   * @throws ConnectionError
   */
  reconnect(): Promise<void> {
    return this.#reconnecting ??= this.#logInAgain().finally(() => this.#reconnecting = undefined);
  }

  async #logInAgain(): Promise<void> {
    // Only the launcher may have hung, so close the old connection first.
    await this.#connection[Symbol.asyncDispose]();
    const { connection, session } = await open(this.node, this.#options);
    this.#connection = connection;
    this.#session = session;
    if (this.#closed) await this[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    this.#session?.detach();
    await this.#connection[Symbol.asyncDispose]();
  }
}

/** The result of {@link connectNodes}. Disposing it closes all connections. */
export interface ConnectedNodes extends AsyncDisposable {
  /** The nodes that answered, by name. */
  readonly nodes: ReadonlyMap<string, ConnectedNode>;
  /** Why the other nodes could not be reached, by name. */
  readonly failures: ReadonlyMap<string, ConnectionError>;
}

/** Connects to each of these nodes once. */
export async function connectNodes(
  selected: readonly NodeDefinition[],
  options: ConnectOptions,
): Promise<ConnectedNodes> {
  const nodes = new Map<string, ConnectedNode>();
  const failures = new Map<string, ConnectionError>();
  await mapLimit([...new Set(selected)], options.concurrency, async (node) => {
    try {
      nodes.set(node.nodeName, await ConnectedNode.connect(node, options));
      options.onEvent({ kind: "connected", node: node.nodeName });
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      failures.set(node.nodeName, error);
    }
  });
  const close = async () => {
    await Promise.all([...nodes.values()].map((node) => node[Symbol.asyncDispose]()));
  };
  return { nodes, failures, [Symbol.asyncDispose]: close };
}

async function open(
  node: NodeDefinition,
  options: ConnectOptions,
): Promise<{ readonly connection: SshConnection; readonly session: LauncherSession }> {
  const connection = await options.connect(node);
  try {
    const session = await LauncherSession.open(connection, { ...options, nodeName: node.nodeName });
    return { connection, session };
  } catch (error) {
    await connection[Symbol.asyncDispose]();
    throw error;
  }
}

export interface ReconnectOptions {
  readonly ports: Pick<Ports, "clock" | "random">;
  /** Give up this many seconds after the connection was lost. */
  readonly reconnectSeconds: number;
  /** Limits how many connections are opened at a time. */
  readonly connecting: Semaphore;
  /** Aborted: the user leaves, so stop trying. */
  readonly leave: AbortSignal;
  readonly onEvent: OnProgress;
}

/** Seconds between attempts: the first pause, and the limit for the growing ones. */
const firstPause = 1;
const maxPause = 30;

/**
 * Reconnects to a node, with growing pauses, until it answers or the time is up. A node that is off or booting refuses
 * connections for a while, so neither is a reason to give up.
 * @param loss how the connection was lost
 * @throws ConnectionError `lost` when the time is up, `host-key-changed` at once; the reason of `leave` if aborted
 */
export async function reconnect(
  connected: ConnectedNode,
  loss: ConnectionError,
  { ports: { clock, random }, reconnectSeconds, connecting, leave, onEvent }: ReconnectOptions,
): Promise<void> {
  const node = connected.node.nodeName;
  const end = clock.monotonicSeconds() + reconnectSeconds;
  let last = loss;
  for (let pause = firstPause;; pause = Math.min(pause * 2, maxPause)) {
    const left = end - clock.monotonicSeconds();
    if (left <= 0) throw timeIsUp(node, reconnectSeconds, last);
    // Spread the attempts: one broken cable can cut off hundreds of nodes at the same moment.
    const retryIn = Math.min(left, pause * (0.5 + (random.bytes(1)[0] ?? 0) / 255));
    onEvent({ kind: "connection-lost", node, message: last.message, retryIn });
    await clock.sleep(retryIn, leave);
    try {
      await connecting(() => connected.reconnect());
      onEvent({ kind: "reconnected", node });
      return;
    } catch (error) {
      // A machine with another host key may be an attacker's.
      const isFinal = !(error instanceof ConnectionError) || error.failure === "host-key-changed";
      if (isFinal || leave.aborted) throw error;
      last = error;
    }
  }
}

function timeIsUp(node: string, seconds: number, last: ConnectionError): ConnectionError {
  const minutes = Math.round(seconds / 60);
  const time = minutes > 0 ? `${minutes} min` : `${Number(seconds.toFixed(3))} s`;
  return new ConnectionError(
    "lost",
    `could not reconnect to "${node}" for ${time}: ${last.message}`,
    ["its script keeps running; run the same command again to reattach", ...last.hints],
    { cause: last },
  );
}

/** Seconds between two checks of a run in progress. */
export const pauseSeconds = 3;

/** Identifies a cluster by its CA. */
export interface ClusterIdentity {
  readonly clusterName: string;
  /** SHA-256 of each certificate in the assets' `ca.crt`, in hex. While the CA is being replaced, there are several. */
  readonly caSha256: readonly string[];
}

/** Reads {@link ClusterIdentity.caSha256}. */
export async function readCADigests(assets: Pick<UnverifiedAssets, "read">): Promise<string[]> {
  const pem = new TextDecoder().decode(await assets.read(assetPaths.kubernetesCA));
  return splitCertificates(pem).map(sha256);
}

/**
 * Protects machines of other clusters, because a definition may contain their addresses by mistake.
 * @param greetings what the nodes report, by name
 * @throws AssetsError when a node belongs to another cluster
 */
export function assertSameCluster(
  greetings: Iterable<readonly [string, Pick<NodeGreeting, "caSha256">]>,
  { clusterName, caSha256 }: ClusterIdentity,
): void {
  const installed = [...greetings].filter(([, known]) => known.caSha256 !== "");
  const names = installed
    .filter(([, known]) => belongsToOtherCluster(known, caSha256))
    .map(([name]) => name);
  if (names.length === 0) return;
  // If no node has these assets, they are probably the wrong ones, and a reset would delete the user's cluster.
  const areFew = names.length < installed.length;
  const verb = names.length === 1 ? "belongs" : "belong";
  throw new AssetsError(
    `${quoteAll(names)} ${verb} to another cluster, not to "${clusterName}": the CA is different`,
    [
      "use the assets that the machine was installed with; after hakube rotate ca, you need a new copy",
      ...(areFew
        ? [
          `or delete the data of the other cluster there: hakube reset --other-cluster DEFINITION ${
            names.join(" ")
          }`,
        ]
        : [
          "if those assets are in another directory, add: --assets-dir DIRECTORY",
          "only if you have given up that cluster, read about --other-cluster in: hakube help reset",
        ]),
    ],
  );
}

/** Whether a node is installed with another Kubernetes CA than this one. */
export function belongsToOtherCluster(
  greeting: Pick<NodeGreeting, "caSha256">,
  caSha256: readonly string[],
): boolean {
  return greeting.caSha256 !== "" && !caSha256.includes(greeting.caSha256);
}

/**
 * etcd members with expired certificates do not answer, so they look like lost ones. Waiting for them would be useless,
 * and replacing them would cost data.
 * @param masters what they report, by name
 * @throws PreconditionError when certificates have expired on a master with etcd data
 */
export function assertCertificatesValid(
  masters: Iterable<readonly [string, Pick<NodeGreeting, "etcdData" | "endedCertificates">]>,
): void {
  const expired = [...masters].filter(([, { etcdData, endedCertificates }]) =>
    etcdData && endedCertificates.length > 0
  );
  if (expired.length === 0) return;
  const names = quoteAll(expired.map(([name]) => name));
  const paths = new Set(expired.flatMap(([, { endedCertificates }]) => endedCertificates));
  throw new PreconditionError(`certificates on ${names} have expired: ${[...paths].join(", ")}`, [
    "renew them first: hakube certs renew DEFINITION",
  ]);
}
