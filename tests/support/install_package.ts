import { join } from "node:path";
import { outputOf } from "./run_program.ts";
import { cloneRepository } from "./clone_repository.ts";

/** Git needs the last three for its own scripts. */
const neededPrograms = ["node", "npm", "git", "sh", "basename", "sed", "uname"];

/** What `npm install --global` gets: a Git URL, or the file that `npm pack` writes. */
export type PackageSource = "git" | "pack";

/**
 * Installs hakube with npm from a temporary clone, then deletes the clone. npm finds no Deno and no compiler.
 * @param directory an absolute path; the caller removes it
 * @param options more options for `npm install`
 * @returns the path of the `hakube` command, for example for `HAKUBE_BIN`
 */
export async function installPackage(
  source: PackageSource,
  directory: string,
  options: readonly string[] = [],
): Promise<string> {
  const work = join(directory, "work");
  const clone = join(work, "clone");
  await cloneRepository(clone);
  const tools = await linkPrograms(join(work, "bin"), neededPrograms);
  const npm = (cwd: string, ...args: string[]): Promise<string> =>
    outputOf([join(tools, "npm"), ...args], { cwd, env: { PATH: tools } });
  const specifier = source === "git"
    ? `git+file://${clone}`
    : join(clone, (await npm(clone, "pack", "--silent")).trim());
  const prefix = join(directory, "prefix");
  await npm(work, "install", "--global", `--prefix=${prefix}`, ...options, specifier);
  await Deno.remove(work, { recursive: true });
  return join(prefix, "bin/hakube");
}

/** @returns a directory for `PATH` that has only these programs */
async function linkPrograms(directory: string, names: readonly string[]): Promise<string> {
  await Deno.mkdir(directory);
  for (const name of names) {
    const path = await outputOf(["sh", "-c", 'command -v "$0"', name]);
    await Deno.symlink(path.trim(), join(directory, name));
  }
  return directory;
}
