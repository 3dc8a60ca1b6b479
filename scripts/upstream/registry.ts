/** Go or Git is missing or failed. The message says what to do. */
export class RegistryError extends Error {}

/** Where the versions of a project are listed: as a Go module, or as tags of a repository on GitHub. */
export type Project =
  | { readonly module: string }
  | { readonly repository: string; readonly tagPrefix: string };

/** Returns the versions of a project, without a prefix. */
export async function projectVersions(project: Project): Promise<string[]> {
  if ("module" in project) return await moduleVersions(project.module);
  const prefix = `refs/tags/${project.tagPrefix}`;
  const url = `https://github.com/${project.repository}`;
  const { success, stdout, stderr } = await new Deno.Command("git", {
    // A project that names its tags in a new way must not count as current.
    args: ["ls-remote", "--refs", "--exit-code", url, `${prefix}*`],
    env: { GIT_TERMINAL_PROMPT: "0" },
    signal: AbortSignal.timeout(60_000),
  }).output();
  const decoder = new TextDecoder();
  if (!success) {
    const [reason] = decoder.decode(stderr).split("\n");
    throw new RegistryError(`git ls-remote ${url} failed: ${reason || `no ${prefix}*`}`);
  }
  return decoder.decode(stdout).trim().split("\n").map((line) => line.split(prefix)[1] ?? "");
}

/** Returns the versions of a Go module in the registry, without the `v`. */
export async function moduleVersions(module: string): Promise<string[]> {
  const [, ...versions] = (await go("list", "-m", "-versions", module)).trim().split(" ");
  return versions.map((version) => version.slice(1));
}

/** Reads a file from a version of a Go module. */
export async function moduleFile(module: string, version: string, path: string): Promise<string> {
  const { Dir } = JSON.parse(await go("mod", "download", "-json", `${module}@v${version}`));
  return await Deno.readTextFile(`${Dir}/${path}`);
}

async function go(...args: readonly string[]): Promise<string> {
  const { success, stdout, stderr } = await runGo(args);
  const decoder = new TextDecoder();
  if (success) return decoder.decode(stdout);
  throw new RegistryError(
    `go ${args.join(" ")} failed: ${decoder.decode(stderr).trim()}\n` +
      "Check your internet connection, and the registry that `go env GOPROXY` prints.",
  );
}

async function runGo(args: readonly string[]): Promise<Deno.CommandOutput> {
  try {
    // Not in this repository, because its go.mod files must not have an effect.
    return await new Deno.Command("go", { args: [...args], cwd: "/", stdin: "null" }).output();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    throw new RegistryError("Go is not installed. Install it from https://go.dev/dl");
  }
}
