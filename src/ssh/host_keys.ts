import { join } from "node:path/posix";
import { ConnectionError, inTerminal } from "../errors.ts";
import { formatAddress, type HostKey, type Ports } from "../ports.ts";
import { assetPaths } from "../spec/spec.ts";
import {
  formatKnownHost,
  type KnownHostKey,
  KnownHosts,
  knownHostsName,
  parseHostKey,
  saveHostKeys,
} from "./known_hosts.ts";
import type { CheckedHost } from "./login_route.ts";
import { quoteForShell } from "../quote_for_shell.ts";

/** A known_hosts file. */
interface KnownHostsFile {
  /** For messages. */
  readonly name: string;
  readonly hosts: KnownHosts;
  /** Says how to remove an outdated key. */
  readonly hint: (host: CheckedHost) => string;
}

/**
 * The trusted host keys: from the definition, then from the assets, then from the user's and the system's files. The
 * first of the three that knows a host decides.
 */
export class HostKeys {
  readonly #ports: Pick<Ports, "files" | "clock">;
  readonly #assetsDir: string;
  readonly #assets: KnownHostsFile;
  /** The files of the user and the system, by path. */
  readonly #others: ReadonlyMap<string, KnownHostsFile>;
  /** Keys that were accepted after the files were read. */
  readonly #accepted = new Map<string, HostKey[]>();
  /** The lines for keys that hosts have presented, and that only the files of the user or the system have. */
  readonly #unshared = new Set<string>();

  private constructor(
    ports: Pick<Ports, "files" | "clock">,
    assetsDir: string,
    assets: KnownHostsFile,
    others: ReadonlyMap<string, KnownHostsFile>,
  ) {
    this.#ports = ports;
    this.#assetsDir = assetsDir;
    this.#assets = assets;
    this.#others = others;
  }

  /**
   * Reads the known_hosts files of the assets, the user and the system.
   * @param paths the files in the hosts' `knownHostsFiles`
   */
  static async load(
    ports: Pick<Ports, "files" | "clock">,
    assetsDir: string,
    paths: Iterable<string>,
  ): Promise<HostKeys> {
    const { files } = ports;
    const read = async (name: string, hint: KnownHostsFile["hint"]): Promise<KnownHostsFile> => {
      const bytes = await files.read(name);
      return { name, hosts: new KnownHosts(new TextDecoder().decode(bytes)), hint };
    };
    const assets = await read(
      join(assetsDir, assetPaths.knownHosts),
      forgetHint,
    );
    const others = new Map<string, KnownHostsFile>();
    for (const path of new Set(paths)) {
      others.set(
        path,
        await read(path, (host) => {
          const name = knownHostsName(host);
          const quoted = /^[\w.-]+$/.test(name) ? name : `'${name}'`;
          return `if you replaced the machine, run: ssh-keygen -R ${quoted} -f ${
            quoteForShell(path)
          }`;
        }),
      );
    }
    return new HostKeys(ports, assetsDir, assets, others);
  }

  /** The types of a host's known keys, for the key exchange; none if the host is unknown. */
  knownTypes(host: CheckedHost): string[] {
    const known = this.#known(host).filter(({ key }) => !key.revoked);
    return [...new Set(known.map(({ key }) => key.type))];
  }

  /**
   * Checks the key that a host presented.
   * @throws ConnectionError `host-key-changed` if the host is known by another key, or the key is revoked. A key of
   *   another type counts as changed too: the server was asked for the known type first, so it no longer has that key.
   *   `host-key-unknown` if there is only a certificate for the host, which hakube cannot check.
   */
  check(host: CheckedHost, presented: HostKey): "trusted" | "unknown" {
    const name = knownHostsName(host);
    const revoked = this.#sources(host).flat().find(({ hosts }) =>
      hosts.find(name).keys.some((key) => key.revoked && isSameKey(key, presented))
    );
    if (revoked !== undefined) {
      const message = `the host key of ${host.nodeName} is revoked in ${revoked.name}: ` +
        `${presented.type} ${presented.fingerprint}`;
      throw new ConnectionError("host-key-changed", message);
    }
    const known = this.#known(host).filter(({ key }) => !key.revoked);
    if (known.length === 0) {
      if (this.#isKnownWithoutPort(host, presented)) return "trusted";
      this.#assertNoCertificate(host);
      return "unknown";
    }
    if (known.some(({ key }) => isSameKey(key, presented))) return "trusted";
    throw changedHostKeyError(host, presented, known);
  }

