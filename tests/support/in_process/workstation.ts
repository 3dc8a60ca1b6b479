import { type ProgramEnvironment, runInProcess } from "../fakes/cli_context.ts";
import { Rig } from "../rig.ts";
import type { ProgramResult } from "../run_program.ts";

/** Runs commands that need no node in the test's process. `SimulatedCluster` is the same with nodes. */
export class Workstation extends Rig {
  constructor(readonly environment: ProgramEnvironment) {
    super();
  }

  hakube(...words: string[]): Promise<ProgramResult> {
    return runInProcess(words, this.environment);
  }
}
