import { Buffer } from "node:buffer";
import { posix } from "node:path";
import { type Header, pack } from "tar-stream";
import { AssetsError } from "../../errors.ts";
import { assetPaths } from "../../spec/spec.ts";
import { directoryMode } from "../asset_inventory.ts";
import type { TreeFile } from "../assets_tree.ts";
import { unpackTar } from "../../formats/read_archive.ts";

/** The top directory in an archive. */
const root = "assets";

/** Packs files and their directories into a tar archive. */
export function packTree(tree: readonly TreeFile[]): AsyncIterable<Uint8Array> {
  const archive = pack();
  const mtime = new Date(0);
  for (const name of parentDirectories(tree)) {
    archive.entry({ name: `${root}/${name}`, type: "directory", mode: directoryMode, mtime });
  }
  for (const { path, bytes, mode } of tree) {
    archive.entry({ name: `${root}/${path}`, mode, mtime }, Buffer.from(bytes));
  }
  archive.finalize();
  return archive as AsyncIterable<Uint8Array>;
}

function parentDirectories(tree: readonly TreeFile[]): string[] {
  const directories = new Set([""]);
  for (const { path } of tree) {
    for (let parent = posix.dirname(path); parent !== "."; parent = posix.dirname(parent)) {
      directories.add(`${parent}/`);
    }
  }
  return [...directories].sort();
}

/**
 * Unpacks an archive in memory.
 * @param file name of the archive, for error messages
 * @throws AssetsError if it is not a tar archive of an assets directory, or contains unsafe paths
 */
export async function unpackTree(bytes: Uint8Array, file: string): Promise<TreeFile[]> {
  const tree = new Map<string, TreeFile>();
  const entries = await unpackTar(bytes).catch((error: unknown) => {
    throw archiveError(file, "does not contain a tar archive", error);
  });
  for (const { header, bytes: content } of entries) {
    const path = assetPath(header, file);
    if (path === undefined || path === assetPaths.lock) continue;
    if (tree.has(path)) throw archiveError(file, `contains "${path}" twice`);
    tree.set(path, { path, bytes: new Uint8Array(content), mode: (header.mode ?? 0o600) & 0o777 });
  }
  assertNoFileIsDirectory(tree, file);
  return [...tree.values()];
}

/** The path relative to the assets directory; undefined for a directory. */
function assetPath({ name, type }: Header, file: string): string | undefined {
  const path = name.slice(root.length + 1);
  if (type === "directory" && isInside(name.replace(/\/$/, ""))) return undefined;
  if (type !== "file") {
    throw archiveError(file, `contains ${JSON.stringify(name)}, which is not a file`);
  }
  if (isInside(name) && path !== "") return path;
  throw archiveError(
    file,
    `contains ${JSON.stringify(name)}, which is outside the assets directory`,
  );
}

function isInside(name: string): boolean {
  // deno-lint-ignore no-control-regex -- names of assets contain no control characters
  if (/[\x00-\x1f\x7f\\]/.test(name) || posix.normalize(name) !== name) return false;
  return name === root || name.startsWith(`${root}/`);
}

function assertNoFileIsDirectory(tree: ReadonlyMap<string, TreeFile>, file: string): void {
  for (const path of tree.keys()) {
    for (let parent = posix.dirname(path); parent !== "."; parent = posix.dirname(parent)) {
      if (tree.has(parent)) {
        throw archiveError(file, `contains "${parent}" as a file and as a directory`);
      }
    }
  }
}

function archiveError(file: string, problem: string, cause?: unknown): AssetsError {
  return new AssetsError(`${file} ${problem}`, [
    "use a file that hakube assets export created",
  ], { cause });
}