  /** Like {@link check}, but an unknown key is an error too. */
  assertTrusted(host: CheckedHost, presented: HostKey): void {
    if (this.check(host, presented) === "unknown") {
      throw unknownHostKeysError([{ host, key: presented }]);
    }
    const name = knownHostsName(host);
    if (host.hostKey !== undefined || this.#accepted.has(name)) return;
    if (findKeys(this.#assets, host).length === 0) {
      this.#unshared.add(formatKnownHost(name, presented));
    }
  }

  /** Copies the keys that logins have used into the assets, because colleagues do not have the user's files. */
  async share(): Promise<void> {
    if (this.#unshared.size > 0) {
      await saveHostKeys(this.#ports, this.#assetsDir, [...this.#unshared].sort());
    }
  }

  /** Trusts keys from now on, and saves them in the known_hosts file of the assets. */
  async accept(
    keys: readonly { readonly host: CheckedHost; readonly key: HostKey }[],
  ): Promise<void> {
    const lines = new Set<string>();
    for (const { host, key } of keys) {
      const name = knownHostsName(host);
      lines.add(formatKnownHost(name, key));
      this.#accepted.set(name, [...this.#accepted.get(name) ?? [], key]);
    }
    if (lines.size === 0) return;
    await saveHostKeys(this.#ports, this.#assetsDir, [...lines]);
  }

  /** The host's keys in the first source that has any. */
  #known(host: CheckedHost): ExpectedKey[] {
    if (host.hostKey !== undefined) return [parseDefinedKey(host, host.hostKey)];
    const accepted = this.#accepted.get(knownHostsName(host)) ?? [];
    if (accepted.length > 0) {
      const where = "accepted before";
      const hint = forgetHint(host);
      return accepted.map((key) => ({ key: { ...key, line: 0, revoked: false }, where, hint }));
    }
    for (const tier of this.#sources(host)) {
      const known = tier.flatMap((source) => findKeys(source, host));
      if (known.some(({ key }) => !key.revoked)) return known;
    }
    return [];
  }

  /** The file of the assets, then the other files. The first of the two that knows a host decides. */
  #sources({ knownHostsFiles }: CheckedHost): KnownHostsFile[][] {
    const others = knownHostsFiles.map((path) => {
      const source = this.#others.get(path);
      if (source === undefined) throw new Error(`${path} was not read`);
      return source;
    });
    return [[this.#assets], others];
  }

  /** Like ssh, also looks for a host on another port than 22 without its port, and trusts the key if it matches. */
  #isKnownWithoutPort(host: CheckedHost, presented: HostKey): boolean {
    if (host.port === 22 || host.hostKeyAlias !== undefined) return false;
    const withoutPort = { ...host, port: 22 };
    const known = this.#sources(host)[1]?.flatMap((source) => findKeys(source, withoutPort)) ?? [];
    return known.some(({ key }) => !key.revoked && isSameKey(key, presented)) &&
      !known.some(({ key }) => key.revoked && isSameKey(key, presented));
  }

  /** @throws ConnectionError if the host is only known by a certificate */
  #assertNoCertificate(host: CheckedHost): void {
    for (const { name, hosts } of this.#sources(host).flat()) {
      const [line] = hosts.find(knownHostsName(host)).caLines;
      if (line !== undefined) throw certificateOnlyError(host, `${name}, line ${line}`);
    }
  }
}

/** Parses `sshHostKey`. @throws ConnectionError if it is not a key: other sources must not decide then */
function parseDefinedKey(host: CheckedHost, text: string): ExpectedKey {
  const key = parseHostKey(text);
  if (key === undefined) {
    const message = `sshHostKey of ${host.nodeName} is not a public key: "${text}"`;
    throw new ConnectionError("host-key-changed", message);
  }
  const hint =
    `if you replaced the machine, change sshHostKey of ${host.nodeName} in the cluster definition`;
  return { key: { ...key, line: 0, revoked: false }, where: "the cluster definition", hint };
}

function forgetHint({ name }: CheckedHost): string {
  return `if you replaced the machine, run: hakube known-hosts forget DEFINITION ${name}`;
}

function findKeys(source: KnownHostsFile, host: CheckedHost): ExpectedKey[] {
  return source.hosts.find(knownHostsName(host)).keys.map((key) => ({
    key,
    where: `${source.name}, line ${key.line}`,
    hint: source.hint(host),
  }));
}

function isSameKey(a: HostKey, b: HostKey): boolean {
  return a.type === b.type && a.base64 === b.base64;
}

/** A known key of a host. */
export interface ExpectedKey {
  readonly key: KnownHostKey;
  /** The source, for messages: for example a file and line. */
  readonly where: string;
  /** How to remove or change the key if the machine was replaced. */
  readonly hint: string;
}

/** The error for a host whose key is not the known one. */
export function changedHostKeyError(
  host: CheckedHost,
  presented: HostKey,
  known: readonly ExpectedKey[],
): ConnectionError {
  const expected = known.find(({ key }) => key.type === presented.type) ?? known[0];
  const message = `the host key of ${host.nodeName} (${formatAddress(host)}) has changed: ` +
    `expected ${expected?.key.type} ${expected?.key.fingerprint} (${expected?.where}), ` +
    `got ${presented.type} ${presented.fingerprint}`;
  return new ConnectionError("host-key-changed", message, [
    ...(expected === undefined ? [] : [expected.hint]),
    "otherwise do not continue: the connection may be intercepted",
  ]);
}

/** An unknown host, and the key that it presented. */
type UnknownHost = { readonly host: CheckedHost; readonly key: HostKey };

/** The error for unknown hosts. */
export function unknownHostKeysError(unknown: readonly UnknownHost[]): ConnectionError {
  const list = unknown.map(({ host, key }) =>
    `${host.nodeName} (${formatAddress(host)}) ${key.type} ${key.fingerprint}`
  );
  const message = list.length === 1
    ? `unknown host key: ${list.join()}`
    : `${list.length} unknown host keys`;
  return new ConnectionError("host-key-unknown", message, [
    ...(list.length === 1 ? [] : list),
    `${inTerminal} to check and accept the keys`,
    rightKeyHint(unknown),
    "or trust all new hosts without a check: --accept-new-host-keys",
  ]);
}

/** The error if the user has seen the keys of unknown hosts, and does not trust them. */
export function refusedHostKeysError(unknown: readonly UnknownHost[]): ConnectionError {
  return new ConnectionError("host-key-unknown", "the host keys were not accepted", [
    rightKeyHint(unknown),
    "if it is the same key, run the command again and answer yes",
  ]);
}

function rightKeyHint([first]: readonly UnknownHost[]): string {
  const type = /ecdsa|rsa/.exec(first?.key.type ?? "")?.[0] ?? "ed25519";
  return `to see the right key, run on the machine: ssh-keygen -lf /etc/ssh/ssh_host_${type}_key.pub`;
}

/** The error for a host that is only known by a certificate. @param where file and line */
export function certificateOnlyError(host: CheckedHost, where: string): ConnectionError {
  const message = `the host key of ${host.nodeName} cannot be checked: only a host certificate ` +
    `is known (@cert-authority in ${where}), which hakube's own SSH client does not support`;
  return new ConnectionError("host-key-unknown", message, [
    "use --ssh-transport openssh, which uses your installed ssh",
    `or set sshHostKey of ${host.nodeName} in the cluster definition`,
  ]);
}
