import { join } from "node:path/posix";
import { ConnectionError } from "../errors.ts";
import type { Files, LoginKey, Prompter, Ssh } from "../ports.ts";
import type { LoginKeySettings, LoginRoute } from "./login_route.ts";

export interface LoginKeysOptions {
  readonly ssh: Ssh;
  readonly files: Files;
  readonly prompter: Prompter;
  /** The user's home directory, with the default keys. */
  readonly home: string;
  /** Whether a login without any key is possible, with a password. */
  readonly keyOptional?: boolean;
  /** Called once for each unusable key in `~/.ssh/config`. */
  readonly warn?: (message: string) => void;
}

interface FoundKeys {
  readonly keys: readonly LoginKey[];
  readonly unusable: readonly UnusableKey[];
}

/** Finds the SSH keys to log in with. Each file is read only once for all hosts, and so is each passphrase. */
export class LoginKeys {
  readonly #options: LoginKeysOptions;
  readonly #read = new Map<string, Promise<LoginKey>>();
  readonly #agents = new Map<string | undefined, Promise<LoginKey[]>>();
  readonly #warned = new Set<string>();

  constructor(options: LoginKeysOptions) {
    this.#options = options;
  }

  /**
   * Returns the keys to try on a host, in this order:
   * 1. the cluster's own key, if the node has it;
   * 2. for a node with `sshLoginKey`: only that key;
   * 3. otherwise the keys of IdentityFile, the other keys of the agent unless IdentitiesOnly is set, and, without
   * IdentityFile, the user's default keys.
   * @param clusterKey text of the cluster's SSH key, if the node was installed before
   * @throws ConnectionError `login-key` if `sshLoginKey` cannot be used, or there is no key
   */
  async forRoute(route: LoginRoute, clusterKey: string | undefined): Promise<LoginKey[]> {
    const own = clusterKey === undefined ? [] : [
      await this.#options.ssh.parseLoginKey(clusterKey, `the cluster's key for ${route.nodeName}`),
    ];
    const { loginKey, onlyLoginKey } = route.keys;
    if (loginKey === undefined || !onlyLoginKey) {
      return [...own, ...await this.#userKeys(route, own.length > 0)];
    }
    if (own.length > 0) {
      // The cluster's own key is enough, so this one is optional.
      return [...own, ...(await this.#readAll([loginKey], route.keys)).keys];
    }
    return [await this.#readKey(loginKey, route.keys)];
  }

  /** Reads a key that the user has just named, and may have just repaired. @throws ConnectionError `login-key` */
  readAgain(path: string, settings: LoginKeySettings): Promise<LoginKey> {
    this.#read.delete(keyId(path, settings));
    return this.#readKey(path, settings);
  }

  /** @param optional whether it is fine to find no key */
  async #userKeys(route: LoginRoute, optional: boolean): Promise<LoginKey[]> {
    const settings = route.keys;
    const named = await this.#namedKeys(settings);
    const defaults = settings.identityFiles === undefined
      ? await this.#readAll(await this.#defaultPaths(), settings)
      : { keys: [], unusable: [] };
    const unusable = [...named.unusable, ...defaults.unusable];
    const agent = settings.identitiesOnly ? [] : await this.#agent(settings);
    const keys = withoutDuplicates([...named.keys, ...agent, ...defaults.keys]);
    if (keys.length > 0 || optional) return keys;
    if (!this.#options.keyOptional) throw noLoginKeyError(route, unusable);
    this.#warnAbout(defaults.unusable);
    return [];
  }

  /** The keys that are configured for this host. They are tried before the other keys of the agent. */
  async #namedKeys(settings: LoginKeySettings): Promise<FoundKeys> {
    const { loginKey, identityFiles = [] } = settings;
    const named = [...(loginKey === undefined ? [] : [loginKey]), ...identityFiles];
    const found = await this.#readAll(named, settings);
    // Like ssh, ignore missing files: not every machine has every key.
    const exists = await Promise.all(
      found.unusable.map(({ path }) => this.#options.files.stat(path)),
    );
    this.#warnAbout(found.unusable.filter((_, index) => exists[index] !== undefined));
    return found;
  }

  #warnAbout(unusable: readonly UnusableKey[]): void {
    for (const { path, error } of unusable) {
      if (this.#warned.has(path)) continue;
      this.#warned.add(path);
      this.#options.warn?.(`${error.message}, so it is not used`);
    }
  }

  /** Reads keys that are optional. Unusable ones are only reported if no other key is left. */
  async #readAll(paths: readonly string[], settings: LoginKeySettings): Promise<FoundKeys> {
    const keys: LoginKey[] = [];
    const unusable: UnusableKey[] = [];
    for (const path of paths) {
      try {
        keys.push(await this.#readKey(path, settings));
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error;
        unusable.push({ path, error });
      }
    }
    return { keys, unusable };
  }

  async #defaultPaths(): Promise<string[]> {
    const paths = defaultKeys.map((path) => join(this.#options.home, path));
    const found = await Promise.all(paths.map((path) => this.#options.files.stat(path)));
    return paths.filter((_, index) => found[index] !== undefined);
  }

  #readKey(path: string, settings: LoginKeySettings): Promise<LoginKey> {
    const id = keyId(path, settings);
    let key = this.#read.get(id);
    if (key === undefined) {
      key = this.#readFile(path, settings);
      this.#read.set(id, key);
    }
    return key;
  }

  async #readFile(path: string, settings: LoginKeySettings): Promise<LoginKey> {
    const { ssh, prompter, files } = this.#options;
    if (!path.endsWith(".pub")) files.noteSecret?.(path);
    const ask = (label: string, attempt: number) =>
      prompter.secret(`${attempt === 1 ? "" : "Wrong passphrase. "}Passphrase for ${label}:`);
    return await ssh.readLoginKey(
      path,
      prompter.interactive ? ask : undefined,
      await this.#agent(settings),
    );
  }

  #agent({ agentSocket }: LoginKeySettings): Promise<LoginKey[]> {
    let keys = this.#agents.get(agentSocket);
    if (keys === undefined) {
      keys = agentSocket === "none"
        ? Promise.resolve([])
        : this.#options.ssh.agentKeys(agentSocket);
      this.#agents.set(agentSocket, keys);
    }
    return keys;
  }
}

/** Agents differ in which encrypted keys they have, so a file is read once for each agent. */
function keyId(path: string, { agentSocket }: LoginKeySettings): string {
  return JSON.stringify([path, agentSocket]);
}

function withoutDuplicates(keys: readonly LoginKey[]): LoginKey[] {
  const seen = new Set<string>();
  return keys.filter(({ fingerprint }) => !seen.has(fingerprint) && seen.add(fingerprint));
}

/** The keys that ssh tries by default, the shortest first. */
export const defaultKeys: readonly string[] = [
  ".ssh/id_ed25519",
  ".ssh/id_ecdsa",
  ".ssh/id_rsa",
];

/** A key file that exists but cannot be used. */
export interface UnusableKey {
  readonly path: string;
  readonly error: ConnectionError;
}

/** The error if there is no SSH key for a host. */
export function noLoginKeyError(
  { nodeName, keys }: LoginRoute,
  unusable: readonly UnusableKey[],
): ConnectionError {
  const files = keys.identityFiles === undefined
    ? defaultKeys.map((path) => `~/${path}`).join(", ")
    : "IdentityFile of ~/.ssh/config";
  const message = unusable.length > 0
    ? `no usable SSH key for ${nodeName}: ${unusable.map(({ error }) => error.message).join("; ")}`
    : `no SSH key found for ${nodeName} (checked your SSH agent, ${files})`;
  const hints = new Set(unusable.flatMap(({ error }) => error.hints));
  return new ConnectionError("login-key", message, [
    ...hints,
    "set sshLoginKey in the cluster definition, or add --ssh-login-key FILE",
    "or add the key to your SSH agent: ssh-add PATH",
  ]);
}
