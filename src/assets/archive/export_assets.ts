/** This folder exports the assets into one encrypted file, and imports such a file again. */

import { AssetsError } from "../../errors.ts";
import type { Files } from "../../ports.ts";
import { lockAssets } from "../assets_lock.ts";
import { assertPrivateKeys, readAssetsState } from "../assets_state.ts";
import { readTree } from "../assets_tree.ts";
import { type AgeEncryption, createEncrypter, encryptStream } from "./age_file.ts";
import { packTree } from "./tar_archive.ts";

export interface AssetsExport {
  readonly clusterName: string;
  /** Number of files. */
  readonly files: number;
  /** The encrypted archive. */
  readonly bytes: Uint8Array;
}

/**
 * Packs an assets directory into one encrypted file. The lock makes sure that the files are consistent.
 * @throws AssetsError if there are no assets or another process uses them; UsageError if a recipient is invalid
 */
export async function exportAssets(
  files: Files,
  directory: string,
  encryption: AgeEncryption,
): Promise<AssetsExport> {
  const encrypter = createEncrypter(encryption);
  const state = await readAssetsState(files, directory);
  const { manifest } = state;
  if (manifest === undefined) {
    throw new AssetsError(`no assets found in ${directory}`, [
      "if they are in another directory, add: --assets-dir DIRECTORY",
      "otherwise run: hakube render DEFINITION",
    ]);
  }
  await assertPrivateKeys(files, directory, state);
  await using _lock = await lockAssets(files, directory);
  const tree = await readTree(files, directory);
  const bytes = await encryptStream(encrypter, packTree(tree));
  return { clusterName: manifest.clusterName, files: tree.length, bytes };
}
