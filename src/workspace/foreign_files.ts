import { join } from "node:path";
import { AssetsError } from "../errors.ts";
import { ifReadable } from "../git/repository.ts";
import type { Files } from "../ports.ts";
import { quoteForShell } from "../quote_for_shell.ts";

/**
 * Gives an error the hint that heals it, if the user's own assets have files of another user. A command under `sudo`
 * leaves such files, and with an earlier hakube even a nightly snapshot by root did.
 */
export async function explainForeignFiles(
  error: unknown,
  assetsDir: string,
  files: Files,
): Promise<void> {
  if (!(error instanceof AssetsError) || !isDenied(error.cause)) return;
  if (!await ifReadable(files.belongsToUser(assetsDir))) return;
  const foreign = await ifReadable(findForeign(files, assetsDir));
  if (foreign === undefined) return;
  error.hints = [
    `${foreign} belongs to another user, so hakube has probably run as root here`,
    `to get all files back: sudo chown -R "$(id -un)" ${quoteForShell(`${assetsDir}/`)}`,
  ];
}

function isDenied(cause: unknown): boolean {
  return cause instanceof Error && "code" in cause && ["EACCES", "EPERM"].includes(`${cause.code}`);
}

/** The first file or directory that the user cannot use. Others, such as a `.gitignore` of root, do no harm. */
async function findForeign(files: Files, directory: string): Promise<string | undefined> {
  for (const name of await files.list(directory)) {
    const path = join(directory, name);
    const info = await files.stat(path);
    if (info === undefined || info.kind === "symlink") continue;
    const isPublicFile = info.kind === "file" && (info.mode & 0o004) !== 0;
    if (!isPublicFile && !await files.belongsToUser(path)) return path;
    const below = info.kind === "directory" ? await findForeign(files, path) : undefined;
    if (below !== undefined) return below;
  }
  return undefined;
}
