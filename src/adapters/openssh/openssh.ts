/**
 * This folder connects with the user's own `ssh` program, for setups that the built-in client does not support.
 */

import { ConnectionError, type ConnectionFailure, inTerminal } from "../../errors.ts";
import type {
  InstalledSsh,
  InstalledSshOptions,
  InstalledSshTarget,
  SshConnection,
} from "../../ports.ts";
import {
  type ClientSettings,
  definedOptions,
  destination,
  masterOptions,
  privateFiles,
} from "./client_arguments.ts";
import { OpenSshConnection } from "./connection.ts";
import { PrivateDirectories } from "./private_directories.ts";
import { runSsh } from "./ssh_program.ts";

/** Time limit for `ssh -G`. A `Match exec` in the user's configuration may take a while. */
const settingsSeconds = 30;

/**
 * The installed `ssh` as SSH client. For each node, one `ssh` logs in and keeps the connection in the background.
 * Commands are run by further `ssh` processes that use this connection.
 */
export class OpenSsh implements InstalledSsh {
  readonly #directories: PrivateDirectories;

  /** @param parents directories for temporary files, in order of preference */
  constructor(...parents: readonly (string | undefined)[]) {
    this.#directories = new PrivateDirectories(parents);
  }

  async connect(target: InstalledSshTarget, options: InstalledSshOptions): Promise<SshConnection> {
    await using resources = new AsyncDisposableStack();
    const { path: directory } = resources.use(await this.#directories.make());
    const { hostKey, keyFile } = options;
    const known = hostKey === undefined ? options.knownHosts : `* ${hostKey}\n`;
    await Deno.writeTextFile(`${directory}/${privateFiles.known}`, known, { mode: 0o600 });
    const keyFiles = keyFile === undefined ? [] : [keyFile];
    const args = [...definedOptions(target, keyFiles), ...destination(target)];
    const settings = await readSettings(target, args);
    const address = `${settings.get("hostname")}:${settings.get("port")}`;
    const where = `${target.nodeName} at ${address}`;
    await withKeyFile(directory, options.keyText, async (hakubeKey) => {
      const all = [...definedOptions(target, [...hakubeKey, ...keyFiles]), ...destination(target)];
      await logIn(directory, settings, all, where, options);
    }).catch(async (error: unknown) => {
      // The user has trusted this host, and must not be asked again at the attempt with another key.
      await saveAccepted(directory, options);
      throw error;
    });
    resources.use(await keepOpen(directory, where));
    const user = settings.get("user") ?? "";
    const { nodeName } = target;
    const connection = new OpenSshConnection(
      { nodeName, address, user, directory },
      resources.move(),
    );
    await saveAccepted(directory, options).catch(async (error: unknown) => {
      await connection[Symbol.asyncDispose]();
      throw error;
    });
    return connection;
  }
}

/**
 * Writes a private key that only exists in memory to a file, because `ssh` reads keys only from files. The connection
 * does not need the file after the login.
 * @param use gets the path of the file, if there is a key
 */
async function withKeyFile(
  directory: string,
  keyText: string | undefined,
  use: (paths: readonly string[]) => Promise<void>,
): Promise<void> {
  if (keyText === undefined) return await use([]);
  const path = `${directory}/${privateFiles.key}`;
  try {
    await Deno.writeTextFile(path, keyText, { mode: 0o600, createNew: true });
    await use([path]);
  } finally {
    await Deno.remove(path);
  }
}

/**
 * Keeps the `ssh` in the background running. It exits when nothing has used its socket for a while. If hakube is
 * killed, the system closes this use of the socket, so that no connection to a node stays open.
 */
async function keepOpen(directory: string, where: string): Promise<Disposable> {
  try {
    const path = `${directory}/${privateFiles.control}`;
    return await Deno.connect({ transport: "unix", path });
  } catch (cause) {
    throw new ConnectionError("lost", `the connection to ${where} was lost`, [], { cause });
  }
}

/** Reads the user's configuration for a host with `ssh -G`. */
async function readSettings(
  { nodeName, host }: InstalledSshTarget,
  args: readonly string[],
): Promise<ClientSettings> {
  const run = { interactive: false, timeoutSeconds: settingsSeconds };
  const result = await runSsh(["-G", ...args], run);
  if (result === undefined) {
    const message = `${nodeName} at ${host}: ssh -G took more than ${settingsSeconds} s`;
    throw new ConnectionError("ssh-config", message, [
      "check whether a Match exec in your SSH configuration hangs",
    ]);
  }
  if (result.code !== 0) throw explainFailure(`${nodeName} at ${host}`, result.stderr);
  return new Map(
    result.stdout.split("\n").map((line) => {
      const space = line.indexOf(" ");
      return [line.slice(0, space), line.slice(space + 1)];
    }),
  );
}

/** @param args the options from the definition, and the host */
async function logIn(
  directory: string,
  settings: ClientSettings,
  args: readonly string[],
  where: string,
  options: InstalledSshOptions,
): Promise<void> {
  const { interactive } = options;
  const timeoutSeconds = Math.max(
    options.timeoutSeconds,
    Number(settings.get("connecttimeout")) || 0,
  );
  const result = await runSsh([...masterOptions(directory, settings, options), ...args], {
    interactive,
    timeoutSeconds: interactive ? undefined : timeoutSeconds,
  });
  if (result === undefined) {
    const reason = `ssh took more than ${timeoutSeconds} s`;
    throw new ConnectionError("unreachable", `cannot reach ${where}: ${reason}`, [
      "check that the machine is running, its address is correct, and its firewall allows SSH",
      "if the login is only slow, set a longer ConnectTimeout in ~/.ssh/config",
    ], { reason });
  }
  if (result.code !== 0) throw explainFailure(`cannot log in to ${where}`, result.stderr);
}

async function readLines(path: string): Promise<string[]> {
  try {
    return (await Deno.readTextFile(path)).split("\n").filter((line) => line !== "");
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return [];
    throw error;
  }
}

async function saveAccepted(directory: string, { onAccepted }: InstalledSshOptions): Promise<void> {
  const lines = await readLines(`${directory}/${privateFiles.accepted}`);
  if (lines.length > 0) await onAccepted(lines);
}

/** What `ssh` prints, the failure that it means, and hints. The first match counts. */
const failures: readonly (readonly [RegExp, ConnectionFailure, ...string[]])[] = [
  [
    /REMOTE HOST IDENTIFICATION HAS CHANGED|REVOKED HOST KEY|DNS SPOOFING/,
    "host-key-changed",
    "if you replaced the machine, run: hakube known-hosts forget DEFINITION NODE",
    "or remove its old key from your known_hosts file, or from sshHostKey in the cluster definition",
  ],
  [
    /Host key verification failed|No \S+ host key is known/,
    "host-key-unknown",
    "to trust the host, use --accept-new-host-keys",
    "for a jump host, log in to it once with ssh, so that its key is in your own known_hosts file",
  ],
  [
    /Bad configuration option|bad configuration options|Bad owner or permissions|line \d+: /,
    "ssh-config",
    "fix your SSH configuration; ssh fails with the same message",
  ],
  [
    /Permission denied|Too many authentication failures|No supported authentication/,
    "login-refused",
    `${inTerminal}, so that ssh can ask for a password or passphrase`,
    "or check sshLoginUser and sshLoginKey in the cluster definition, or add --ssh-login-key FILE",
  ],
  [
    // A connection through another program has no address, and that program's own error is not shown.
    /Connection closed by UNKNOWN port/,
    "hung-up",
    "check that you can log in to the jump host with ssh: it gets keys only from your agent and from ~/.ssh, not from sshLoginKey",
    "if you can, it may reject connections above its MaxStartups: try a lower --concurrency",
  ],
  [
    /Connection (closed|reset) by|kex_exchange_identification|banner exchange/,
    "hung-up",
    "sshd rejects connections above its MaxStartups: try a lower --concurrency",
  ],
];

/** How much of the output of `ssh` is shown, in characters. */
const maxQuoteLength = 300;

/**
 * Converts the output of a failed `ssh` to an error. `ssh` has one exit code for all failures, so only its output says
 * what happened.
 * @param problem what failed, with the node and its address
 */
export function explainFailure(problem: string, output: string): ConnectionError {
  const [, failure, ...hints] = failures.find(([pattern]) => pattern.test(output)) ?? [
    undefined,
    "unreachable" as const,
    "check that the machine is running, and that you can log in with ssh",
  ];
  const lines = output.split(/[\r\n]+/).map((line) => line.trim())
    .filter((line) => line !== "" && !/^@+|^Warning: Permanently added/.test(line));
  const quote = lines.slice(-3).join("; ").slice(0, maxQuoteLength) || "no message";
  const reason = `ssh: ${quote}`;
  return new ConnectionError(failure, `${problem}: ${reason}`, hints, { reason });
}
