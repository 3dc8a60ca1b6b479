import { dirname, join, posix } from "node:path";
import { mapLimit } from "../concurrency.ts";
import { type Files, temporaryNamePrefix } from "../ports.ts";
import { assetPaths, type ClusterSpec } from "../spec/spec.ts";
import { type AssetFile, fileConcurrency, publicMode } from "./asset_inventory.ts";
import type { AssetWriter } from "./asset_writer.ts";
import { walkTree } from "./assets_tree.ts";
import { isInside, type Manifest, sharedScripts } from "./manifest.ts";
import { isSealed } from "./sealed/sealed_paths.ts";

/** Files from earlier renders that the definition no longer needs. */
export interface Orphans {
  readonly remaining: readonly string[];
  readonly pruned: readonly string[];
  /** Names of the nodes whose scripts are orphans. */
  readonly nodes: readonly string[];
  /** Digests of the remaining files. They stay in the manifest, so that a later `--prune` finds them. */
  readonly digests: Readonly<Record<string, string>>;
}

/**
 * Finds orphans and deletes them if `prune` is set. It never deletes files that are not in the last manifest. Files of
 * an earlier library go with the scripts that used them.
 */
export async function handleOrphans(
  writer: AssetWriter,
  before: Manifest | undefined,
  spec: ClusterSpec,
  { prune, overwriteScripts }: { readonly prune: boolean; readonly overwriteScripts: boolean },
): Promise<Orphans> {
  const candidates = Object.entries(before?.files ?? {})
    .filter(([path]) => !writer.digests.has(path) && isInside(path));
  const kinds = await mapLimit(candidates, fileConcurrency, ([path]) => writer.kindOf(path));
  const orphans = candidates.filter((_, index) => kinds[index] === "file");
  const paths = orphans.map(([path]) => path).sort();
  const shared = new Set(before && sharedScripts(before));
  const goes = (path: string): boolean => prune || overwriteScripts && shared.has(path);
  const pruned = paths.filter(goes);
  await mapLimit(pruned, fileConcurrency, (path) => writer.files.remove(writer.fullPath(path)));
  const remaining = paths.filter((path) => !goes(path));
  if (overwriteScripts) await dropUserFiles(writer, remaining);
  return {
    remaining,
    pruned,
    nodes: nodesWithoutSpec(paths.filter((path) => !shared.has(path)), spec),
    digests: Object.fromEntries(orphans.filter(([path]) => !goes(path))),
  };
}

/**
 * The script of a former node never runs again, and only its name is still needed. With its copies of hooks and of the
 * files of `host`, it would keep a secret that the user has taken out of them.
 */
async function dropUserFiles(writer: AssetWriter, orphans: readonly string[]): Promise<void> {
  await mapLimit(orphans.filter((path) => path.endsWith(".sh")), fileConcurrency, async (path) => {
    if (!/^ *run_hook <<|^host_settings_files\(\)/m.test(await writer.readText(path) ?? "")) return;
    await writer.put(path, "# This node is no longer in the definition.\nexit 1\n", publicMode);
  });
}

/**
 * Deletes old files of add-ons that are in the way of new ones, because a file of a chart has become a directory, or
 * the reverse.
 * @param paths of the shared files that the render will write
 */
export async function removeConflicts(
  writer: AssetWriter,
  before: Manifest | undefined,
  paths: readonly string[],
): Promise<void> {
  const old = new Set(before && sharedScripts(before));
  const { files } = writer;
  const removeTree = async (path: string): Promise<void> => {
    if ((await files.stat(path))?.kind === "directory") {
      for (const name of await files.list(path)) await removeTree(join(path, name));
    }
    await files.remove(path);
  };
  for (const path of paths.filter((path) => path.includes("/cluster/addons/") && !old.has(path))) {
    const names = path.split("/");
    const parent = names.map((_, length) => names.slice(0, length).join("/")).find((one) =>
      old.has(one)
    );
    const conflict = parent ?? path;
    if (await writer.kindOf(conflict) === (parent ? "file" : "directory")) {
      await removeTree(writer.fullPath(conflict));
    }
  }
}

/** Names of nodes that have a script from an earlier render but are no longer in the definition. */
export function removedNodes({ files }: Pick<Manifest, "files">, spec: ClusterSpec): string[] {
  const shared = new Set(sharedScripts({ files }));
  return nodesWithoutSpec(Object.keys(files).filter((path) => !shared.has(path)).sort(), spec);
}

function nodesWithoutSpec(paths: readonly string[], spec: ClusterSpec): string[] {
  const planned = new Set(spec.nodes.map(({ node }) => node.nodeName));
  return paths
    .filter((path) => path.endsWith(".sh"))
    .map((path) => posix.basename(path, ".sh"))
    .filter((name) => !planned.has(name));
}

/**
 * Deletes all secrets, so that a render creates new ones. Scripts and known hosts stay.
 *
 * The order makes interruptions harmless: first the cluster record and the manifest, then unfinished rotations and
 * derived files, then the CA certificates, and the keys last. A render can complete the assets from any of these states.
 */
export async function removeSecrets(
  files: Files,
  directory: string,
  inventory: readonly AssetFile[],
): Promise<void> {
  const derived = inventory.filter(({ kind }) => kind === "derived");
  const sources = inventory.filter(({ kind }) => kind === "source");
  const planned = new Set(inventory.map(({ path }) => path));
  const others = (await Array.fromAsync(walkTree(files, directory))).map(({ path }) => path).filter(
    (path) => isSealed(path) && !planned.has(path),
  );
  const stages = [
    [assetPaths.cluster],
    [assetPaths.manifest],
    // These are the keys of former nodes and of rotations. They would be shared with the team of the new cluster.
    others,
    derived.filter(isPublic).map(({ path }) => path),
    derived.filter((file) => !isPublic(file)).map(({ path }) => path),
    sources.filter(isPublic).map(({ path }) => path),
    sources.filter((file) => !isPublic(file)).map(({ path }) => path),
  ];
  for (const paths of stages) {
    await mapLimit(paths, fileConcurrency, (path) => files.remove(join(directory, path)));
  }
}

/** Deletes temporary files of renders that were killed. The caller must hold the lock. */
export async function removeLeftovers(
  files: Files,
  directory: string,
  inventory: readonly AssetFile[],
): Promise<void> {
  const directories = new Set(inventory.map(({ path }) => join(directory, dirname(path))));
  for (const path of directories) {
    const leftovers = (await files.list(path)).filter((name) =>
      name.startsWith(temporaryNamePrefix)
    );
    await mapLimit(leftovers, fileConcurrency, (name) => files.remove(join(path, name)));
  }
}

function isPublic(file: AssetFile): boolean {
  return file.mode === publicMode;
}
