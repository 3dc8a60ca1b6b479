import { type ProgramResult, runProgram } from "../../support/run_program.ts";

/** Time and memory of a process, including its child processes. */
export interface Measurement {
  /** Seconds from start to exit. */
  readonly wall: number;
  /** User and system CPU time in seconds. Other programs affect it less than `wall`. */
  readonly cpu: number;
  /** The highest memory use of a single process, in MB. */
  readonly megabytes: number;
}

/** Measurements by name. */
export type Samples = ReadonlyMap<string, readonly Measurement[]>;

/** Collects {@link Samples}. */
export class Sampler {
  readonly #samples = new Map<string, Measurement[]>();

  /**
   * @param cwd working directory of the programs
   * @param env their complete environment
   */
  constructor(
    private readonly cwd: string,
    private readonly env: Readonly<Record<string, string>>,
  ) {}

  get samples(): Samples {
    return this.#samples;
  }

  /** Measures a program once. @throws Error with the program's output if it fails, or does not print `expected` */
  async take(name: string, command: readonly string[], expected?: RegExp): Promise<void> {
    const measurements = this.#samples.get(name) ?? [];
    this.#samples.set(name, measurements);
    measurements.push(await measure(command, this.cwd, this.env, expected));
  }
}

/**
 * Runs a program with exactly this environment, and measures it.
 * @throws Error with the program's output if it fails, or does not print `expected`
 */
export async function measure(
  command: readonly string[],
  cwd: string,
  env: Readonly<Record<string, string>>,
  expected?: RegExp,
): Promise<Measurement> {
  const start = performance.now();
  const result = await runProgram(timed(command), { cwd, env, clearEnv: true });
  // GNU time only measures hundredths of a second.
  const wall = (performance.now() - start) / 1000;
  return { ...measurementOf(command, result, expected), wall };
}

/** The command line that runs a program under GNU time. */
export function timed(command: readonly string[]): string[] {
  return ["/usr/bin/time", "--quiet", "--format=\\n%e %U %S %M", ...command];
}

/**
 * Reads the result of a {@link timed} program.
 * @throws Error with the program's output if it has failed, or has not printed `expected`
 */
export function measurementOf(
  command: readonly string[],
  { code, stdout, stderr }: ProgramResult,
  expected?: RegExp,
): Measurement {
  const output = stdout + stderr;
  if (code !== 0 || expected?.test(output) === false) {
    const problem = code === 0 ? `did not print ${expected}` : `exit code ${code}`;
    throw new Error(`${command.join(" ")}: ${problem}\n${output}`);
  }
  const numbers = (stderr.trimEnd().split("\n").at(-1) ?? "").split(" ").map(Number);
  const [wall = NaN, user = NaN, system = NaN, kibibytes = NaN] = numbers;
  return { wall, cpu: user + system, megabytes: kibibytes * 1024 / 1e6 };
}
