import type { NodeDefinition } from "../definition/cluster_definition.ts";
import type { LoginQuestions, Ports, Ssh, SshConnection } from "../ports.ts";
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
    const byRoute = new Map(nodes.map((node) => [routes.get(node.nodeName), node]));
    const loginKeys = options.loginKeys ?? new LoginKeys({
      ...ports,
      home,
      warn: options.warn,
      keyOptional: options.passwords?.canLogIn ?? false,
    });
    const reached = new Set<LoginRoute>();
    const keysFor = async (route: LoginRoute) => {
      const node = byRoute.get(route);
      const clusterKey = node === undefined ? undefined : await options.clusterKey(node);
      const keys = await loginKeys.forRoute(route, clusterKey);
      return reached.has(route) ? keys.filter(({ isLocked }) => !isLocked) : keys;
    };
    for (const host of hosts) await keysFor(host);
    const paths = hosts.flatMap(({ knownHostsFiles }) => knownHostsFiles);
    const hostKeys = await HostKeys.load(ports, options.assetsDirectory, paths);
    const connectorOptions: ConnectorOptions = {
      ssh: ports.ssh,
      throttle: new ConnectionThrottle(ports),
      keysFor,
      knownKeyTypes: (route) => hostKeys.knownTypes(route),
      verify: (route, key) => hostKeys.assertTrusted(route, key),
    };
    const logIn = logInWith(options.passwords, reached);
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

/**
 * Logs in with keys, and with passwords if there are any.
 * @param reached the hosts where a login has worked. Later logins ask nothing: a node that is booting may refuse
 *   everything for a while, and the user may not be watching any more
 */
function logInWith(
  passwords: LoginPasswords | undefined,
  reached: Set<LoginRoute>,
): LoginStrategy {
  return async (route, connect) => {
    const attempt = (questions?: LoginQuestions) =>
      connect(questions === undefined ? {} : { questions });
    const connection = await (passwords?.logIn(route, attempt, !reached.has(route)) ?? attempt());
    reached.add(route);
    return connection;
  };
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
