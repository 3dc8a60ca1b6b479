import {
  type ProgramEnvironment,
  ProgramFiles,
  type ProgramResult,
  runInProcess,
} from "../fakes/cli_context.ts";

export interface InitResult extends ProgramResult {
  readonly files: ProgramFiles;
  /** Paths of new files. */
  readonly added: readonly string[];
}

/**
 * Runs `hakube init` in this process.
 * @param texts the existing files
 */
export async function runInit(
  args: readonly string[],
  texts: Readonly<Record<string, string>> = {},
  surroundings: ProgramEnvironment = {},
): Promise<InitResult> {
  const files = new ProgramFiles();
  await files.makeDirectory("/home/me/.ssh", 0o700);
  for (const [path, text] of Object.entries(texts)) {
    await files.writeAtomically(path, new TextEncoder().encode(text), 0o600);
  }
  const result = await runInProcess(["init", ...args], { files, ...surroundings });
  const added = [...files.files.keys()].filter((path) => !Object.hasOwn(texts, path));
  return { ...result, files, added };
}

/** Reads a file that `hakube init` wrote. */
export async function textOf(files: ProgramFiles, path = "cluster.json"): Promise<string> {
  return new TextDecoder().decode(await files.read(path));
}
