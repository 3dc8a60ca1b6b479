import type { NodeDefinition } from "../definition/cluster_definition.ts";
import type { LoginKey, LoginQuestions, Ports, Ssh, SshConnection } from "../ports.ts";
import {
  ConnectionThrottle,
  Connector,
  type ConnectorOptions,
  type LoginStrategy,
} from "./connector.ts";
import { approveHostKeys, type PresentedKey } from "./host_key_approval.ts";
import { HostKeys } from "./host_keys.ts";
import { LoginKeys } from "./login_keys.ts";
import type { LoginPasswords } from "./login_passwords.ts";
import { type LoginRoute, routeHops } from "./login_route.ts";
import type { NodeConnector } from "./node_connector.ts";
import { LoginResolver } from "./resolve_login.ts";
import { SshConfig } from "./ssh_config.ts";
import {
  type AssertUsable,
  isAboutKeys,
  type KeyLogin,
  type KeyQuestions,
} from "./key_questions.ts";

export interface BuiltInConnectorOptions {
  readonly ports: Pick<Ports, "files" | "ssh" | "prompter" | "clock" | "random">;
  /** The user's home directory. */
  readonly home: string;
  /** Reads environment variables, for the user's name and for `~/.ssh/config`. */
  readonly environment: (name: string) => string | undefined;
  readonly assetsDirectory: string;
  /** Returns the text of the cluster's SSH key for a node; undefined before the cluster is installed. */
  readonly clusterKey: (node: NodeDefinition) => Promise<string | undefined>;
  /** `--accept-new-host-keys`: trust unknown hosts. */
  readonly acceptNewHostKeys: boolean;
  /** Passwords for servers and sudo; undefined to use only keys. */
  readonly passwords?: LoginPasswords | undefined;
  /** Keys that earlier logins have loaded, so that no passphrase is asked twice. */
  readonly loginKeys?: LoginKeys;
  /** Asks for keys that are missing or refused; undefined if the caller chooses the key itself. */
  readonly keyQuestions?: KeyQuestions;
  /** How many connections are opened at a time. */
  readonly concurrency: number;
  /** Time limit for each login, unless the user's configuration has a ConnectTimeout. */
  readonly timeoutSeconds?: number | undefined;
  /** If nobody can approve an unknown host key, only the login to that host fails, unless no node is known at all. */
  readonly toleratesUnknownHosts?: boolean | undefined;
  /** Whether the assets also get the host keys from the files of the user. */
  readonly sharesHostKeys?: boolean;
  /** Shows all unknown host keys, and asks once whether to trust them. */
  readonly approveHostKeys: (unknown: readonly PresentedKey[]) => Promise<boolean>;
  /** Called with warnings about settings in `~/.ssh/config` that hakube ignores. */
  readonly warn: (message: string) => void;
}

/**
 * Logs in with hakube's own SSH client. Unknown host keys are approved in {@link prepare}, before the first login. If
 * there is a terminal, the first login to a host can ask for a passphrase or password.
 */
export class BuiltInConnector implements NodeConnector {
  readonly #ssh: Ssh;
  readonly #connector: Connector;
  readonly #logIn: LoginStrategy;
  /** By node name. */
  readonly #routes: ReadonlyMap<string, LoginRoute>;
  readonly #sharedKeys: HostKeys | undefined;

  private constructor(
    connectorOptions: ConnectorOptions,
    logIn: LoginStrategy,
    routes: ReadonlyMap<string, LoginRoute>,
    sharedKeys: HostKeys | undefined,
  ) {
    this.#sharedKeys = sharedKeys;
    this.#ssh = connectorOptions.ssh;
    this.#logIn = logIn;
    this.#connector = new Connector(connectorOptions, logIn);
    this.#routes = routes;
  }

  /**
   * Resolves how to reach each node, loads the SSH keys, and makes sure that all host keys are known.
   * @throws ConnectionError `ssh-config`, `login-key`, `host-key-unknown`
   */
  static async prepare(
    nodes: readonly NodeDefinition[],
    options: BuiltInConnectorOptions,
  ): Promise<BuiltInConnector> {
    const { ports, home, concurrency } = options;
    const resolver = new LoginResolver({
      ...options,
      config: await SshConfig.load(ports.files, home),
      localUser: localUserName(options.environment),
    });
    const routes = new Map(nodes.map((node) => [node.nodeName, resolver.route(node)]));
    const hosts = allHosts(routes);
    const logins = new HostLogins(nodes.map((node) => [routes.get(node.nodeName), node]), options);
    for (const host of hosts) await logins.loadKeys(host);
    const paths = hosts.flatMap(({ knownHostsFiles }) => knownHostsFiles);
    const hostKeys = await HostKeys.load(ports, options.assetsDirectory, paths);
    const connectorOptions: ConnectorOptions = {
      ssh: ports.ssh,
      throttle: new ConnectionThrottle(ports),
      keysFor: (route) => logins.keysFor(route, options.keyQuestions?.newestKey(keyLogin(route))),
      knownKeyTypes: (route) => hostKeys.knownTypes(route),
      verify: (route, key) => hostKeys.assertTrusted(route, key),
    };
    const logIn = logins.logIn;
    await approveHostKeys(hostsToApprove(routes, hostKeys, options), hostKeys, connectorOptions, {
      concurrency,
      acceptNew: options.acceptNewHostKeys,
      approveUnknown: ports.prompter.interactive ? options.approveHostKeys : undefined,
      logIn,
    });
    const sharedKeys = options.sharesHostKeys ? hostKeys : undefined;
    return new BuiltInConnector(connectorOptions, logIn, routes, sharedKeys);
  }

