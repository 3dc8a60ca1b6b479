import { dirname, join } from "node:path";
import { AssetsError } from "../../errors.ts";
import { conflictSides } from "../../git/conflicts.ts";
import type { Ports } from "../../ports.ts";
import { mirrorAssets } from "../../spec/site/pack_mirror.ts";
import { assetPaths } from "../../spec/spec.ts";
import { listNames } from "../../text.ts";
import type { AgeKey } from "../archive/age_file.ts";
import { publicMode } from "../asset_inventory.ts";
import { waitForAssetsLock } from "../assets_lock.ts";
import { timeForName } from "../cluster_record.ts";
import { sha256 } from "../digest.ts";
import { type Combination, combine, type Combined, isForeign } from "./combine_versions.ts";
import { decryptVersion } from "./encrypted_version.ts";
import { LocalSecrets } from "./local_secrets.ts";
import { isPublic, sealedPaths } from "./sealed_paths.ts";
import {
  type Contents,
  contentsOf,
  follows,
  noVersion,
  type SecretsVersion,
  unsealed,
  withContents,
} from "./secrets_version.ts";

export interface UnsealRequest extends Pick<Combination, "merges" | "prefer" | "takes"> {
  readonly directory: string;
  /** It is only called if the file has changed. */
  readonly readIdentity: () => Promise<AgeKey>;
}

export interface UnsealedSecrets {
  /** Those that need no approval. */
  readonly recipients: readonly string[];
  /** Why the file cannot be used. */
  readonly refusal?: AssetsError;
  /** The keys with which a command that changes no key can go on after a refusal. */
  readonly inMemory?: Contents;
  /** Says which keys were replaced, and where their copy is. */
  readonly warning?: string;
}

interface SealedState {
  readonly text: string;
  readonly onDisk: Contents;
  readonly last: SecretsVersion;
  readonly isSeen: boolean;
}

/**
 * Brings the plain keys up to date with the encrypted file, and restores missing ones. It changes nothing if that could lose
 * a key, or give one to a stranger.
 * @throws AssetsError if the file cannot be decrypted
 */
export async function unsealSecrets(
  request: UnsealRequest,
  { files, clock }: Pick<Ports, "files" | "clock">,
): Promise<UnsealedSecrets> {
  const local = new LocalSecrets(files, request.directory);
  const readState = async (): Promise<SealedState> => {
    const text = await local.readEncrypted() ?? "";
    const [seen, onDisk] = [await local.readSeen(), await local.read()];
    return {
      text,
      onDisk,
      last: seen?.version ?? noVersion,
      isSeen: seen?.sha256 === sha256(text) && !request.takes,
    };
  };
  // Most commands find nothing to do, and must not wait for another process.
  const first = await readState();
  // To delete only the secrets of the mirrors is the way to replace them.
  const isComplete = Object.keys(first.last.files).every((path) =>
    path in first.onDisk || dirname(path) === dirname(mirrorAssets.password)
  );
  if (first.isSeen && isComplete) return { recipients: first.last.recipients };
  if (!first.isSeen) await request.readIdentity();
  await using _lock = await waitForAssetsLock(files, request.directory, clock);
  const state = await readState();
  if (!state.isSeen) return await takeIn(state, request, local, clock.now());
  await local.write({ ...contentsOf(state.last), ...state.onDisk });
  return { recipients: state.last.recipients };
}

