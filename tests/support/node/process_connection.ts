import type { SshChannel, SshConnection } from "../../../src/ports.ts";

/** A connection that runs commands locally, for tests that do not need SSH. */
export interface ProcessConnection extends SshConnection {
  /** The process IDs of all commands. */
  readonly pids: readonly number[];
}

/** @param enter the start of each command line, for example to enter a namespace */
export function processConnection(enter: readonly string[]): ProcessConnection {
  const [program = "/bin/bash", ...before] = [...enter, "/bin/bash"];
  const pids: number[] = [];
  return {
    user: "root",
    pids,
    run(command) {
      const child = new Deno.Command(program, {
        args: [...before, "-c", command],
        stdin: "piped",
        stdout: "piped",
        stderr: "piped",
      }).spawn();
      pids.push(child.pid);
      return Promise.resolve(processChannel(child));
    },
    forward: () => Promise.reject(new Error("unexpected forwarding")),
    interactive: () => Promise.reject(new Error("not interactive")),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

function processChannel(child: Deno.ChildProcess): SshChannel {
  const stdin = child.stdin.getWriter();
  return {
    stdout: child.stdout,
    stderr: child.stderr,
    write: (bytes) => stdin.write(bytes),
    end: () => void stdin.close().catch(() => {}),
    exit: child.status.then(({ code, signal }) => ({ code, signal: signal ?? undefined })),
  };
}
