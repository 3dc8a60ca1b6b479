import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { safe } from "../../safe_text.ts";
import { defaultDirectory, definitionDirectory } from "../../workspace/context.ts";
import type { ClusterDirectories, CommandContext } from "../cli_context.ts";
import type { DirectoryName, EarlierDirectories } from "../../earlier/workspace/directories.ts";
import { UsageError } from "../../errors.ts";
import { defaultDefinitionNames, hasDefinitionName } from "../../definition/file_format.ts";

/** The options that name a directory of the cluster. */
const directoryOptions = [["assetsDir", "assets"], ["logDir", "logs"]] as const;

/** For commands without a definition. */
export const workingDirectories: ClusterDirectories = { definition: ".", snapshots: "snapshots" };

/**
 * Sets the directories that the user did not choose. They are next to the definition, unless the cluster has them in
 * the working directory.
 * @param path of the definition
 * @throws AssetsError if the command could create a second CA for the cluster
 */
export async function setDefaultDirectories(
  command: CommandUnknownOpts,
  path: string,
  context: CommandContext,
): Promise<ClusterDirectories> {
  const unset = directoryOptions.filter(([key]) => command.getOptionValueSource(key) === "default");
  const defaults: DirectoryName[] = [...unset.map(([, name]) => name), "snapshots"];
  const { names, warning } = await findEarlier(command, path, defaults, context);
  const { json, quiet } = command.optsWithGlobals();
  // Even a script must not get new keys without a word.
  const isUrgent = names.length === 0 && createsAssets(command);
  if (warning !== undefined && (isUrgent || !(json || quiet))) {
    context.terminal.err(safe`warning: ${warning}\n`);
  }
  const place = (name: DirectoryName): string =>
    names.includes(name) ? name : defaultDirectory(path, name);
  for (const [key, name] of unset) command.setOptionValueWithSource(key, place(name), "default");
  return {
    definition: definitionDirectory(path),
    snapshots: place("snapshots"),
    definitionFile: path === "-" ? undefined : path,
  };
}

/**
 * Finds the definition of `assets export` and `import`, which only need to know where it is.
 * @throws UsageError if a typing error in its path could select the assets of another cluster
 */
export async function definitionOfAssets(
  command: CommandUnknownOpts,
  { ports: { files }, environment }: CommandContext,
): Promise<string | undefined> {
  if (command.parent?.name() !== "assets") return undefined;
  const named = command.getOptionValue("file") as string | undefined ?? environment("HAKUBE_FILE");
  for (const path of named ? [named] : defaultDefinitionNames) {
    const kind = (await files.stat(path))?.kind;
    if (kind !== undefined && kind !== "directory") return path;
  }
  if (!named || command.getOptionValueSource("assetsDir") !== "default") return undefined;
  // An import may come before the definition, and its directory still says where the assets belong.
  if (named === "-" || command.name() === "import" && hasDefinitionName(named)) return named;
  throw new UsageError(`"${named}" is not a cluster definition`, [
    "name the file itself in --file or HAKUBE_FILE, or name the assets: --assets-dir DIRECTORY",
  ]);
}

function createsAssets(command: CommandUnknownOpts): boolean {
  return ["render", "adopt"].includes(command.name());
}

async function findEarlier(
  command: CommandUnknownOpts,
  path: string,
  defaults: readonly DirectoryName[],
  context: CommandContext,
): Promise<EarlierDirectories> {
  const hasAssets = command.getOptionValue("assetsDir") !== undefined;
  const { files } = context.ports;
  const directory = definitionDirectory(path);
  if (!hasAssets || directory === ".") return { names: [] };
  // Reading the definition twice takes time, so only do it if there is something to find.
  const found = await Promise.all(
    defaults.map((name) => files.stat(name).catch(() => undefined)),
  );
  if (found.every((info) => info === undefined)) return { names: [] };
  const [own, working] = await Promise.all(
    [directory, "."].map((one) => files.realPath(one).catch(() => undefined)),
  );
  if (own === working) return { names: [] };
  const { findEarlierDirectories } = await import("../../earlier/workspace/directories.ts");
  const request = { path, defaults, createsAssets: createsAssets(command) };
  return await findEarlierDirectories(request, context);
}
