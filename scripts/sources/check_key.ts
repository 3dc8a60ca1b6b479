import type { Servers, Source } from "../../src/download/servers.ts";
import { readKeys, type SigningKey } from "./gpg.ts";
import { SourceError } from "./source_error.ts";
import type { KeyCheck } from "./source_checks.ts";

/** Time to react before installations fail: 30 days. */
const warningTime = 30 * 24 * 3600 * 1000;

/**
 * Checks the fingerprint and the end of a signing key.
 * @returns a note if the key ends, but nodes can use the copy of a newer release
 * @throws SourceError
 */
export async function checkKey(
  { url, mirror, fingerprint, newerUrls }: KeyCheck,
  servers: Servers,
  now: number,
): Promise<string | undefined> {
  const { expires } = await readKey(servers, { url, mirror }, fingerprint);
  if (expires > now + warningTime) return undefined;
  const describe = (time: number): string =>
    `${time > now ? "expires" : "expired"} on ${new Date(time).toISOString().slice(0, 10)}`;
  const message = `${url}: the key ${describe(expires)}`;
  let latest = Math.max(now, expires);
  let lateCopy = "";
  for (const newer of newerUrls.toReversed()) {
    // A copy that cannot be read does not help, so the problem stays.
    const copy = await readKey(servers, { url: newer, mirror }, fingerprint).catch(() => undefined);
    if (copy === undefined || copy.expires <= latest) continue;
    if (copy.expires > now + warningTime) return `${message}; ${newer} has a valid copy`;
    latest = copy.expires;
    lateCopy = `, and its copy at ${newer} ${describe(latest)}`;
  }
  throw new SourceError(message + lateCopy);
}

async function readKey(
  servers: Servers,
  { url, mirror }: Source,
  fingerprint: string,
): Promise<SigningKey> {
  const keys = await readKeys((await servers.read({ url, mirror })).content);
  const found = keys.map((key) => key.fingerprint).join(" and ");
  const [key] = keys;
  // Nodes refuse a file with additional keys too.
  if (key === undefined || found !== fingerprint) {
    throw new SourceError(`${url}: the fingerprint is ${found || "missing"}, not ${fingerprint}`);
  }
  if (key.isRevoked) throw new SourceError(`${url}: the key is revoked`);
  return key;
}
