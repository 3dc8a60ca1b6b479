import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { PreconditionError } from "../../errors.ts";
import {
  acceptHint,
  decisiveCopy,
  describeEnd,
  keyCopy,
  warningTime,
} from "../../preflight/key_end.ts";
import { ifPresent } from "../../download/download_error.ts";
import { newerKeyUrls } from "../../spec/package_sources.ts";
import type { SystemRepository } from "../../spec/sources/system_repositories.ts";
import type { PackContext } from "../pack_context.ts";
import { type LoadedEntry, pathOf } from "../entries.ts";

/** Sites also use a pack as a mirror, where dates count. So it gets a newer copy of a key that is still valid. */
const renewalTime = 365 * 24 * 3600 * 1000;

/**
 * Downloads the key of a repository, and a copy that is valid for longer where nodes look for one. This is the only
 * check of a key's date for a pack: nodes accept it for ever.
 * @throws PreconditionError if the key is wrong, revoked or expired
 */
export async function keyEntries(
  { keyUrl, keyOrigin, keyFingerprint: fingerprint, mirror, name }: SystemRepository,
  definition: ClusterDefinition,
  { servers, clock, warn }: PackContext,
): Promise<LoadedEntry[]> {
  const own = keyCopy(keyUrl, (await servers.read({ url: keyUrl, mirror })).content, fingerprint);
  const now = clock.now().getTime();
  const urls = newerKeyUrls(keyUrl);
  const read = async (url: string): Promise<Uint8Array | undefined> =>
    (await ifPresent(servers.read({ url, mirror })))?.content;
  const key = own && await decisiveCopy(own, { fingerprint, urls, until: now + renewalTime, read });
  if (own === undefined || key === undefined || key.isRevoked) {
    const setting = `mirrors.${name.toLowerCase()}Packages.keyFingerprint`;
    const message = `${
      key?.url ?? keyUrl
    } does not contain exactly the key ${fingerprint}, or it is revoked`;
    throw new PreconditionError(message, [
      `if your mirror signs with its own key, set ${setting}; otherwise, find out what has replaced the key`,
    ]);
  }
  if (key.end <= now + warningTime && !definition.acceptExpiredKeys?.includes(fingerprint)) {
    const message = `the signing key at ${key.url} ${describeEnd(key.end, now)}`;
    if (key.end <= now) {
      throw new PreconditionError(message, [
        "try again when its owner has extended it, or use a mirror that signs with its own key",
        acceptHint(definition, fingerprint),
      ]);
    }
    warn(
      `${message}; this pack stays installable, but a later one needs an extended key or acceptExpiredKeys`,
    );
  }
  const newer = newerKeyUrls(keyOrigin)[urls.indexOf(key.url)];
  return [
    { path: pathOf(keyOrigin), content: own.content },
    ...(newer === undefined ? [] : [{ path: pathOf(newer), content: key.content }]),
  ];
}
