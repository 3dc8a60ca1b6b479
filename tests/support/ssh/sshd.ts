import { userInfo } from "node:os";
import type { HostKey, SshTarget } from "../../../src/ports.ts";
import { outputOf, runProgram } from "../run_program.ts";

export interface SshdOptions {
  /**
   * One host key is created for each type. A type is one of ssh-keygen's, optionally with the number of bits after a
   * colon. Default: ed25519.
   */
  readonly hostKeyTypes?: readonly string[];
  /** Additional lines for sshd_config. */
  readonly config?: readonly string[];
  /** Listen on all addresses of this machine, but accept only local clients. */
  readonly everyAddress?: boolean;
  /** The start of the command line, for example to run sshd in a node. */
  readonly enter?: readonly string[];
}

/** OpenSSH's sshd on a free port of 127.0.0.1, with its own host keys and authorized keys. */
export interface TestSshd extends AsyncDisposable {
  readonly port: number;
  /** A directory for the test's files. It is removed with the sshd. */
  readonly directory: string;
  /** The login: as the user who runs the test. */
  readonly target: SshTarget;
  /** Public host keys (base64) by type, for example `ssh-ed25519`. */
  readonly hostKeys: ReadonlyMap<string, string>;
  /** Authorizes a key. @param publicKey the text of a `.pub` file */
  authorize(publicKey: string): Promise<void>;
}

const sshdProgram = "/usr/sbin/sshd";

/** Since 9.8, OpenSSH refuses connections from an address for some seconds after failed logins. Tests cannot wait. */
async function withoutPenalties(): Promise<string[]> {
  const { stderr } = await runProgram(["ssh", "-V"]);
  const version = Number(/OpenSSH_(\d+\.\d+)/.exec(stderr)?.[1]);
  return version >= 9.8 ? ["PerSourcePenalties no"] : [];
}

/**
 * Creates a key pair.
 * @param args for ssh-keygen, for example `["-t", "rsa", "-b", "3072"]`; by default without a passphrase
 * @returns the public key
 */
export async function makeKey(path: string, ...args: string[]): Promise<string> {
  const passphrase = args.includes("-N") ? [] : ["-N", ""];
  await outputOf(["ssh-keygen", "-q", ...passphrase, ...args, "-f", path]);
  return await Deno.readTextFile(`${path}.pub`);
}

/** Accepts only the host keys of a test's sshd. */
export function trustOnly(sshd: TestSshd): (key: HostKey) => void {
  return (key) => {
    if (sshd.hostKeys.get(key.type) !== key.base64) throw new Error(`wrong host key ${key.type}`);
  };
}

/** Starts an sshd. Resolves when it listens. */
export async function startSshd(options: SshdOptions = {}): Promise<TestSshd> {
  const directory = await Deno.makeTempDir({ prefix: "hakube-sshd-" });
  const hostKeys = new Map<string, string>();
  const paths = (options.hostKeyTypes ?? ["ed25519"]).map((type) => `${directory}/host_${type}`);
  for (const [index, type] of (options.hostKeyTypes ?? ["ed25519"]).entries()) {
    const [name = "", bits] = type.split(":");
    const size = bits === undefined ? [] : ["-b", bits];
    const fields = (await makeKey(paths[index] ?? "", "-t", name, ...size)).split(" ");
    hostKeys.set(fields[0] ?? "", fields[1] ?? "");
  }
  await Deno.writeTextFile(`${directory}/authorized_keys`, "", { mode: 0o600 });
  // sshd uses this as its root directory until a user has logged in.
  if (Deno.uid() === 0) await Deno.mkdir("/run/sshd", { recursive: true, mode: 0o755 });
  const { config = [], everyAddress = false, enter = [] } = options;
  const { port, stop } = await listen(enter, directory, paths, [
    ...config,
    ...(everyAddress ? ["AllowUsers *@127.0.0.0/8"] : []),
    `ListenAddress ${everyAddress ? "0.0.0.0" : "127.0.0.1"}`,
  ]);
  const user = userInfo().username;
  return {
    port,
    directory,
    target: { nodeName: "node0", host: "127.0.0.1", port, user },
    hostKeys,
    authorize: (publicKey) =>
      Deno.writeTextFile(`${directory}/authorized_keys`, publicKey, { append: true }),
    async [Symbol.asyncDispose]() {
      await stop();
      await Deno.remove(directory, { recursive: true });
    },
  };
}

