import { Buffer } from "node:buffer";
import { dirname, join } from "node:path";
import { z } from "zod";
import { mapLimit } from "../../concurrency.ts";
import { AssetsError } from "../../errors.ts";
import { parseJson } from "../../formats/read_json.ts";
import { WorkTrees } from "../../git/work_trees.ts";
import type { Files } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { directoryMode, fileConcurrency, publicMode, secretMode } from "../asset_inventory.ts";
import { AssetWriter } from "../asset_writer.ts";
import { walkTree } from "../assets_tree.ts";
import { isPublic, isSealed, sealedPaths } from "./sealed_paths.ts";
import { type Contents, versionSchema } from "./secrets_version.ts";

const seenSchema = z.object({
  /** Of the encrypted file. */
  sha256: z.string(),
  /** It has the contents too, because Git can reset the certificates that it sees. */
  version: versionSchema,
  /** Whether the version comes from a merge, and the encrypted file does not have it yet. */
  isMerged: z.boolean(),
});

/** What this computer has last read from the encrypted file, or written to it. */
export type SeenSecrets = Readonly<z.infer<typeof seenSchema>>;

/** The mode of a sealed file. */
export function modeOf(path: string): number {
  return isPublic(path) ? publicMode : secretMode;
}

/** Reads and writes the plain keys of an assets directory, and never follows a link. Writing needs the lock. */
export class LocalSecrets {
  constructor(readonly files: Files, readonly directory: string) {}

  /** @returns undefined if there is no such file */
  readText(path: string): Promise<string | undefined> {
    return new AssetWriter(this.files, this.directory).readText(path);
  }

  /** Writes a file so that it survives a power failure. */
  async writeText(path: string, text: string, mode: number): Promise<void> {
    const writer = new AssetWriter(this.files, this.directory);
    await writer.put(path, text, mode);
    await writer.flush();
  }

  /** @throws AssetsError if the file may come from Git, where anyone who can push could add a recipient to it */
  async readSeen(): Promise<SeenSecrets | undefined> {
    const text = await this.readText(sealedPaths.seen);
    if (text === undefined) return undefined;
    const path = join(this.directory, sealedPaths.seen);
    const isPrivate = (((await this.files.stat(path))?.mode ?? 0) & 0o077) === 0 &&
      await new WorkTrees(this.files).stateOf(path) !== "tracked";
    const seen = seenSchema.safeParse(parseJson(text)).data;
    if (isPrivate && seen && Object.keys(seen.version.files).every(isSealed)) return seen;
    throw new AssetsError(`${path} is damaged, readable by other users, or in Git`, [
      `delete it, in Git too; hakube writes it again: rm ${quoteForShell(path)}`,
    ]);
  }

  async writeSeen(seen: SeenSecrets): Promise<void> {
    await this.writeText(sealedPaths.seen, JSON.stringify(seen), secretMode);
  }

  /** All files that belong into the encrypted file. */
  async read(): Promise<Contents> {
    const contents: Record<string, string> = {};
    for await (const { path, isFile } of walkTree(this.files, this.directory)) {
      const bytes = isFile && isSealed(path) && await this.files.read(join(this.directory, path));
      if (bytes) contents[path] = Buffer.from(bytes).toString("base64");
    }
    return contents;
  }

  /** @param parent a directory in the assets */
  async write(contents: Contents, parent = "."): Promise<void> {
    const writer = new AssetWriter(this.files, this.directory);
    await mapLimit(
      Object.entries(contents),
      fileConcurrency,
      ([path, content]) =>
        writer.put(join(parent, path), Buffer.from(content, "base64"), modeOf(path)),
    );
    await writer.flush();
  }

  /** Leaves exactly these keys and certificates. */
  async replace(contents: Contents): Promise<void> {
    const entries = await Array.fromAsync(walkTree(this.files, this.directory));
    await this.#restrictDirectories(entries.map(({ path }) => path));
    await this.write(contents);
    for (const { path, isFile } of entries) {
      if (isFile && isSealed(path) && !(path in contents)) {
        await this.files.remove(join(this.directory, path));
      }
    }
  }

  /** Git creates directories that everyone can read. */
  async #restrictDirectories(paths: readonly string[]): Promise<void> {
    const directories = new Set(paths.map((path) => dirname(path)));
    for (const directory of directories) {
      directories.add(dirname(directory));
      const path = join(this.directory, directory);
      const info = await this.files.stat(path);
      if (info?.kind === "directory" && (info.mode & 0o077) !== 0) {
        await this.files.setMode(path, directoryMode);
      }
    }
  }
}
