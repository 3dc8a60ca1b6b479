import { join } from "node:path/posix";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { ConnectionError } from "../errors.ts";
import type { InstalledSsh, InstalledSshOptions, Ports, SshConnection } from "../ports.ts";
import { assetPaths } from "../spec/spec.ts";
import { expandHome } from "./expand_value.ts";
import { saveHostKeys } from "./known_hosts.ts";
import type { LoginPasswords } from "./login_passwords.ts";
import type { NodeConnector } from "./node_connector.ts";
import {
  type AssertUsable,
  isAboutKeys,
  isFile,
  type KeyAttempt,
  type KeyLogin,
  type KeyQuestions,
} from "./key_questions.ts";

export interface OpenSshConnectorOptions {
  readonly ports: Pick<Ports, "files" | "installedSsh" | "prompter" | "clock">;
  /** The user's home directory. */
  readonly home: string;
  readonly assetsDirectory: string;
  /** Returns the text of the cluster's SSH key for a node; undefined before the cluster is installed. */
  readonly clusterKey: (node: NodeDefinition) => Promise<string | undefined>;
  /** `--accept-new-host-keys`: trust unknown hosts. */
  readonly acceptNewHostKeys: boolean;
  /** Returns the path of the user's key for a node, which is usually its `sshLoginKey`. */
  readonly loginKey: (node: NodeDefinition) => string | undefined;
  readonly keyQuestions: KeyQuestions;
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

  private constructor(options: OpenSshConnectorOptions) {
    this.#options = options;
  }

  /** Asks for the named keys that are missing. If the user gives none, `ssh` may still find one by itself. */
  static async prepare(
    nodes: readonly NodeDefinition[],
    options: OpenSshConnectorOptions,
  ): Promise<OpenSshConnector> {
    const connector = new OpenSshConnector(options);
    const assertExists = connector.#assertExists;
    for (const node of options.ports.prompter.interactive ? nodes : []) {
      const login = connector.#keyLogin(node);
      if (login.loginKey === undefined || await options.clusterKey(node) !== undefined) continue;
      await assertExists(login.loginKey).catch(async (error: unknown) => {
        if (!isAboutKeys(error)) throw error;
        await options.keyQuestions.replace(login, error.message, assertExists);
      });
    }
    return connector;
  }

  async connect(node: NodeDefinition): Promise<SshConnection> {
    const { nodeName } = node;
    const connection = await this.#logIn(node);
    this.#reached.add(nodeName);
    return this.#options.passwords.withSudo({ nodeName, user: connection.user }, connection);
  }

  /** Lets ssh ask questions only if it cannot log in without them. */
  async #logIn(node: NodeDefinition): Promise<SshConnection> {
    const { ports: { installedSsh, prompter }, acceptNewHostKeys, keyQuestions } = this.#options;
    const login = this.#keyLogin(node);
    const attempt =
      (more: Partial<InstalledSshOptions>): KeyAttempt<SshConnection> => async (chosen) => {
        const options = await this.#loginOptions(node, chosen ?? login.loginKey);
        return await logIn(installedSsh, node, { ...options, ...more });
      };
    try {
      return await keyQuestions.logIn(login, attempt({}));
    } catch (error) {
      const mayAsk = prompter.interactive && !this.#reached.has(node.nodeName);
      if (!mayAsk || !isQuestion(error)) throw error;
    }
    const unknownHosts = acceptNewHostKeys ? "accept" : "ask";
    return await this.#inTurn(() =>
      keyQuestions.logIn(login, attempt({ unknownHosts, interactive: true }), this.#assertExists)
    );
  }

  #keyLogin(node: NodeDefinition): KeyLogin {
    const path = this.#options.loginKey(node);
    const loginKey = path === undefined ? undefined : expandHome(path, this.#options.home);
    return { nodeName: node.nodeName, user: node.ssh.user, loginKey };
  }

  /** Only `ssh` can say more about a key, because it reads kinds that hakube does not know. */
  readonly #assertExists: AssertUsable = async (path) => {
    const { files } = this.#options.ports;
    if (await isFile(files, path)) return;
    const exists = await files.realPath(path).catch(() => undefined) !== undefined;
    throw new ConnectionError(
      "login-key",
      `the SSH key ${path} ${exists ? "is not a file" : "does not exist"}`,
    );
  };

  connectWithKey(): Promise<SshConnection> {
    return Promise.reject(new Error("ssh would also try the user's other keys"));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#saving;
  }

  async #loginOptions(
    node: NodeDefinition,
    keyFile: string | undefined,
  ): Promise<InstalledSshOptions> {
    const { ports: { files }, assetsDirectory, acceptNewHostKeys, timeoutSeconds = 30 } =
      this.#options;
    const { hostKey } = node.ssh;
    const known = await files.read(join(assetsDirectory, assetPaths.knownHosts));
    return {
      keyFile,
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
