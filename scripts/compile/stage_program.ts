import { dirname, join } from "node:path";
import { repositoryRoot } from "../repository_files.ts";
import { runDeno } from "./run_deno.ts";

/** Folders that the program reads at run time. They have the same paths in the binary. */
const dataFolders = ["templates", "licenses"];

/**
 * The folder of the bundled program. Modules that read {@link dataFolders} use relative paths, so it must be two levels
 * deep, like these modules in the repository.
 */
const programFolder = "src/hakube";

/**
 * Prepares the binary's files in an empty directory: the bundled program and the data folders. The bundle omits unused
 * code of libraries, and loads each command only when it runs. It is not minified, so that stack traces are readable.
 * @returns the arguments for `deno compile`, without output and target
 */
export async function stageProgram(stage: string, deno: string): Promise<string[]> {
  await bundle(stage, deno);
  await defineDirnames(join(stage, programFolder));
  for (const folder of dataFolders) await copyFolder(join(repositoryRoot, folder), stage, folder);
  // Otherwise Deno would use the configuration of a parent directory.
  await Deno.writeTextFile(join(stage, "deno.json"), "{}\n");
  await resetTimes(stage);
  return [...dataFolders.flatMap((folder) => ["--include", folder]), `${programFolder}/main.js`];
}

/**
 * Bundles a copy of the source that has its own `node_modules`. The bundle contains the relative path of each module,
 * and the names of its chunks depend on these paths. A path into Deno's cache would differ from builder to builder.
 */
async function bundle(stage: string, deno: string): Promise<void> {
  const source = join(stage, "source");
  await copyFolder(join(repositoryRoot, "src"), source, "src");
  for (const file of ["main.ts", "deno.json", "deno.lock"]) {
    await copyFile(join(repositoryRoot, file), join(source, file));
  }
  await runDeno(deno, [
    ...["bundle", "--quiet", "--platform=deno", "--code-splitting", "--frozen"],
    "--node-modules-dir=auto",
    // Optional native parts of ssh2.
    ...["--external=cpu-features", "--external=*.node"],
    ...[`--outdir=${join(stage, programFolder)}`, "main.ts"],
  ], source);
  await Deno.remove(source, { recursive: true });
}

/**
 * Defines `__dirname` for CommonJS modules, because the bundler omits it. They use it to look for optional files, such
 * as native code, so the value does not matter.
 */
async function defineDirnames(directory: string): Promise<void> {
  for await (const { name } of Deno.readDir(directory)) {
    const path = join(directory, name);
    const text = await Deno.readTextFile(path);
    if (!/\b__dirname\b/.test(text)) continue;
    await Deno.writeTextFile(path, `const __dirname = import.meta.dirname;\n${text}`);
  }
}

async function copyFolder(from: string, stage: string, to: string): Promise<void> {
  for await (const { name, isDirectory } of Deno.readDir(from)) {
    if (isDirectory) await copyFolder(join(from, name), stage, join(to, name));
    else await copyFile(join(from, name), join(stage, to, name));
  }
}

async function copyFile(from: string, to: string): Promise<void> {
  await Deno.mkdir(dirname(to), { recursive: true });
  await Deno.copyFile(from, to);
}

/** The binary contains the modification times of its files, and two builds must be identical. */
async function resetTimes(directory: string): Promise<void> {
  for await (const { name, isDirectory } of Deno.readDir(directory)) {
    const path = join(directory, name);
    if (isDirectory) await resetTimes(path);
    else await Deno.utime(path, 0, 0);
  }
}
