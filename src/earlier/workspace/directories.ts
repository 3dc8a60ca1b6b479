/** This folder knows where earlier releases have kept the user's files, and what they have allowed. */

import { join } from "node:path";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { defaultDefinitionNames } from "../../definition/file_format.ts";
import { AssetsError, HakubeError } from "../../errors.ts";
import type { Files } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { assetPaths } from "../../spec/spec.ts";
import { type AssetsOwner, findAssetsOwner } from "./assets_owner.ts";
import {
  defaultDirectory,
  definitionDirectory,
  type WorkspaceContext,
} from "../../workspace/context.ts";
import { loadDefinition } from "../../workspace/load_definition.ts";

/** These are next to the definition, but hakube 0.1.0 has left them in the working directory. */
export type DirectoryName = "assets" | "logs" | "snapshots";

export interface EarlierDirectories {
  /** Those that the command has to use in the working directory. */
  readonly names: readonly DirectoryName[];
  readonly warning?: string;
}

export interface DirectoryRequest {
  /** Of the definition, which is not in the working directory. */
  readonly path: string;
  /** The directories that the user did not choose. */
  readonly defaults: readonly DirectoryName[];
  /** Whether the command would give new keys to assets that have none. */
  readonly createsAssets: boolean;
}

type ReadingContext = Pick<WorkspaceContext, "ports" | "readInput">;

/**
 * Finds the directories of this cluster in the working directory.
 * @throws AssetsError if the command could create a second CA for the cluster
 */
export async function findEarlierDirectories(
  request: DirectoryRequest,
  context: ReadingContext,
): Promise<EarlierDirectories> {
  const { path, defaults, createsAssets } = request;
  const { files } = context.ports;
  const definition = await readDefinition(path, context);
  if (definition === undefined) return { names: [] };
  const owner = defaults.includes("assets") ? await ownerHere(definition, path, context) : "other";
  const next = defaultDirectory(path, "assets");
  if (owner === "unclear") {
    const problem = `hakube cannot tell whether ./assets belongs to ${path}`;
    if (!createsAssets) return { names: [], warning: `${problem}; if so, add --assets-dir assets` };
    throw new AssetsError(problem, [
      "if it does, add: --assets-dir assets",
      `to create new keys for another cluster, add: --assets-dir ${quoteForShell(next)}`,
    ]);
  }
  if (owner === "namesake") {
    const warning =
      `not using ./assets, because its cluster "${definition.clusterName}" has other ` +
      "masters; if it is the same cluster, add --assets-dir assets";
    return { names: [], warning };
  }
  const names = owner === "this" ? defaults : await usedHere(definition, request, files);
  return names.length === 0 ? { names } : { names, warning: await useWarning(names, path, files) };
}

/** @returns undefined if it is not valid, which the command itself reports */
async function readDefinition(
  path: string,
  { ports, readInput }: ReadingContext,
): Promise<ClusterDefinition | undefined> {
  const { files } = ports;
  try {
    // A pipe can be read only once.
    if ((await files.stat(await files.realPath(path) ?? path))?.kind === "other") return undefined;
    return (await loadDefinition(path, ports, readInput, { allowTwoMasters: true })).definition;
  } catch (error) {
    if (error instanceof HakubeError) return undefined;
    throw error;
  }
}

/** Whose `./assets` are. `other` also if the cluster has its assets next to the definition. */
async function ownerHere(
  definition: ClusterDefinition,
  path: string,
  context: ReadingContext,
): Promise<AssetsOwner> {
  const { files } = context.ports;
  const has = async (...parts: string[]): Promise<boolean> =>
    await files.stat(join(...parts)) !== undefined;
  const next = defaultDirectory(path, "assets");
  const ownerNext = await findAssetsOwner(definition, next, files);
  const isNext = ownerNext === "this" || ownerNext === "unclear";
  if (isNext && await has(next, assetPaths.cluster)) return "other";
  const owner = await findAssetsOwner(definition, "assets", files).catch((error): AssetsOwner => {
    // The working directory may be another user's.
    if (error instanceof AssetsError) return "other";
    throw error;
  });
  if (owner === "this" && !await hasRival(path, context)) {
    // A render may have created a second CA next to the definition. The cluster runs with the first.
    return !isNext || await has("assets", assetPaths.cluster) ? "this" : "other";
  }
  if (isNext) return "other";
  return owner === "this" ? "unclear" : owner;
}

/** Whether `./assets` also fit another definition, next to which they are. */
async function hasRival(path: string, context: ReadingContext): Promise<boolean> {
  const { files } = context.ports;
  for (const name of defaultDefinitionNames) {
    if (await files.realPath(name) === await files.realPath(path)) continue;
    const rival = await readDefinition(name, context);
    if (rival && await findAssetsOwner(rival, "assets", files) === "this") return true;
  }
  return false;
}

/** With other assets, the logs and snapshots of the cluster can still be in the working directory. */
async function usedHere(
  { clusterName, masters }: ClusterDefinition,
  { path, defaults }: DirectoryRequest,
  files: Files,
): Promise<DirectoryName[]> {
  if (defaults.includes("assets")) return [];
  const isOfCluster = (file: string): boolean =>
    masters.some(({ nodeName }) => file === `${nodeName}.log`) ||
    /^(.*)-\d{8}T\d{6}Z\.db$/.exec(file)?.[1] === clusterName;
  const names: DirectoryName[] = [];
  for (const name of defaults) {
    if (await files.stat(defaultDirectory(path, name)) !== undefined) continue;
    if ((await files.stat(name))?.kind !== "directory") continue;
    if ((await files.list(name).catch((): string[] => [])).some(isOfCluster)) names.push(name);
  }
  return names;
}

async function useWarning(
  names: readonly DirectoryName[],
  path: string,
  files: Files,
): Promise<string> {
  const used = `using ${names.map((name) => `./${name}`).join(", ")}, as an earlier hakube did`;
  const present: DirectoryName[] = [];
  for (const name of names) {
    const next = defaultDirectory(path, name);
    if (await files.stat(next) !== undefined) return `${used}, and not ${next}`;
    if (await files.stat(name) !== undefined) present.push(name);
  }
  const directory = quoteForShell(`${definitionDirectory(path)}/`);
  return `${used}; to use them from any directory: mv ${present.join(" ")} ${directory}`;
}