  /** @throws ConnectionError */
  async connect(node: NodeDefinition): Promise<SshConnection> {
    const route = this.routeTo(node);
    return await this.#logIn(route, (attempt) => this.#connector.connect(route, attempt));
  }

  async connectWithKey(node: NodeDefinition, text: string): Promise<SshConnection> {
    const key = await this.#ssh.parseLoginKey(text, `the new key for ${node.nodeName}`);
    // No passwords: a login with one would prove nothing.
    return await this.#connector.connect(this.routeTo(node), { keys: [key] });
  }

  /** The route to a node. */
  routeTo({ nodeName }: NodeDefinition): LoginRoute {
    const route = this.#routes.get(nodeName);
    if (route === undefined) throw new Error(`the login to "${nodeName}" was not prepared`);
    return route;
  }

  /** Closes the connections to jump hosts, and saves the host keys for the team. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#connector[Symbol.asyncDispose]();
    await this.#sharedKeys?.share();
  }
}

/** Decides which keys and passwords each host gets, and when the user is asked for them. */
class HostLogins {
  readonly #nodes: ReadonlyMap<LoginRoute | undefined, NodeDefinition>;
  readonly #loginKeys: LoginKeys;
  /**
   * The hosts where a login has worked. Later logins ask nothing: a node that is booting may refuse everything for a
   * while, and the user may not be watching any more.
   */
  readonly #reached = new Set<LoginRoute>();

  constructor(
    nodes: readonly (readonly [LoginRoute | undefined, NodeDefinition])[],
    private readonly options: BuiltInConnectorOptions,
  ) {
    const { ports, home, warn, passwords } = options;
    this.#nodes = new Map(nodes);
    this.#loginKeys = options.loginKeys ??
      new LoginKeys({ ...ports, home, warn, keyOptional: passwords?.canLogIn ?? false });
  }

  /** Finds a missing key before any host is contacted. @throws ConnectionError if the user names no other */
  async loadKeys(route: LoginRoute): Promise<void> {
    try {
      await this.keysFor(route);
    } catch (error) {
      const isReplaced = isAboutKeys(error) &&
        await this.options.keyQuestions?.replace(
          keyLogin(route),
          error.message,
          this.#reader(route),
        );
      if (!isReplaced) throw error;
    }
  }

  /** @param chosen the path of a key that takes the place of the user's usual ones */
  async keysFor(route: LoginRoute, chosen?: string): Promise<LoginKey[]> {
    const node = this.#nodes.get(route);
    const clusterKey = node === undefined ? undefined : await this.options.clusterKey(node);
    const keys = await this.#loginKeys.forRoute(withKey(route, chosen), clusterKey);
    return this.#reached.has(route) ? keys.filter(({ isLocked }) => !isLocked) : keys;
  }

  /** Logs in with keys, and with passwords if there are any. */
  readonly logIn: LoginStrategy = async (route, connect) => {
    const { passwords, keyQuestions } = this.options;
    const tryKey = (chosen?: string): Promise<SshConnection> => {
      const attempt = async (questions?: LoginQuestions): Promise<SshConnection> =>
        await connect({ keys: await this.keysFor(route, chosen), ...questions && { questions } });
      return passwords?.logIn(route, attempt, !this.#reached.has(route)) ?? attempt();
    };
    const connection =
      await (keyQuestions?.logIn(keyLogin(route), tryKey, this.#reader(route)) ?? tryKey());
    this.#reached.add(route);
    return connection;
  };

  #reader(route: LoginRoute): AssertUsable {
    return (path) => this.#loginKeys.readAgain(path, route.keys);
  }
}

function keyLogin({ nodeName, user, keys: { loginKey } }: LoginRoute): KeyLogin {
  return { nodeName, user, loginKey };
}

function withKey(route: LoginRoute, loginKey: string | undefined): LoginRoute {
  if (loginKey === undefined) return route;
  return { ...route, keys: { ...route.keys, loginKey, onlyLoginKey: true } };
}

/** The name of the local user, as ssh determines it; empty if unknown. */
export function localUserName(environment: (name: string) => string | undefined): string {
  return environment("USER") || environment("LOGNAME") || "";
}

/** The nodes and their jump hosts. */
function allHosts(routes: ReadonlyMap<string, LoginRoute>): LoginRoute[] {
  return [...new Set([...routes.values()].flatMap(routeHops))];
}

/** Each login checks the key again, and refuses a host that was left out here. */
function hostsToApprove(
  routes: ReadonlyMap<string, LoginRoute>,
  hostKeys: HostKeys,
  { toleratesUnknownHosts, acceptNewHostKeys, ports }: BuiltInConnectorOptions,
): LoginRoute[] {
  const canApprove = acceptNewHostKeys || ports.prompter.interactive;
  const isKnown = (route: LoginRoute): boolean => hostKeys.knownTypes(route).length > 0;
  return toleratesUnknownHosts && !canApprove && routes.values().some(isKnown)
    ? []
    : allHosts(routes);
}
