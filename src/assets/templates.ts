import type { Files } from "../ports.ts";
import { cloudControllerManagers } from "../spec/cloud/cloud_files.ts";
import { networkProviders } from "../spec/network/network_providers.ts";
import { readBundledText } from "./bundled_files.ts";
import { builtInPrograms, type Library, programText, readLibrary } from "./scripts/library.ts";

export interface Templates {
  /** The text of each template by its name in `templates/`, without extensions: `node`, `script/body`. */
  readonly texts: ReadonlyMap<string, string>;
  readonly library: Library;
  /** The text of the launcher. */
  readonly launcher: string;
}

/** Names of the bundled hooks, by key in the definition. */
export const bundledHooks = {
  preinstall: ["aws"],
  networkProvider: [...networkProviders.map(({ name }) => name), "none"],
  cloudControllerManager: cloudControllerManagers,
  postinstall: [] as string[],
};

const names = ["node", "user_data", "script/body", "script/operations"];

/** Reads all templates. */
export async function readTemplates(files: Files): Promise<Templates> {
  const texts = await Promise.all(
    names.map(async (name) =>
      [name, await readBundledText(files, `templates/${name}.sh.eta`)] as const
    ),
  );
  const library = await readLibrary(files);
  return { texts: new Map(texts), library, launcher: programText("launcher", library) };
}

/** Reads the launcher. */
export async function readLauncher(files: Files): Promise<string> {
  return await builtInPrograms(files).program("launcher");
}

/** Reads the script that preflight runs on nodes. */
export async function readPreflightScript(files: Files): Promise<string> {
  return await builtInPrograms(files).program("preflight");
}

/** Reads the script that reports the state of a node and its cluster. */
export async function readStateScript(files: Files): Promise<string> {
  return await builtInPrograms(files).program("state");
}

/** Reads the script that authorizes an SSH key. */
export async function readAuthorizeKeyScript(files: Files): Promise<string> {
  return await builtInPrograms(files).program("authorize_key");
}

/** Reads the script that sends and receives etcd snapshots. */
export async function readSnapshotScript(files: Files): Promise<string> {
  return await builtInPrograms(files).program("snapshot");
}
