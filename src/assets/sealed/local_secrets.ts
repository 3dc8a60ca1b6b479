import { Buffer } from "node:buffer";
import { dirname, join } from "node:path";
import * as z from "zod";
import { mapLimit } from "../../concurrency.ts";
import { formatLimit } from "../../definition/limits.ts";
import { AssetsError } from "../../errors.ts";
import { parseJson } from "../../formats/read_json.ts";
import { WorkTrees } from "../../git/work_trees.ts";
import type { Files } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { directoryMode, fileConcurrency, publicMode, secretMode } from "../asset_inventory.ts";
import { AssetWriter } from "../asset_writer.ts";
import { walkTree } from "../assets_tree.ts";
import { LocalFiles, unknownIndexError } from "../local_files.ts";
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

/** In bytes. It has room for both sides of a conflict with 5,000 nodes. */
const maxEncryptedSize = 32 * 2 ** 20;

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
    const name = await this.hasEarlierSeen() ? sealedPaths.seenBefore : sealedPaths.seen;
    const text = await new LocalFiles(this.files, this.directory).readPrivate(name);
    if (text === undefined) return undefined;
    const path = join(this.directory, name);
    const seen = seenSchema.safeParse(parseJson(text)).data;
    if (seen && Object.keys(seen.version.files).every(isSealed)) return seen;
    if (await new WorkTrees(this.files).stateOf(path) === "unknown") throw unknownIndexError(path);
    throw new AssetsError(`${path} is damaged, readable by other users, or in Git`, [
      `delete it, in Git too; hakube writes it again: rm ${quoteForShell(path)}`,
    ]);
  }

  async writeSeen(seen: SeenSecrets): Promise<void> {
    await new LocalFiles(this.files, this.directory).write(sealedPaths.seen, JSON.stringify(seen));
    await this.files.remove(join(this.directory, sealedPaths.seenBefore));
  }

  /** Whether an earlier release was the last to decrypt. */
  async hasEarlierSeen(): Promise<boolean> {
    return await this.files.stat(join(this.directory, sealedPaths.seenBefore)) !== undefined;
  }

  /** @returns undefined if there is no such file @throws AssetsError if it is too large to be hakube's */
  async readEncrypted(): Promise<string | undefined> {
    const path = join(this.directory, sealedPaths.encrypted);
    if (((await this.files.stat(path))?.size ?? 0) <= maxEncryptedSize) {
      return await this.readText(sealedPaths.encrypted);
    }
    throw new AssetsError(`${path} is larger than ${formatLimit(maxEncryptedSize)}`, [
      `restore it from Git; to see its versions: git log -- ${quoteForShell(path)}`,
    ]);
  }

  /** The ID of the cluster in the manifest or the record. It is readable in the middle of a merge too. */
  async clusterIdIn(name: string): Promise<string | undefined> {
    return /"clusterId": *"([^"]+)"/.exec(await this.readText(name) ?? "")?.[1];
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
