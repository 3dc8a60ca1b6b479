import { join } from "node:path";
import { mapLimit } from "../../../concurrency.ts";
import type { NodeDefinition, PackageManager } from "../../../definition/cluster_definition.ts";
import { withDeadline } from "../../../deadline.ts";
import { ConnectionError, HakubeError, UsageError } from "../../../errors.ts";
import { assetPaths } from "../../../spec/spec.ts";
import { type HostAddress, listAddressesCommand, parseHostAddresses } from "../host_addresses.ts";
import type { Files, Ports, SshConnection } from "../../../ports.ts";
import { safe } from "../../../safe_text.ts";
import { saveHostKeys } from "../../../ssh/known_hosts.ts";
import { BuiltInConnector } from "../../../ssh/built_in_connector.ts";
import { LoginKeys } from "../../../ssh/login_keys.ts";
import { LoginPasswords } from "../../../ssh/login_passwords.ts";
import { askInTurn } from "../../../ssh/prompt_queue.ts";
import type { NodeConnector } from "../../../ssh/node_connector.ts";
import { homeDirectory } from "../../../workspace/context.ts";
import type { CommandContext } from "../../../cli/cli_context.ts";
import { styled, type Terminal } from "../../../cli/output/terminal.ts";
import { approveHostKeys } from "../../../cli/session/prepare_login.ts";

/** Connections opened at a time. */
const concurrency = 50;

/** How many characters of an output are kept. This is enough for some hundred addresses. */
const maxOutput = 65_536;

export interface AccessOptions {
  readonly context: CommandContext;
  /** Accepted host keys are stored here, so that all commands find them. */
  readonly assetsDirectory: string;
  /** Stores accepted host keys. */
  readonly files: Files;
  readonly acceptNewHostKeys: boolean;
  readonly warn: (message: string) => void;
  /** All logins of one `init` share this, so the user types each secret once. */
  readonly typed: { password?: string; passwords?: LoginPasswords; loginKeys?: LoginKeys };
}

/**
 * Prepares to log in to nodes before there are assets.
 * @param password undefined: use SSH keys
 * @throws ConnectionError
 */
export async function prepareAccess(
  nodes: readonly NodeDefinition[],
  { context, assetsDirectory, files, acceptNewHostKeys, warn, typed }: AccessOptions,
  password?: string,
): Promise<NodeConnector> {
  const { environment } = context;
  const ports = { ...context.ports, files, prompter: askInTurn(context.ports.prompter) };
  const home = homeDirectory(context);
  const passwords = typed.passwords ??= new LoginPasswords({
    prompter: ports.prompter,
    login: password,
  });
  typed.loginKeys ??= new LoginKeys({ ...ports, home, warn, keyOptional: passwords.canLogIn });
  return await BuiltInConnector.prepare(nodes, {
    ports,
    home,
    environment,
    assetsDirectory,
    clusterKey: () => Promise.resolve(undefined),
    acceptNewHostKeys,
    passwords,
    loginKeys: typed.loginKeys,
    concurrency,
    approveHostKeys: (unknown) => approveHostKeys(unknown, ports.prompter),
    warn,
  });
}

/** Asks the machines for their addresses. @returns them by node name. @throws ConnectionError, UsageError */
export async function readAddresses(
  login: Pick<NodeConnector, "connect">,
  nodes: readonly NodeDefinition[],
): Promise<Map<string, HostAddress[]>> {
  return new Map(
    await mapLimit(nodes, concurrency, async (node) => {
      const { nodeName } = node;
      const hint = `to describe the machine without a login, write ${nodeName}=ADDRESS`;
      const unreadable = (): UsageError =>
        new UsageError(`cannot read the addresses of ${nodeName}`, [
          `check that this works: ssh ${nodeName} ip address`,
          hint,
        ]);
      await using connection = await login.connect(node).catch((error: unknown) => {
        // The usual hints name keys of a definition, which does not exist yet.
        if (
          error instanceof ConnectionError &&
          ["unreachable", "login-refused"].includes(error.failure)
        ) {
          error.hints = ["check the host name, --login-user, --login-key and --jump-host", hint];
        }
        throw error;
      });
      const { code, output } = await withDeadline(
        runOn(connection, listAddressesCommand),
        30,
        unreadable,
      );
      // In a part of the list, one of several addresses could look like the only one.
      if (code !== 0 || output.length >= maxOutput) throw unreadable();
      return [nodeName, parseHostAddresses(output)] as const;
    }),
  );
}

type SudoProblem = "sudo is not installed" | "sudo needs a password";

/** The result of a test login. */
export interface LoginTest {
  readonly nodeName: string;
  /** undefined when the login failed. */
  readonly user?: string;
  /** Why the user cannot become root without a question; undefined if that works. */
  readonly sudoProblem?: SudoProblem | undefined;
  /** The machine's hostname without its domain, if it could be the name of a node. */
  readonly hostname?: string | undefined;
  /** undefined if it is unknown. */
  readonly packageManager?: PackageManager | undefined;
  readonly error?: HakubeError;
}

