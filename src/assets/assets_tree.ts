import { dirname, join } from "node:path";
import { mapLimit } from "../concurrency.ts";
import { AssetsError } from "../errors.ts";
import { type Files, temporaryNamePrefix } from "../ports.ts";
import { assetPaths } from "../spec/spec.ts";
import { directoryMode, fileConcurrency } from "./asset_inventory.ts";
import { localPaths } from "./local_paths.ts";

export interface TreeFile {
  /** Relative to the assets directory. */
  readonly path: string;
  readonly bytes: Uint8Array;
  /** Permission bits. */
  readonly mode: number;
}

/** Lists everything in an assets directory except for directories, the files about this one copy, and temporary files of killed processes. */
export async function* walkTree(
  files: Pick<Files, "list" | "stat">,
  directory: string,
  parent = "",
): AsyncGenerator<{ readonly path: string; readonly isFile: boolean; readonly mode: number }> {
  for (const name of await files.list(join(directory, parent))) {
    const path = parent === "" ? name : `${parent}/${name}`;
    if (
      path === assetPaths.lock || path === localPaths.changes ||
      name.startsWith(temporaryNamePrefix)
    ) continue;
    // `protectKeys()` writes these again wherever the keys go.
    if (name === ".gitignore" && !/^(replaced-[^/]*)?$|\/cluster\/addons\//.test(parent)) continue;
    const info = await files.stat(join(directory, path));
    if (info?.kind === "directory") yield* walkTree(files, directory, path);
    else yield { path, isFile: info?.kind === "file", mode: (info?.mode ?? 0) & 0o777 };
  }
}

/**
 * Reads all files in an assets directory. The caller must hold the lock.
 * @throws AssetsError if something is neither a file nor a directory
 */
export async function readTree(files: Files, directory: string): Promise<TreeFile[]> {
  const entries = await Array.fromAsync(walkTree(files, directory));
  return await mapLimit(entries, fileConcurrency, async ({ path, isFile, mode }) => {
    if (!isFile) {
      throw new AssetsError(`${join(directory, path)} is neither a file nor a directory`, [
        "if it is a link, replace it with the file, because hakube copies no links",
      ]);
    }
    const bytes = await files.read(join(directory, path));
    if (bytes !== undefined) return { path, bytes, mode };
    throw new AssetsError(`${join(directory, path)} was deleted while hakube read it`, [
      "run the command again",
    ]);
  });
}

/** The start of the names of {@link copyTree}'s directories. */
const copyPrefix = "replaced-";

/**
 * Copies an assets directory to a new directory inside of it, where the secrets are as safe as before. Commands can use the
 * copy with `--assets-dir`.
 * @param time a part of the name
 * @returns the name; undefined if there was nothing to copy
 */
export async function copyTree(
  files: Files,
  directory: string,
  time: string,
): Promise<string | undefined> {
  const tree = (await readTree(files, directory)).filter(({ path }) =>
    !path.startsWith(copyPrefix)
  );
  if (tree.length === 0) return undefined;
  const name = `${copyPrefix}${time}`;
  await mapLimit(tree, fileConcurrency, async ({ path, bytes, mode }) => {
    const copy = join(directory, name, path);
    await files.makeDirectory(dirname(copy), directoryMode);
    // Git must see neither the copy's secrets nor its scripts.
    const isGitignore = path === assetPaths.gitignore;
    await files.writeAtomically(copy, isGitignore ? new TextEncoder().encode("*\n") : bytes, mode);
  });
  return name;
}
