import type { WindowSize } from "../../src/cli/output/terminal.ts";

export interface TerminalOptions {
  readonly cwd: string;
  readonly env: Record<string, string>;
  /** Default: unknown. */
  readonly window?: WindowSize;
  /** After this many seconds the program is killed, because it hangs. Default: 90. */
  readonly deadline?: number;
}

/** A program that runs at a terminal of script(1). Tests read its output and press keys. */
export class TerminalProcess implements AsyncDisposable {
  readonly #process: Deno.ChildProcess;
  readonly #keyboard: WritableStreamDefaultWriter<Uint8Array>;
  readonly #screen: AsyncIterator<string>;
  readonly #timer: ReturnType<typeof setTimeout>;
  /** Output that {@link until} has not returned yet. */
  #pending = "";
  /** All output, with control sequences. */
  #raw = "";
  /** The common start of the names of two files: one with the program's process ID, one with its terminal. */
  readonly #files: string;

  private constructor(process: Deno.ChildProcess, files: string, deadline: number) {
    this.#process = process;
    this.#files = files;
    this.#keyboard = process.stdin.getWriter();
    this.#screen = process.stdout.pipeThrough(new TextDecoderStream())[Symbol.asyncIterator]();
    this.#timer = setTimeout(() => process.kill("SIGKILL"), deadline * 1000);
  }

  /** @param command a program and its arguments, without single quotes */
  static start(
    command: readonly string[],
    { cwd, env, window, deadline = 90 }: TerminalOptions,
  ): TerminalProcess {
    const words = command.map((word) => `'${word}'`).join(" ");
    const files = `${cwd}/terminal-${crypto.randomUUID()}`;
    const size = window === undefined ? "" : `stty ${sttySize(window)}; `;
    const prelude = `${size}echo $$ >${files}.pid; tty >${files}.tty; `;
    const args = ["--quiet", "--return", "--command", `${prelude}exec ${words}`, "/dev/null"];
    const process = new Deno.Command("script", {
      cwd,
      env,
      args,
      clearEnv: true,
      stdin: "piped",
      stdout: "piped",
    }).spawn();
    return new TerminalProcess(process, files, deadline);
  }

  /**
   * Waits until the program prints a text.
   * @returns the output up to the end of the text
   * @throws Error when the program exits first
   */
  async until(text: string): Promise<string> {
    while (!this.#pending.includes(text)) {
      const { value, done } = await this.#screen.next();
      if (done) throw new Error(`expected "${text}", but the output was: ${this.#pending}`);
      this.#take(value);
    }
    const end = this.#pending.indexOf(text) + text.length;
    const output = this.#pending.slice(0, end);
    this.#pending = this.#pending.slice(end);
    return output;
  }

  async type(keys: string): Promise<void> {
    await this.#keyboard.write(new TextEncoder().encode(keys));
  }

  /** All output so far, with control sequences. */
  get raw(): string {
    return this.#raw;
  }

  async resize(window: WindowSize): Promise<void> {
    const tty = (await Deno.readTextFile(`${this.#files}.tty`)).trim();
    const args = ["-F", tty, ...sttySize(window).split(" ")];
    const { success } = await new Deno.Command("stty", { args }).output();
    if (!success) throw new Error(`cannot resize ${tty}`);
  }

  async signal(signal: Deno.Signal): Promise<void> {
    Deno.kill(Number(await Deno.readTextFile(`${this.#files}.pid`)), signal);
  }

  /** Waits until the program exits. @returns its exit code and the rest of its output */
  async end(): Promise<{ readonly code: number; readonly output: string }> {
    for (let next; !(next = await this.#screen.next()).done;) {
      this.#take(next.value);
    }
    const { code } = await this.#process.status;
    clearTimeout(this.#timer);
    await this.#keyboard.close().catch(() => {});
    return { code, output: this.#pending };
  }

  #take(text: string): void {
    this.#raw += text;
    this.#pending += withoutControls(text);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      this.#process.kill("SIGTERM");
    } catch (error) {
      // It has already exited.
      if (!(error instanceof TypeError)) throw error;
    }
    await this.end();
  }
}

function sttySize({ columns, rows }: WindowSize): string {
  return `cols ${columns} rows ${rows}`;
}

/** Removes control sequences. */
function withoutControls(text: string): string {
  // deno-lint-ignore no-control-regex -- the pattern must match control characters
  return text.replaceAll(/\x1b\[[0-9;?]*[A-Za-z]/g, "").replaceAll("\r\n", "\n");
}
