import { cleanEnvironment, hakubeCommand } from "../../scripts/hakube_command.ts";
import { Rig } from "./rig.ts";
import { type ProgramResult, runProgram } from "./run_program.ts";
import { type TerminalOptions, TerminalProcess } from "./terminal_process.ts";

/** Runs hakube as a process, for a user with a home of their own. The tests with a real sshd build on it. */
export class ProcessRig extends Rig {
  /**
   * @param directory the working directory of the user
   * @param home the directory with the user's `.ssh`
   */
  constructor(readonly directory: string, readonly home: string = directory) {
    super();
  }

  /** The start of a command line that runs hakube. */
  get command(): string[] {
    return hakubeCommand();
  }

  /** The environment for hakube, without the keys, known hosts and settings of the user who runs the test. */
  get environment(): Record<string, string> {
    return {
      ...cleanEnvironment(this.home),
      HAKUBE_TEST_RUNNER: "setsid",
      NO_COLOR: "1",
      TERM: "xterm",
    };
  }

  /** Runs hakube without a terminal. */
  hakube(...words: string[]): Promise<ProgramResult> {
    const settings = { cwd: this.directory, env: this.environment, clearEnv: true };
    return runProgram([...this.command, ...words], settings);
  }

  /** Starts hakube at a terminal. */
  atTerminal(words: readonly string[], options: Partial<TerminalOptions> = {}): TerminalProcess {
    const defaults = { cwd: this.directory, env: this.environment };
    return TerminalProcess.start([...this.command, ...words], { ...defaults, ...options });
  }
}
