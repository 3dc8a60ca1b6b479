import { exitCodeOf, reportError } from "../../../src/cli/output/error_report.ts";
import { type ConnectionFailure, type ErrorKind, HakubeError } from "../../../src/errors.ts";
import { type ProgramEnvironment, type ProgramFiles, runInProcess } from "../fakes/cli_context.ts";
import { FakeTerminal } from "../fakes/fake_terminal.ts";

/** An error as a user sees it. */
export interface Provoked {
  /** The output on a terminal. */
  readonly text: string;
  readonly code: number;
  readonly kind: ErrorKind | "bug";
  /** Only for connection errors. */
  readonly failure?: ConnectionFailure | undefined;
}

/** Triggers an error. */
export interface Provocation {
  /** Describes the situation. It becomes a heading in the catalogue. */
  readonly title: string;
  readonly provoke: () => Promise<Provoked>;
}

/** Triggers an error with a command. */
export function byCommand(
  title: string,
  args: readonly string[],
  environment: ProgramEnvironment | (() => Promise<ProgramEnvironment>) = {},
): Provocation {
  return {
    title,
    provoke: async () => {
      const options = typeof environment === "function" ? await environment() : environment;
      const { code, stderr } = await runInProcess(args, options);
      const json = await runInProcess([...args, "--json"], options);
      return { text: stderr, code, kind: JSON.parse(json.stdout).error };
    },
  };
}

/** Triggers an error with a function call. */
export function byCall(title: string, call: () => unknown): Provocation {
  return {
    title,
    provoke: async () => {
      const error = await errorFrom(call);
      if (!(error instanceof HakubeError)) throw error;
      const terminal = new FakeTerminal();
      reportError(error, terminal, { json: false });
      const failure = "failure" in error ? error.failure as ConnectionFailure : undefined;
      return { text: terminal.stderr, code: exitCodeOf(error), kind: error.kind, failure };
    },
  };
}

/** Returns the error that a call throws or returns. */
async function errorFrom(call: () => unknown): Promise<unknown> {
  try {
    return await call();
  } catch (error) {
    return error;
  }
}

/** Writes a file that only its owner can read. */
export function secretFile(files: ProgramFiles, path: string, text: string, mode = 0o600): void {
  files.files.set(path, { bytes: new TextEncoder().encode(text), mode });
}
