import { hakubeCommand } from "../../scripts/hakube_command.ts";

export interface ProgramResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface ProgramSettings {
  readonly cwd?: string;
  /** Variables to add to the environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** Whether to set no other variables than {@link env}. */
  readonly clearEnv?: boolean;
  /** Default: empty. */
  readonly stdin?: string;
}

/**
 * Runs a program and waits for it.
 * @param command the program and its arguments
 */
export async function runProgram(
  [program = "", ...args]: readonly string[],
  { stdin, ...settings }: ProgramSettings = {},
): Promise<ProgramResult> {
  const hakube = hakubeCommand().at(-1) ?? "";
  const child = new Deno.Command(program, {
    args,
    ...settings,
    // hakube would ask its questions at the terminal of the person who runs the tests.
    detached: [program, ...args].some((word) => word.includes(hakube)),
    stdin: stdin === undefined ? "null" : "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const output = child.output();
  if (stdin !== undefined) {
    const writer = child.stdin.getWriter();
    // A program that does not read its standard input may have exited already.
    await writer.write(new TextEncoder().encode(stdin)).then(() => writer.close()).catch(() => {});
  }
  const { code, stdout, stderr } = await output;
  const decoder = new TextDecoder();
  return { code, stdout: decoder.decode(stdout), stderr: decoder.decode(stderr) };
}

/**
 * Runs a program that must succeed.
 * @returns its standard output
 * @throws Error with its complete output if it fails
 */
export async function outputOf(
  command: readonly string[],
  settings: ProgramSettings = {},
): Promise<string> {
  const { code, stdout, stderr } = await runProgram(command, settings);
  if (code !== 0) throw new Error(`${command.join(" ")}: exit code ${code}\n${stderr}${stdout}`);
  return stdout;
}
