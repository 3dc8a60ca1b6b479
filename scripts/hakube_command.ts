import { resolve } from "node:path";
import { repositoryRoot } from "./repository_files.ts";

/** Returns the command line that runs hakube: the binary in `HAKUBE_BIN`, or this source. */
export function hakubeCommand(): [string, ...string[]] {
  const binary = Deno.env.get("HAKUBE_BIN");
  return binary === undefined ? hakubeFromSource() : [resolve(binary)];
}

/** Returns the command line that runs this source, with the same permissions as for users. */
export function hakubeFromSource(): [string, ...string[]] {
  const options = ["--quiet", `--config=${repositoryRoot}deno.json`, "-P=hakube"];
  return [Deno.execPath(), "run", ...options, `${repositoryRoot}main.ts`];
}

/** Returns the environment for hakube with another home directory, without the settings of the current user. */
export function cleanEnvironment(home: string): Record<string, string> {
  return {
    HOME: home,
    // Reuse the packages that Deno has already downloaded.
    DENO_DIR: Deno.env.get("DENO_DIR") ?? `${Deno.env.get("HOME")}/.cache/deno`,
    // On a busy machine, this check loads the trusted CAs before hakube has said which ones it wants.
    DENO_NO_UPDATE_CHECK: "1",
    PATH: Deno.env.get("PATH") ?? "",
  };
}
