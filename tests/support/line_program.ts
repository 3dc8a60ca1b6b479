import { LineReader } from "../../src/runs/remote_script.ts";

/** A program that reads and writes lines. */
export interface LineProgram extends AsyncDisposable {
  /** Sends a line. @returns the next line of its output */
  ask(line: string): Promise<string>;
  /** Reads lines until one matches. @throws Error if the program exits first */
  until(pattern: RegExp): Promise<string>;
}

/**
 * Starts a program. It must exit when its standard input closes or on SIGTERM. The output includes standard error.
 * @param seconds when to stop it, so that a test does not wait forever
 */
export function startLineProgram(words: readonly string[], seconds = 60): LineProgram {
  const program = words.join(" ");
  const args = ["-c", 'exec timeout "$0" "$@" 2>&1', `${seconds}`, ...words];
  const child = new Deno.Command("/bin/sh", { args, stdin: "piped", stdout: "piped" }).spawn();
  const output = new LineReader(child.stdout);
  const input = child.stdin.getWriter();
  const until = async (pattern: RegExp): Promise<string> => {
    for (let line; (line = await output.line()) !== undefined;) {
      if (pattern.test(line)) return line;
    }
    throw new Error(`${program} exited before it printed ${pattern}`);
  };
  return {
    until,
    async ask(line) {
      await input.write(new TextEncoder().encode(`${line}\n`));
      return await until(/^/);
    },
    async [Symbol.asyncDispose]() {
      await input.close().catch(() => {});
      try {
        child.kill("SIGTERM");
      } catch (error) {
        // It has already exited.
        if (!(error instanceof TypeError)) throw error;
      }
      await Array.fromAsync(output.rest());
      await child.status;
    },
  };
}
