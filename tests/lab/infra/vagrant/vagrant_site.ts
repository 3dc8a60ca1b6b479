import { fileURLToPath } from "node:url";
import { type ProgramResult, runProgram } from "../../../support/run_program.ts";

const provider = fileURLToPath(new URL("../../../../infra-providers/vagrant", import.meta.url));

/** A copy of `infra-providers/vagrant`, with a separate home directory and Vagrant configuration. */
export interface VagrantSite extends AsyncDisposable {
  /** Contains the Vagrantfile. */
  readonly directory: string;
  readonly home: string;
  /** Contains Vagrant's boxes, and the Vagrantfile for all projects. */
  readonly vagrantHome: string;
  /** The environment variables of all programs. */
  readonly env: Readonly<Record<string, string>>;
  /** Runs a program in the directory. */
  run(words: readonly string[], env?: Readonly<Record<string, string>>): Promise<ProgramResult>;
}

/** Copies `infra-providers/vagrant` to a new directory. */
export async function makeVagrantSite(): Promise<VagrantSite> {
  const root = await Deno.makeTempDir({ prefix: "hakube-vagrant-" });
  const [directory, home, vagrantHome] = [`${root}/project`, `${root}/home`, `${root}/vagrant`];
  await Deno.mkdir(home);
  await Deno.mkdir(vagrantHome);
  await copyDirectory(provider, directory);
  const env = {
    HOME: home,
    VAGRANT_HOME: vagrantHome,
    // Do not check for a newer version.
    VAGRANT_CHECKPOINT_DISABLE: "1",
    VAGRANT_NO_COLOR: "1",
    PATH: `${root}/bin:${Deno.env.get("PATH")}:/usr/sbin:/sbin`,
  };
  return {
    directory,
    home,
    vagrantHome,
    env,
    run: (words, more = {}) => runProgram(words, { cwd: directory, env: { ...env, ...more } }),
    [Symbol.asyncDispose]: () => Deno.remove(root, { recursive: true }),
  };
}

/** Adds a program to the PATH of a site. */
export async function addProgram(site: VagrantSite, name: string, text: string): Promise<void> {
  await Deno.mkdir(`${site.directory}/../bin`, { recursive: true });
  await Deno.writeTextFile(`${site.directory}/../bin/${name}`, text, { mode: 0o755 });
}

/** Returns the exit code and the complete output of a program. */
export function outputText({ code, stdout, stderr }: ProgramResult): string {
  return `exit code ${code}\n${stdout}\n${stderr}`;
}

/** Copies a directory without the files that `vagrant up` wrote. */
async function copyDirectory(from: string, to: string): Promise<void> {
  await Deno.mkdir(to);
  const ignored = await Deno.readTextFile(`${provider}/.gitignore`);
  const names = ignored.split("\n").map((line) => line.replaceAll("/", ""));
  for await (const { name, isDirectory } of Deno.readDir(from)) {
    if (names.includes(name)) continue;
    if (isDirectory) await copyDirectory(`${from}/${name}`, `${to}/${name}`);
    else await Deno.copyFile(`${from}/${name}`, `${to}/${name}`);
  }
}
