import { hostname } from "node:os";
import { listenOnLoopback } from "./src/adapters/byte_streams.ts";
import { denoClock } from "./src/adapters/deno_clock.ts";
import { denoFiles, readStream } from "./src/adapters/deno_files.ts";
import { denoHttp } from "./src/adapters/deno_http.ts";
import { denoRandom } from "./src/adapters/deno_random.ts";
import { installedGit } from "./src/adapters/installed_git.ts";
import { lazyInstalledSsh, lazySsh } from "./src/adapters/lazy_ssh.ts";
import { terminalPrompter } from "./src/adapters/terminal_prompter.ts";
import { openUserTerminal, screenOf } from "./src/adapters/user_terminal.ts";
import { type CliContext, endingSignals } from "./src/cli/cli_context.ts";
import { runProgram } from "./src/cli/program.ts";
import { processTerminal } from "./src/cli/output/terminal.ts";
import { onSignals } from "./src/adapters/process_signals.ts";

/** The entry point, and the only place that connects the program to the outside world. */

const terminal = openUserTerminal();
const screen = screenOf(terminal);
// Only a program with all permissions may write to /dev/tty. Without these two, Deno loads no foreign code, and opens
// nothing else below /dev, /proc and /sys, such as the environment of this process for a definition that names it.
for (const name of ["ffi", "import"] as const) Deno.permissions.revokeSync({ name });

const context: CliContext = {
  ports: {
    files: denoFiles,
    git: installedGit,
    http: denoHttp,
    ssh: lazySsh(Deno.env.get("SSH_AUTH_SOCK")),
    installedSsh: lazyInstalledSsh(Deno.env.get("XDG_RUNTIME_DIR"), Deno.env.get("TMPDIR")),
    listen: listenOnLoopback,
    prompter: terminalPrompter(terminal),
    clock: denoClock,
    random: denoRandom,
  },
  screen,
  openTerminal: processTerminal,
  readInput: (maxBytes) => readStream(Deno.stdin.readable, maxBytes),
  startedBy: () => `${Deno.env.get("USER") ?? "unknown"}@${hostname()}`,
  onInterrupt: (handler) => onSignals(endingSignals, handler),
  exit: (code) => Deno.exit(code),
  environment: (name) => Deno.env.get(name),
};

/** Runs hakube and exits. The npm package calls it too (scripts/package/start.js). */
export async function main(): Promise<never> {
  // With these variables, the library `yaml` prints all that it parses, such as the keys in a kubeconfig.
  for (const name of ["LOG_TOKENS", "LOG_STREAM"]) Deno.env.delete(name);
  Deno.exit(await runProgram(Deno.args, context));
}

if (import.meta.main) await main();
