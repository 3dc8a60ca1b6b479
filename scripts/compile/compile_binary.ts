import { DenoError, runDeno } from "./run_deno.ts";
import { runsOn } from "./runs_on.ts";
import type { Target } from "./targets.ts";

/**
 * The binary's permissions, which `deno compile` embeds. Files and the network cannot be restricted, because definitions
 * are in any directory, and nodes have any address. Questions go to /dev/tty, which Deno opens only with all permissions.
 * main.ts gives up those for foreign code right afterwards.
 */
const permissions = ["--no-prompt", "--allow-all"];

/** How Deno runs hakube. scripts/package/hakube has the same options, except for the first. */
export const runtimeOptions: readonly string[] = [
  // The cache file has a predictable name in the temporary directory: a risk for a tool that root may run.
  "--no-code-cache",
  // With its defaults, V8 lets garbage pile up. That does not make hakube faster, but needs much more memory.
  "--v8-flags=--max-semi-space-size=4,--heap-growing-percent=30",
  ...permissions,
];

/**
 * Compiles the files that {@link stageProgram} prepared.
 * @param deno the Deno to compile with; it uses the runtime in DENORT_BIN, or downloads its own
 * @param target undefined for this machine
 * @throws DenoError
 */
export async function compileBinary(
  stage: string,
  { deno, program, target, output }: {
    deno: string;
    program: readonly string[];
    target: Target | undefined;
    output: string;
  },
): Promise<void> {
  // Renamed when complete, so that running processes keep the old binary and no partial one is visible.
  const newFile = `${output}.new`;
  await runDeno(deno, [
    ...["compile", "--quiet", "--no-check"],
    ...runtimeOptions,
    ...(target === undefined ? [] : [`--target=${target.triple}`]),
    ...["--output", newFile],
    ...program,
  ], stage);
  // Deno takes the runtime in DENORT_BIN for every target, and does not look at its processor.
  if (target !== undefined && !await runsOn(target, newFile)) {
    await Deno.remove(newFile);
    throw new DenoError(`the runtime is not for ${target.name}; is DENORT_BIN set?`);
  }
  await Deno.rename(newFile, output);
}
