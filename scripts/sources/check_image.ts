import { denoClock } from "../../src/adapters/deno_clock.ts";
import { denoHttp } from "../../src/adapters/deno_http.ts";
import { Repository } from "../../src/download/repository.ts";
import { Servers } from "../../src/download/servers.ts";
import { HakubeError } from "../../src/errors.ts";
import { SourceError } from "./source_error.ts";
import type { ImageCheck } from "./source_checks.ts";

/**
 * Checks the tag, the digest and the architecture of an image, and that a layer can be downloaded. It uses the client of
 * `hakube pack`.
 * @param login `user:password` for its mirror
 * @throws SourceError
 */
export async function checkImage(check: ImageCheck, login?: string): Promise<void> {
  const { url, image, tag, digest, architecture } = check;
  const repository = new Repository(check, serversFor(check, login));
  try {
    const top = await repository.manifest(tag);
    if (digest !== undefined && top.digest !== digest) {
      throw new SourceError(`${image}: the tag has the digest ${top.digest} at ${url}`);
    }
    const manifests = await repository.forPlatform(top, architecture);
    if (manifests.length === 0) {
      throw new SourceError(`${image}: no image for linux/${architecture} at ${url}`);
    }
    await repository.probeLayer(manifests);
  } catch (error) {
    throw error instanceof HakubeError ? new SourceError(error.message) : error;
  }
}

/** The client of `hakube pack`, with the login for one server. */
export function serversFor(
  { mirror }: Pick<ImageCheck, "mirror">,
  login: string | undefined,
): Servers {
  const [user = "", ...rest] = login?.split(":") ?? [];
  const file = mirror?.credentialsFile;
  return new Servers({
    ports: { http: denoHttp, clock: denoClock },
    definition: undefined,
    credentials: new Map(file === undefined ? [] : [[file, { user, password: rest.join(":") }]]),
    // A short outage is no reason for an alarm.
    pauses: [0.3, 2],
    say: () => {},
    stop: new AbortController().signal,
  });
}