/** Another test may take the free port before sshd does. In that case, try again. */
async function listen(
  enter: readonly string[],
  directory: string,
  hostKeys: readonly string[],
  config: readonly string[],
): Promise<{ readonly port: number; readonly stop: () => Promise<void> }> {
  for (let attempt = 1; attempt <= 5; attempt++) {
    const port = freePort();
    await Deno.writeTextFile(
      `${directory}/sshd_config`,
      [
        // Must come before the addresses, which use it.
        `Port ${port}`,
        ...config,
        ...hostKeys.map((path) => `HostKey ${path}`),
        `AuthorizedKeysFile ${directory}/authorized_keys`,
        `PidFile ${directory}/sshd.pid`,
        "StrictModes no",
        "UsePAM no",
        "PasswordAuthentication no",
        "KbdInteractiveAuthentication no",
        "PermitRootLogin yes",
        // Makes bash think that it is not the outermost shell, so it skips the user's .bashrc.
        "SetEnv SHLVL=1",
        ...await withoutPenalties(),
        "",
      ].join("\n"),
    );
    const args = ["-D", "-e", "-f", `${directory}/sshd_config`];
    const process = spawnSshd([...enter, sshdProgram, ...args]);
    const log = process.stderr.pipeThrough(new TextDecoderStream()).getReader();
    const output = await untilListening(log);
    if (output === undefined) {
      const drained = drain(log);
      const stop = async (): Promise<void> => {
        kill(process);
        await process.status;
        await log.cancel();
        await drained;
      };
      return { port, stop };
    }
    await process.status;
    if (!output.includes("Address already in use")) {
      throw new Error(`sshd did not start: ${output}`);
    }
  }
  throw new Error("no free port for sshd");
}

function kill(process: Deno.ChildProcess): void {
  try {
    process.kill("SIGTERM");
  } catch (error) {
    // It has already exited with its node.
    if (!(error instanceof TypeError)) throw error;
  }
}

function spawnSshd([program = "", ...args]: readonly string[]): Deno.ChildProcess {
  try {
    return new Deno.Command(program, { args, stdin: "null", stdout: "null", stderr: "piped" })
      .spawn();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    throw new Error(`this test needs ${sshdProgram}: apt-get install openssh-server`);
  }
}

/** Returns a port that is free right now. */
export function freePort(): number {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  return listener.addr.port;
}

/** Reads sshd's log until it listens. @returns undefined, or the log if sshd exited */
async function untilListening(
  log: ReadableStreamDefaultReader<string>,
): Promise<string | undefined> {
  let output = "";
  while (!/Server listening on (127\.0\.0\.1|0\.0\.0\.0) /.test(output)) {
    const { value, done } = await log.read();
    if (done) return output;
    output += value;
  }
  return undefined;
}

/** Keeps reading, so that sshd never blocks on a full pipe. Returns when sshd exits or the reader is cancelled. */
async function drain(log: ReadableStreamDefaultReader<string>): Promise<void> {
  while (!(await log.read()).done);
}

/**
 * Defines a test that opens SSH connections. ssh2 never finishes a connection's ciphers. Deno before 2.9 reports them
 * as leaked resources, although they are garbage-collected.
 */
export function sshTest(name: string, fn: () => Promise<void>): void {
  Deno.test({ name, fn, sanitizeResources: !Deno.version.deno.startsWith("2.6.") });
}
