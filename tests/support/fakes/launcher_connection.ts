import type { SshConnection } from "../../../src/ports.ts";

/** The output of the launcher on a machine. */
export interface LauncherOutput {
  readonly stdout: Iterable<string>;
  readonly stderr?: string;
}

/** Connects to a machine that answers every command with this output, and waits until it is disconnected. */
export function launcherConnection({ stdout, stderr = "" }: LauncherOutput): {
  readonly connection: SshConnection;
  /** Whether the command's input was closed. */
  readonly ended: () => boolean;
} {
  let isEnded = false;
  const connection: SshConnection = {
    user: "admin",
    run: () =>
      Promise.resolve({
        stdout: encoded(stdout),
        stderr: encoded([stderr]),
        write: () => Promise.resolve(),
        end: () => {
          isEnded = true;
        },
        exit: Promise.resolve({ code: 1, signal: undefined }),
      }),
    forward: () => Promise.reject(new Error("unexpected forwarding")),
    interactive: () => Promise.reject(new Error("unexpected interactive shell")),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  return { connection, ended: () => isEnded };
}

async function* encoded(texts: Iterable<string>): AsyncGenerator<Uint8Array> {
  for (const text of texts) yield new TextEncoder().encode(text);
}
