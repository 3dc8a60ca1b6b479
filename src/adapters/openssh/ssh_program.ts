import { UsageError } from "../../errors.ts";
import { safe } from "../../safe_text.ts";

export interface SshResult {
  readonly code: number;
  readonly stdout: string;
  /** Truncated. */
  readonly stderr: string;
}

export interface SshRun {
  /** Whether `ssh` may ask questions at the terminal. */
  readonly interactive: boolean;
  /** Killed after this time; undefined for no limit. */
  readonly timeoutSeconds: number | undefined;
}

/** How much of an output is kept, in characters. */
const maxOutputLength = 64 * 1024;

/**
 * Environment for an `ssh` that must not ask questions. Every question goes to a program that fails, including
 * questions of the `ssh` that it starts for a jump host. LC_ALL=C makes system messages recognizable.
 */
const nonInteractive = { SSH_ASKPASS: "false", SSH_ASKPASS_REQUIRE: "force", LC_ALL: "C" };

/** Starts `ssh` in its own process group, where Ctrl-C at our terminal does not reach it. */
export function startSsh(args: readonly string[]): Deno.ChildProcess {
  return spawn(args, { env: nonInteractive, detached: true, stdin: "piped" });
}

/** Runs `ssh` at the user's terminal. @returns its exit code or signal */
export async function runSshAtTerminal(args: readonly string[]): Promise<Deno.CommandStatus> {
  const all = { stdin: "inherit", stdout: "inherit", stderr: "inherit" } as const;
  return await spawn(args, all).status;
}

/** Runs `ssh` until it exits or goes into the background. @returns undefined if it took too long */
export async function runSsh(
  args: readonly string[],
  { interactive, timeoutSeconds }: SshRun,
): Promise<SshResult | undefined> {
  const timeout = new AbortController();
  const process = spawn(args, {
    env: interactive ? { LC_ALL: "C" } : nonInteractive,
    detached: !interactive,
    stdin: "null",
    signal: timeout.signal,
  });
  const stdout = new OutputText(process.stdout);
  // `ssh` asks at the terminal. What it prints before a question explains the question.
  const stderr = new OutputText(process.stderr, interactive ? printSshLine : undefined);
  // A process in the background, or a proxy command, may keep the pipes open after `ssh` has exited.
  const stopReading = async () => {
    await Promise.all([stdout.stop(), stderr.stop()]);
  };
  timeout.signal.addEventListener("abort", stopReading);
  const timer = timeoutSeconds && setTimeout(() => timeout.abort(), timeoutSeconds * 1000);
  try {
    const { code } = await process.status;
    if (timeout.signal.aborted) return undefined;
    if (code === 0) await stopReading();
    return { code, stdout: await stdout.text, stderr: await stderr.text };
  } finally {
    clearTimeout(timer);
  }
}

function spawn(args: readonly string[], options: Deno.CommandOptions): Deno.ChildProcess {
  const piped = { stdout: "piped", stderr: "piped" } as const;
  const env = { ...withoutLoaderSettings(), ...options.env };
  try {
    return new Deno.Command("ssh", { ...piped, ...options, env, args: [...args] }).spawn();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    throw new UsageError("--ssh-transport openssh needs the program ssh, which is not installed", [
      "on Debian or Ubuntu, run: sudo apt-get install openssh-client",
      "or remove --ssh-transport to use hakube's own SSH client",
    ], { cause: error });
  }
}

/** Empties variables such as LD_LIBRARY_PATH, because they could load other code into `ssh`. */
function withoutLoaderSettings(): Record<string, string> {
  const names = Object.keys(Deno.env.toObject()).filter((name) => /^\s*(DY)?LD_/i.test(name));
  return Object.fromEntries(names.map((name) => [name, ""]));
}

/** Marks the line, because the banner of a server could look like a message of hakube. */
function printSshLine(line: string): void {
  Deno.stderr.writeSync(new TextEncoder().encode(String(safe`ssh: ${line}\n`)));
}

/** Collects the text of a pipe that may stay open. */
class OutputText {
  /** Resolves when the pipe ends, or after {@link stop}. */
  readonly text: Promise<string>;
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;

  /** @param onLine receives each line */
  constructor(stream: ReadableStream<Uint8Array>, onLine: (line: string) => void = () => {}) {
    this.#reader = stream.getReader();
    this.text = this.#read(onLine);
  }

  /** Stops reading. What was read so far is kept. */
  async stop(): Promise<void> {
    await this.#reader.cancel();
  }

  async #read(onLine: (line: string) => void): Promise<string> {
    const decoder = new TextDecoder();
    let text = "";
    let line = "";
    for (let next; !(next = await this.#reader.read()).done;) {
      const chunk = decoder.decode(next.value, { stream: true });
      if (text.length < maxOutputLength) text += chunk;
      const lines = (line + chunk).split("\n");
      line = lines.pop() ?? "";
      for (const complete of lines) onLine(complete);
    }
    if (line !== "") onLine(line);
    return text;
  }
}
