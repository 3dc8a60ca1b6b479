import type { ProgramResult } from "../../../support/run_program.ts";

/** Running machines: the masters m0, m1 and m2, and the worker w0. Disposing the site deletes them. */
export interface Site extends AsyncDisposable {
  /** A definition with hakube's defaults, except for what these machines need. */
  readonly definition: object;
  /** The start of a command line that runs a program where it can reach the machines. */
  readonly enter: readonly string[];
  /** Whether programs run much slower than on a server, so that the test must wait longer. */
  readonly isSlow: boolean;
  /** Runs a shell command as root. */
  run(name: string, command: string): Promise<ProgramResult>;
  cutPower(name: string): Promise<void>;
  /** Starts a machine that is off, with an empty disk and a new host key. */
  replace(name: string): Promise<void>;
}

export const nodeNames = ["m0", "m1", "m2", "w0"] as const;
