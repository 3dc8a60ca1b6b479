import { type ProgramResult, runProgram } from "../run_program.ts";

/** The Debian package of each program. */
const packages = { bash: "bash", shellcheck: "shellcheck" } as const;

/**
 * Runs bash or shellcheck. A missing program is an error: otherwise scripts would count as good without a check.
 * @throws Error with the package to install
 */
export async function runShellProgram(
  name: keyof typeof packages,
  args: readonly string[],
): Promise<ProgramResult> {
  try {
    return await runProgram([name, ...args]);
  } catch (cause) {
    if (!(cause instanceof Deno.errors.NotFound)) throw cause;
    throw new Error(`${name} is missing: apt-get install ${packages[name]}`, { cause });
  }
}
