import { dirname, join, resolve } from "node:path";
import { HakubeError } from "../errors.ts";
import type { Files } from "../ports.ts";

export type GitFiles = Pick<Files, "read" | "stat" | "realPath">;

/** Where Git keeps its files for one work tree. */
export interface GitRepository {
  /** The top of the work tree. */
  readonly top: string;
  /** It has the index and HEAD. */
  readonly own: string;
  /** It has the configuration and `info/`, which several work trees can share. */
  readonly common: string;
}

/** Returns the repository whose work tree starts at this real path, if there is one. */
export async function repositoryAt(
  files: GitFiles,
  top: string,
): Promise<GitRepository | undefined> {
  const info = await ifReadable(files.stat(join(top, ".git")));
  if (info === undefined) return undefined;
  // In a submodule and in an additional work tree, this is a file that names the directory.
  const link = info.kind === "file" ? await readGitText(files, join(top, ".git")) : ".git";
  const own = resolve(top, link.replace(/^gitdir: /, "").trim());
  return {
    top,
    own,
    common: resolve(own, (await readGitText(files, join(own, "commondir"))).trim()),
  };
}

/** Returns the repository whose work tree contains this directory, if there is one. */
export async function findRepository(
  files: GitFiles,
  directory: string,
): Promise<GitRepository | undefined> {
  const real = await ifReadable(files.realPath(directory));
  if (real === undefined) return undefined;
  for (let place = real;; place = dirname(place)) {
    const found = await repositoryAt(files, place);
    if (found !== undefined || dirname(place) === place) return found;
  }
}

/** Reads a file that Git can do without. It is empty if it is missing. */
export async function readGitText(files: GitFiles, path: string): Promise<string> {
  return new TextDecoder().decode(await ifReadable(files.read(path)));
}

/** Git also goes on without the files that it may not read. */
export function ifReadable<Value>(reading: Promise<Value>): Promise<Value | undefined> {
  return reading.catch((error: unknown) => {
    if (error instanceof HakubeError) return undefined;
    throw error;
  });
}
