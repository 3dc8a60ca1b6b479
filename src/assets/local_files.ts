import { dirname, join } from "node:path";
import { AssetsError } from "../errors.ts";
import { mayComeFromGit } from "../git/work_trees.ts";
import { type Files, temporaryNamePrefix } from "../ports.ts";
import { publicMode, secretMode } from "./asset_inventory.ts";
import { AssetWriter } from "./asset_writer.ts";
import { walkTree } from "./assets_tree.ts";
import { localDirectory } from "./local_paths.ts";
import { isPrivateAsset } from "./sealed/sealed_paths.ts";

/** Reads and writes what only this computer knows, and never follows a link. */
export class LocalFiles {
  constructor(readonly files: Files, readonly directory: string) {}

  /**
   * A pull replaces an ignored file without a word, if someone has forced one with its name into a commit.
   * @returns undefined if it is missing; an empty text if it may come from someone else
   */
  async readPrivate(name: string): Promise<string | undefined> {
    const text = await new AssetWriter(this.files, this.directory).readText(name);
    const path = join(this.directory, name);
    if (text === undefined) return undefined;
    const isOpen = (((await this.files.stat(path))?.mode ?? 0) & 0o077) !== 0;
    return isOpen || await mayComeFromGit(this.files, path) ? "" : text;
  }

  /** Writes a file so that it survives a power failure. */
  async write(name: string, text: string): Promise<void> {
    const writer = new AssetWriter(this.files, this.directory);
    await writer.put(`${localDirectory}/.gitignore`, "*\n", publicMode);
    await writer.put(name, text, secretMode);
    await writer.flush();
  }
}

/** hakube takes an index that it cannot read neither for an empty nor for a full one. */
export function unknownIndexError(path: string): AssetsError {
  return new AssetsError(
    `hakube cannot read Git's index, so it cannot tell whether Git has ${path}`,
    ["to see why: git status"],
  );
}

const keyRules =
  `# Written by hakube. Git does not track this file, so it stays with the keys if a commit moves the other files.
/.gitignore
/${temporaryNamePrefix}*
*.key
*-key.pem
*_ed25519
*.new
*.old
password
`;

/** Puts a `.gitignore` next to all plain keys. It decides before every tracked one, because it is nearest. */
export async function protectKeys(files: Files, directory: string): Promise<void> {
  const keys = (await Array.fromAsync(walkTree(files, directory))).filter(({ path }) =>
    isPrivateAsset(path)
  );
  const writer = new AssetWriter(files, directory);
  for (const parent of new Set(keys.map(({ path }) => dirname(path)))) {
    if (parent === "." || parent.startsWith("replaced-")) continue;
    await writer.put(
      `${parent}/.gitignore`,
      parent === localDirectory ? "*\n" : keyRules,
      publicMode,
    );
  }
}
