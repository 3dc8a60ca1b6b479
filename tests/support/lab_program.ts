import { join } from "node:path";
import { type ProgramResult, runProgram } from "./run_program.ts";

/**
 * Runs one of the lab's programs (`kubeadm`, `kubectl`, `containerd`, …), in the version that the lab's clusters use.
 * @throws Error with the command that builds it, when it is missing
 */
export async function runLabProgram(name: string, args: string[]): Promise<ProgramResult> {
  return await runProgram([await labProgram(name), ...args]);
}

/** The path of one of the lab's programs. @throws Error with the command that builds it, when it is missing */
export async function labProgram(name: string): Promise<string> {
  const cache = Deno.env.get("HAKUBE_LAB_CACHE") ??
    join(Deno.env.get("HOME") ?? "", ".cache/hakube-lab");
  const path = join(cache, "bin", name);
  try {
    await Deno.stat(path);
  } catch (cause) {
    throw new Error(
      `${path} is missing: run tests/lab/lab build --programs, or set HAKUBE_LAB_CACHE`,
      { cause },
    );
  }
  return path;
}
