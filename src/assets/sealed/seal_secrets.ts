/**
 * This folder keeps the keys of the assets in one encrypted file for Git. Commands use the plain files, which Git
 * ignores. To seal is to bring their changes into the encrypted file, and to unseal is the reverse.
 */

import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { AssetsError } from "../../errors.ts";
import type { Files, Ports } from "../../ports.ts";
import { assetPaths } from "../../spec/spec.ts";
import { publicMode } from "../asset_inventory.ts";
import { jsonDigest, sha256 } from "../digest.ts";
import { encryptVersion } from "./encrypted_version.ts";
import { LocalSecrets, type SeenSecrets } from "./local_secrets.ts";
import { sealedPaths } from "./sealed_paths.ts";
import { type Contents, contentsOf, noVersion, withContents } from "./secrets_version.ts";

/**
 * Writes the encrypted file, unless it has these secrets and recipients already. The caller must hold the lock.
 * @param approved the new recipients; with none, the file is deleted. By default, they stay the same
 * @returns whether the file has changed
 * @throws AssetsError if the file has a version that this computer has not read
 */
export async function sealSecrets(
  directory: string,
  approved: readonly string[] | undefined,
  { files, random }: Pick<Ports, "files" | "random">,
): Promise<boolean> {
  const local = new LocalSecrets(files, directory);
  const file = join(directory, sealedPaths.encrypted);
  const [existing, seen] = [await local.readEncrypted(), await local.readSeen()];
  if (existing !== undefined && sha256(existing) !== seen?.sha256) {
    throw new AssetsError(`${file} was replaced while hakube was running`, [
      "no key is lost; run the same command again",
    ]);
  }
  const last = seen?.version ?? noVersion;
  const recipients = [...approved ?? last.recipients];
  if (recipients.length === 0) {
    if (approved === undefined) return false;
    await files.remove(file);
    await files.remove(join(directory, sealedPaths.seen));
    return existing !== undefined;
  }
  const contents = await local.read();
  if (existing !== undefined && seen !== undefined && hasAll(seen, recipients, contents)) {
    // This moves the file to where Git ignores it even if a commit moves the assets.
    if (await local.hasEarlierSeen()) await local.writeSeen(seen);
    return false;
  }
  const id = jsonDigest([[...random.bytes(16)], last.history, recipients, contents]).slice(0, 32);
  const version = {
    ...withContents(last, contents, id),
    history: [...last.history, id],
    recipients,
    clusterId: await local.clusterIdIn(assetPaths.manifest),
  };
  const text = await encryptVersion(version);
  // If hakube is killed between the two, the next command reads the file like one from a colleague.
  await local.writeText(sealedPaths.encrypted, text, publicMode);
  await local.writeSeen({ sha256: sha256(text), version, isMerged: false });
  return true;
}

/** Whether {@link sealSecrets} would leave the encrypted file as it is. This needs no lock. */
export async function isSealedAlready(
  directory: string,
  approved: readonly string[] | undefined,
  files: Files,
): Promise<boolean> {
  const local = new LocalSecrets(files, directory);
  const [existing, seen] = [await local.readEncrypted(), await local.readSeen()];
  if (existing === undefined || sha256(existing) !== seen?.sha256) return false;
  return hasAll(seen, approved ?? seen.version.recipients, await local.read());
}

function hasAll(
  { version, isMerged }: SeenSecrets,
  recipients: readonly string[],
  contents: Contents,
): boolean {
  return !isMerged && recipients.length > 0 &&
    isDeepStrictEqual([recipients, contents], [version.recipients, contentsOf(version)]);
}