/** Reads an encrypted file that this computer has not read before. */
async function takeIn(
  { text, onDisk, last }: SealedState,
  request: UnsealRequest,
  local: LocalSecrets,
  now: Date,
): Promise<UnsealedSecrets> {
  const file = join(request.directory, sealedPaths.encrypted);
  const key = await request.readIdentity();
  const incoming = await Promise.all(
    conflictSides(text).map((side) => decryptVersion(side, key, file)),
  );
  const mine = myVersion(last, onDisk, incoming);
  const [recorded, manifest] = [
    await local.clusterIdIn(assetPaths.cluster),
    await local.readText(assetPaths.manifest),
  ];
  const isListed = (path: string): boolean => manifest?.includes(`"${path}"`) ?? false;
  let combined: Combined;
  try {
    combined = combine(mine, incoming, { ...request, file, recorded, isListed });
  } catch (refusal) {
    if (!(refusal instanceof AssetsError)) throw refusal;
    return { recipients: [], refusal, ...usableKeys(mine, incoming, recorded) };
  }
  const { version, seen, hasChosen } = combined;
  const [{ recipients }, contents] = [seen ?? version, contentsOf(version)];
  const lost = Object.entries(contentsOf(mine)).filter(([path, content]) =>
    !isPublic(path) && contents[path] !== content
  ).map(([path]) => path);
  const copy = hasChosen || lost.length > 0
    ? await keepCopies(local, [mine, ...hasChosen ? incoming : []], now)
    : undefined;
  if (Object.keys(onDisk).every(isPublic)) {
    await local.writeText(sealedPaths.received, "", publicMode);
  }
  if (request.merges || request.takes) await resolveManifest(local);
  await local.replace(contents);
  await local.writeSeen({ sha256: sha256(text), version: seen ?? version, isMerged: !seen });
  const what = hasChosen
    ? "the keys of both sides are"
    : `${file} has replaced or removed ${listNames(lost, 3)}; your keys from before are`;
  return {
    recipients,
    ...copy && { warning: `${what} in ${copy}; delete it when the cluster works` },
  };
}

/** The best keys for a backup or a login, while hakube cannot decide which ones stay. Git may have changed certificates on the disk. */
function usableKeys(
  mine: SecretsVersion,
  incoming: readonly SecretsVersion[],
  recorded: string | undefined,
): Pick<UnsealedSecrets, "inMemory"> {
  const all = [mine, ...incoming].filter((one) => one !== noVersion);
  const best = all.find((one) => !isForeign(one, all, recorded));
  return best === undefined ? {} : { inMemory: contentsOf(best) };
}

/** The last version, with what has changed on this computer since. What Git has written does not count. */
function myVersion(
  last: SecretsVersion,
  onDisk: Contents,
  incoming: readonly SecretsVersion[],
): SecretsVersion {
  const changed = Object.entries(onDisk).filter(([path, content]) =>
    incoming.every(({ files }) => files[path]?.content !== content) &&
    ![last, ...incoming].some(({ files }) => isCheckout(content, files[path]?.content)) &&
    conflictSides(atob(content)).length === 1
  );
  if (last !== noVersion) {
    return withContents(last, { ...contentsOf(last), ...Object.fromEntries(changed) }, unsealed);
  }
  return changed.every(([path]) => isPublic(path))
    ? noVersion
    : withContents(last, onDisk, unsealed);
}

/** Whether a file is what Git makes of another one with `core.autocrlf`. Both are in base64. */
function isCheckout(content: string, original: string | undefined): boolean {
  return btoa(atob(content).replaceAll("\r\n", "\n")) === original;
}

/** @param versions that of this computer is the first @returns the directory */
async function keepCopies(
  local: LocalSecrets,
  versions: readonly SecretsVersion[],
  now: Date,
): Promise<string> {
  let name = `replaced-${timeForName(now)}`;
  while (await local.files.stat(join(local.directory, name)) !== undefined) name += "x";
  const [mine = noVersion, ...others] = versions.filter((version) => version !== noVersion);
  await local.writeText(join(name, assetPaths.gitignore), "*\n", publicMode);
  await local.write(contentsOf(mine), join(name, "mine"));
  for (const [index, theirs] of others.filter((one) => !follows(mine, one)).entries()) {
    await local.write(contentsOf(theirs), join(name, index === 0 ? "theirs" : "others"));
  }
  return join(local.directory, name);
}

/** Either side will do, because the render that follows a merge checks all files and writes a new manifest. */
async function resolveManifest(local: LocalSecrets): Promise<void> {
  const [, side] = conflictSides(await local.readText(assetPaths.manifest) ?? "");
  if (side !== undefined) await local.writeText(assetPaths.manifest, side, publicMode);
}

/**
 * Makes all recipients need an approval again. A new clone accepts those of any encrypted file, because its author knows
 * the keys in it anyway. That is not true for keys that come from somewhere else afterwards.
 */
export async function forgetRecipients(
  directory: string,
  { files, clock }: Pick<Ports, "files" | "clock">,
): Promise<void> {
  await using _lock = await waitForAssetsLock(files, directory, clock);
  const local = new LocalSecrets(files, directory);
  const seen = await local.readSeen();
  if (seen !== undefined) {
    await local.writeSeen({ ...seen, version: { ...seen.version, recipients: [] } });
  }
}
