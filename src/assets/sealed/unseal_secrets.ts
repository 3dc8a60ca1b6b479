import { dirname, join } from "node:path";
import { AssetsError } from "../../errors.ts";
import { conflictSides } from "../../git/conflicts.ts";
import { assetPaths } from "../../plan/plan.ts";
import type { Ports } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { listNames } from "../../text.ts";
import type { AgeKey } from "../archive/age_file.ts";
import { publicMode } from "../asset_inventory.ts";
import { waitForAssetsLock } from "../assets_lock.ts";
import { timeForName } from "../cluster_record.ts";
import { sha256 } from "../digest.ts";
import { decryptVersion } from "./encrypted_version.ts";
import { LocalSecrets } from "./local_secrets.ts";
import { isPublic, sealedPaths } from "./sealed_paths.ts";
import {
  type Contents,
  contentsOf,
  follows,
  mergeVersions,
  noVersion,
  type SecretsVersion,
  type Side,
  unsealed,
  withContents,
} from "./secrets_version.ts";
import { mirrorAssets } from "../../plan/site/pack_mirror.ts";

export interface UnsealRequest {
  readonly directory: string;
  /** It is only called if the file has changed. */
  readonly readIdentity: () => Promise<AgeKey>;
  /** Whether the user has asked to combine versions of which neither follows the other. */
  readonly merges: boolean;
  readonly prefer: Side | undefined;
}

export interface UnsealedSecrets {
  /** Those that need no approval. */
  readonly recipients: readonly string[];
  /** The directory with the keys of both sides, after a merge that had to choose. */
  readonly copy?: string | undefined;
}

/**
 * Brings the plain keys up to date with the encrypted file, and restores missing ones.
 * @throws AssetsError if that could lose a key, or give one to a stranger; then nothing was changed
 */
export async function unsealSecrets(
  request: UnsealRequest,
  { files, clock }: Pick<Ports, "files" | "clock">,
): Promise<UnsealedSecrets> {
  const local = new LocalSecrets(files, request.directory);
  const readState = async () => {
    const text = await local.readText(sealedPaths.encrypted) ?? "";
    const [seen, onDisk] = [await local.readSeen(), await local.read()];
    return {
      text,
      onDisk,
      last: seen?.version ?? noVersion,
      isSeen: seen?.sha256 === sha256(text),
    };
  };
  // Most commands find nothing to do, and must not wait for another process.
  const first = await readState();
  // To delete only the secrets of the mirrors is the way to replace them.
  const isComplete = Object.keys(first.last.files).every((path) =>
    path in first.onDisk || dirname(path) === dirname(mirrorAssets.password)
  );
  if (first.isSeen && isComplete) {
    return { recipients: first.last.recipients };
  }
  if (!first.isSeen) await request.readIdentity();
  await using _lock = await waitForAssetsLock(files, request.directory, clock);
  const { text, onDisk, last, isSeen } = await readState();
  if (isSeen) {
    await local.write({ ...contentsOf(last), ...onDisk });
    return { recipients: last.recipients };
  }
  const file = join(request.directory, sealedPaths.encrypted);
  const key = await request.readIdentity();
  const incoming = await Promise.all(
    conflictSides(text).map((side) => decryptVersion(side, key, file)),
  );
  const mine = myVersion(last, onDisk, incoming);
  const { version, seen, hasChosen } = combine(mine, incoming, request, file);
  const copy = hasChosen ? await keepCopies(local, [mine, ...incoming], clock.now()) : undefined;
  if (Object.keys(onDisk).every(isPublic)) {
    await local.writeText(sealedPaths.received, "", publicMode);
  }
  if (request.merges) await resolveManifest(local);
  await local.replace(contentsOf(version));
  await local.writeSeen({ sha256: sha256(text), version: seen ?? version, isMerged: !seen });
  return { recipients: (seen ?? version).recipients, copy };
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

interface Combined {
  readonly version: SecretsVersion;
  /** The version in the file, if it follows that of this computer. */
  readonly seen?: SecretsVersion;
  readonly hasChosen: boolean;
}

/** @param incoming two if Git has left a conflict in the file */
function combine(
  mine: SecretsVersion,
  incoming: readonly SecretsVersion[],
  { merges, prefer }: UnsealRequest,
  file: string,
): Combined {
  const [first = noVersion, ...others] = incoming;
  if (others.length === 0 && mine === noVersion) {
    return { version: first, seen: first, hasChosen: false };
  }
  if (others.length === 0 && follows(first, mine)) {
    const { version, conflicts } = mergeVersions(mine, first, "theirs");
    if (conflicts.length === 0) return { version, seen: first, hasChosen: false };
  }
  if (!merges) throw divergedError(file, incoming.every((one) => follows(mine, one)));
  let version = mine === noVersion ? first : mine;
  const conflicts: string[] = [];
  for (const theirs of incoming) {
    if (follows(version, theirs)) continue;
    const merged = mergeVersions(version, theirs, prefer ?? "mine");
    version = merged.version;
    conflicts.push(...merged.conflicts);
  }
  if (conflicts.length > 0 && prefer === undefined) throw sameKeysError(file, conflicts);
  return { version, hasChosen: conflicts.length > 0 };
}

const mergeCommand = "hakube render DEFINITION --merge-secrets";

function divergedError(file: string, isOlder: boolean): AssetsError {
  if (isOlder) {
    return new AssetsError(`${file} is older than the keys on this computer`, [
      "if this is an old commit or another branch, go back to the current one",
      `otherwise write the newer keys into the file: ${mergeCommand}`,
    ]);
  }
  return new AssetsError(
    `someone has changed ${file}, and did not have the latest keys that this computer has`,
    [
      `check that it was a colleague: git log --all -- ${quoteForShell(file)}`,
      `then keep the changes of both, and commit the result: ${mergeCommand}`,
    ],
  );
}

function sameKeysError(file: string, keys: readonly string[]): AssetsError {
  return new AssetsError(
    `${file} and this computer have different new keys for ${listNames(keys, 4)}`,
    [
      `if your colleague was the last to send keys to the nodes: ${mergeCommand} --prefer theirs`,
      `if you were the last: ${mergeCommand} --prefer mine`,
      "hakube keeps a copy of both",
    ],
  );
}

/** @param versions that of this computer is the first @returns the directory */
async function keepCopies(
  local: LocalSecrets,
  versions: readonly SecretsVersion[],
  now: Date,
): Promise<string> {
  const name = `replaced-${timeForName(now)}`;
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
