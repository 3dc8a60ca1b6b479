import { join } from "node:path/posix";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { ConnectionError } from "../errors.ts";
import { assetPaths } from "../plan/plan.ts";
import type { InstalledSsh, InstalledSshOptions, Ports, SshConnection } from "../ports.ts";
import { expandHome } from "./expand_value.ts";
import { saveHostKeys } from "./known_hosts.ts";
import type { LoginPasswords } from "./login_passwords.ts";
import type { NodeConnector } from "./node_connector.ts";

export interface OpenSshConnectorOptions {
  readonly ports: Pick<Ports, "files" | "installedSsh" | "prompter" | "clock">;
  /** The user's home directory. */
  readonly home: string;
  readonly assetsDirectory: string;
  /** Returns the text of the cluster's SSH key for a node; undefined before the cluster is installed. */
  readonly clusterKey: (node: NodeDefinition) => Promise<string | undefined>;
  /** `--accept-new-host-keys`: trust unknown hosts. */
  readonly acceptNewHostKeys: boolean;
  /** Files to use instead of those in `sshLoginKey`. */
  readonly movedKeys?: ReadonlyMap<string, string>;
  /** For sudo. */
  readonly passwords: LoginPasswords;
  /** Time limit for a login that asks no questions. */
  readonly timeoutSeconds?: number | undefined;
}

/** Logs in with the installed `ssh`, which finds keys and settings and checks host keys itself. */
export class OpenSshConnector implements NodeConnector {
  readonly #options: OpenSshConnectorOptions;
  /** The nodes where a login has worked. Later logins ask nothing: a node that is booting may refuse everything. */
  readonly #reached = new Set<string>();
  /** Logins that may ask questions run one at a time: two at once would mix on the terminal. */
  #last: Promise<unknown> = Promise.resolve();
  #saving: Promise<void> = Promise.resolve();

  constructor(options: OpenSshConnectorOptions) {
    this.#options = options;
  }

  async connect(node: NodeDefinition): Promise<SshConnection> {
    const { nodeName } = node;
    const connection = await this.#logIn(node);
    this.#reached.add(nodeName);
    return this.#options.passwords.withSudo({ nodeName, user: connection.user }, connection);
  }

  /** Lets ssh ask questions only if it cannot log in without them. */
  async #logIn(node: NodeDefinition): Promise<SshConnection> {
    const { ports: { installedSsh, prompter }, acceptNewHostKeys } = this.#options;
    const options = await this.#loginOptions(node);
    try {
      return await logIn(installedSsh, node, options);
    } catch (error) {
      const mayAsk = prompter.interactive && !this.#reached.has(node.nodeName);
      if (!mayAsk || !isQuestion(error)) throw error;
    }
    const unknownHosts = acceptNewHostKeys ? "accept" : "ask";
    return await this.#inTurn(() =>
      logIn(installedSsh, node, { ...options, unknownHosts, interactive: true })
    );
  }

  connectWithKey(): Promise<SshConnection> {
    return Promise.reject(new Error("ssh would also try the user's other keys"));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#saving;
  }

  async #loginOptions(node: NodeDefinition): Promise<InstalledSshOptions> {
    const { ports: { files }, home, assetsDirectory, acceptNewHostKeys, timeoutSeconds = 30 } =
      this.#options;
    const { hostKey } = node.ssh;
    const loginKey = this.#options.movedKeys?.get(node.ssh.loginKey ?? "") ?? node.ssh.loginKey;
    const known = await files.read(join(assetsDirectory, assetPaths.knownHosts));
    return {
      keyFile: loginKey === undefined ? undefined : expandHome(loginKey, home),
      keyText: await this.#options.clusterKey(node),
      hostKey,
      knownHosts: new TextDecoder().decode(known),
      unknownHosts: acceptNewHostKeys ? "accept" : "refuse",
      onAccepted: (lines) => this.#saveHostKeys(lines),
      interactive: false,
      timeoutSeconds,
    };
  }

  /** Saves one after the other, because each needs the lock of the assets. */
  #saveHostKeys(lines: readonly string[]): Promise<void> {
    const { ports, assetsDirectory } = this.#options;
    const saved = this.#saving.then(() =>
      saveHostKeys(ports, assetsDirectory, lines.map((line) => `${line}\n`))
    );
    this.#saving = saved.catch(() => {});
    return saved;
  }

  #inTurn(connect: () => Promise<SshConnection>): Promise<SshConnection> {
    const connection = this.#last.then(connect);
    this.#last = connection.catch(() => {});
    return connection;
  }
}

/** Whether the user could have helped: with a password or passphrase, or by trusting the host. */
function isQuestion(error: unknown): boolean {
  return error instanceof ConnectionError &&
    (error.failure === "login-refused" || error.failure === "host-key-unknown");
}

function logIn(
  installedSsh: InstalledSsh,
  { nodeName, ssh }: NodeDefinition,
  options: InstalledSshOptions,
): Promise<SshConnection> {
  const { host, port, user, jumpHost } = ssh;
  return installedSsh.connect({ nodeName, host, port, user, jumpHost }, options);
}