/** Tests the login and sudo on all nodes. */
export async function testLogins(
  login: Pick<NodeConnector, "connect">,
  nodes: readonly NodeDefinition[],
): Promise<LoginTest[]> {
  return await mapLimit(nodes, concurrency, async (node) => {
    const { nodeName } = node;
    try {
      await using connection = await login.connect(node);
      const { user } = connection;
      const isRoot = user === "root";
      // This works in every login shell, also in fish and tcsh.
      const describe = "uname -n; ls /usr/bin/apt-get /usr/bin/dnf";
      // Only sh reliably exits with 127 if there is no sudo. tcsh exits with 1.
      const command = isRoot ? describe : `${describe}; sh -c 'sudo -n true'`;
      const { code, output } = await runOn(connection, command);
      const [, hostname] = /^([a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?)(?:\.\S+)?$/im.exec(output) ??
        [];
      return {
        nodeName,
        user,
        sudoProblem: isRoot ? undefined : sudoProblem(code),
        hostname: hostname?.toLowerCase(),
        packageManager: packageManagerIn(output),
      };
    } catch (error) {
      if (error instanceof HakubeError && error.kind !== "interrupted") return { nodeName, error };
      throw error;
    }
  });
}

/** @param output of `ls`, which prints apt-get first */
function packageManagerIn(output: string): PackageManager | undefined {
  const [, program] = /^\/usr\/bin\/(apt-get|dnf)$/m.exec(output) ?? [];
  return program === "apt-get" ? "apt" : program === "dnf" ? "dnf" : undefined;
}

/** @param code exit code of `sudo -n true` */
function sudoProblem(code: number | undefined): SudoProblem | undefined {
  if (code === 0) return undefined;
  // Minimal installations of Debian have no sudo.
  return code === 127 ? "sudo is not installed" : "sudo needs a password";
}

/** Authorizes a key for future logins. @returns the exit code of the script */
export async function authorizeKey(
  connection: SshConnection,
  program: string,
  publicKey: string,
): Promise<number | undefined> {
  // The program is not part of the command, because the login shell may be fish or tcsh.
  const { length } = new TextEncoder().encode(program);
  const command = `sh -c 'eval "$(head -c ${length})"'`;
  return (await runOn(connection, command, `${program}${publicKey}\n`)).code;
}

/** Runs a command. @returns its exit code, and the start of its standard output */
async function runOn(
  connection: SshConnection,
  command: string,
  input = "",
): Promise<{ readonly code: number | undefined; readonly output: string }> {
  const channel = await connection.run(command);
  const outputs = Promise.all([readStart(channel.stdout), readStart(channel.stderr)]);
  await channel.write(new TextEncoder().encode(input));
  channel.end();
  const { code } = await channel.exit;
  const [output] = await outputs;
  return { code, output };
}

/** Reads an output to its end, but keeps only its start. */
async function readStart(output: AsyncIterable<Uint8Array>): Promise<string> {
  let text = "";
  for await (const bytes of output) {
    if (text.length < maxOutput) text += new TextDecoder().decode(bytes);
  }
  return text;
}

/** Prints one line per node. Failures come last, where they are easy to see. */
export function printLoginTests(tests: readonly LoginTest[], terminal: Terminal): void {
  const width = Math.max(...tests.map(({ nodeName }) => nodeName.length));
  const failed = tests.filter(({ error }) => error !== undefined);
  for (
    const { nodeName, user = "", sudoProblem } of tests.filter((test) => !failed.includes(test))
  ) {
    const root = sudoProblem === undefined ? "" : `; ${sudoProblem}`;
    const label = sudoProblem === "sudo is not installed"
      ? styled(terminal, "yellow", "warning")
      : styled(terminal, "green", "ok");
    terminal.err(
      safe`  ${nodeName.padEnd(width)}  ${label}  logged in as ${user}${root}\n`,
    );
  }
  if (tests.some(({ sudoProblem }) => sudoProblem === "sudo is not installed")) {
    terminal.err(
      safe`    hint: hakube needs root; install sudo there, and allow this user to run it\n`,
    );
    terminal.err(safe`    hint: or log in as root: set sshLoginUser to root in the definition\n`);
  }
  for (const { nodeName, error } of failed) {
    const label = styled(terminal, "red", "failed");
    terminal.err(
      safe`  ${nodeName.padEnd(width)}  ${label}  ${error?.message ?? ""}\n`,
    );
    for (const hint of error?.hints ?? []) {
      terminal.err(safe`    hint: ${hint}\n`);
    }
  }
}

/**
 * Adds newly accepted host keys to those in the assets. It merges them under a lock, because another hakube process may
 * have added keys in the meantime.
 * @param staged files that contain the accepted keys
 */
export async function saveAcceptedKeys(
  staged: Pick<Files, "read">,
  ports: Pick<Ports, "files" | "clock">,
  assetsDirectory: string,
): Promise<void> {
  const path = join(assetsDirectory, assetPaths.knownHosts);
  const known = new Set(splitLines(await ports.files.read(path)));
  const accepted = splitLines(await staged.read(path)).filter((line) => !known.has(line));
  if (accepted.length === 0) return;
  await saveHostKeys(ports, assetsDirectory, accepted.map((line) => `${line}\n`));
}

function splitLines(bytes: Uint8Array | undefined): string[] {
  return new TextDecoder().decode(bytes).split("\n").filter((line) => line !== "");
}
