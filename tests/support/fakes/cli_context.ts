import { fileURLToPath } from "node:url";
import { setImmediate } from "node:timers/promises";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { installedGit } from "../../../src/adapters/installed_git.ts";
import type { CliContext } from "../../../src/cli/cli_context.ts";
import { runProgram } from "../../../src/cli/program.ts";
import type { Files, Http, Ports, Prompter, Screen, Ssh } from "../../../src/ports.ts";
import { FakeTerminal } from "./fake_terminal.ts";
import { FixedClock } from "./fixed_clock.ts";
import { MemoryFiles } from "./memory_files.ts";
import { SeededRandom } from "./seeded_random.ts";
import { noTerminal } from "./typing_prompter.ts";

const templates = fileURLToPath(new URL("../../../templates/", import.meta.url));

/** A test can run hundreds of commands, and each one reads the whole library. */
const readTemplates = new Map<string, Uint8Array | undefined>();

/** A file system in memory that also contains hakube's templates. */
export class ProgramFiles extends MemoryFiles {
  override async read(path: string): Promise<Uint8Array | undefined> {
    if (!path.startsWith(templates)) return await super.read(path);
    if (!readTemplates.has(path)) readTemplates.set(path, await denoFiles.read(path));
    return readTemplates.get(path)?.slice();
  }

  override list(path: string): Promise<string[]> {
    return path.startsWith(templates) ? denoFiles.list(path) : super.list(path);
  }
}

export interface ProgramResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Everything outside the program that a test can replace. */
export interface ProgramEnvironment {
  readonly files?: Files;
  readonly stdin?: string;
  /** Replaces `stdin`. */
  readonly readInput?: CliContext["readInput"];
  readonly environment?: Readonly<Record<string, string>>;
  /** Default: there is no terminal. */
  readonly prompter?: Prompter;
  /** Default: all streams lead to the terminal of the prompter, if it has one. */
  readonly screen?: Screen;
  /** Default: the result has the output. */
  readonly openTerminal?: CliContext["openTerminal"];
  /** The fixed time of the clock. */
  readonly now?: string;
  /** Default: no machine can be reached. */
  readonly ssh?: Ssh;
  /** Default: no server can be reached. */
  readonly http?: Http;
  /** Default: the same bytes in each command. */
  readonly random?: Ports["random"];
}

/** Runs hakube in this process, without a terminal and without a network. */
export async function runInProcess(
  args: readonly string[],
  {
    files = new ProgramFiles(),
    stdin = "",
    readInput = () => Promise.resolve(new TextEncoder().encode(stdin)),
    environment = { HOME: "/home/me", USER: "me" },
    prompter = noTerminal,
    screen = screenFor(prompter),
    openTerminal,
    now,
    ssh = noNetwork,
    http = { get: rejectConnection },
    random = new SeededRandom(),
  }: ProgramEnvironment,
): Promise<ProgramResult> {
  const terminal = new FakeTerminal();
  const context: CliContext = {
    ports: { ...offlinePorts(files, now), ssh, http, prompter, random },
    screen,
    openTerminal: openTerminal ?? (() => terminal),
    readInput,
    startedBy: () => "me@here",
    onInterrupt: () => () => {},
    exit: (code) => {
      throw new Error(`exit ${code}`);
    },
    environment: (name) => environment[name],
  };
  const code = await runProgram(
    args,
    args[0] === "tunnel" ? stoppedWhenReady(context, terminal) : context,
  );
  return { code, stdout: terminal.stdout, stderr: terminal.stderr };
}

function screenFor({ interactive }: Prompter): Screen {
  const show = () => Promise.resolve();
  return { hasInput: interactive, hasMessages: interactive, show };
}

/** Only a signal ends a tunnel. Its pauses must let other work run, so they take a moment of real time. */
function stoppedWhenReady(context: CliContext, terminal: FakeTerminal): CliContext {
  let interrupt = (_: "SIGINT"): void => {};
  context.ports.clock.sleep = async () => {
    await setImmediate();
    if (/leads to|Tunnel/.test(terminal.stdout + terminal.stderr)) interrupt("SIGINT");
  };
  const onInterrupt: CliContext["onInterrupt"] = (handler) => {
    interrupt = handler;
    return () => {};
  };
  return { ...context, onInterrupt };
}

/** Ports without a terminal and without a network. @param now the fixed time of the clock */
export function offlinePorts(files: Files, now?: string): Ports {
  return {
    files,
    // Only files on a real disk can be in a repository.
    git: installedGit,
    http: { get: rejectConnection },
    ssh: noNetwork,
    installedSsh: { connect: rejectConnection },
    listen: () => Promise.resolve({ [Symbol.dispose]: () => {} }),
    prompter: noTerminal,
    clock: new FixedClock(now),
    random: new SeededRandom(),
  };
}

const rejectConnection = (): Promise<never> =>
  Promise.reject(new Error("tried to connect to a machine"));

export const noNetwork: Ssh = {
  connect: rejectConnection,
  readLoginKey: rejectConnection,
  parseLoginKey: rejectConnection,
  agentKeys: () => Promise.resolve([]),
};
