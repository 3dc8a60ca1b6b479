import { denoClock } from "../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import type { Servers } from "../../src/download/servers.ts";
import { DownloadDirectory } from "../../src/pack/download_directory.ts";
import { repositoryParts } from "../../src/pack/packages/cluster_packages.ts";
import type { Part } from "../../src/pack/parts.ts";
import { signedText } from "./gpg.ts";
import type { PackagesCheck } from "./source_checks.ts";
import { SourceError } from "./source_error.ts";

/**
 * Checks that a repository lists the versions, has signed its lists, and has the files. It reads the repository with
 * the code of `hakube pack`.
 * @throws SourceError, HakubeError
 */
export async function checkPackages(check: PackagesCheck, servers: Servers): Promise<void> {
  const parts = await findParts(check, servers);
  if (check.hasSignedList) await assertSigned(check, parts, servers);
  for (const part of parts.filter((one) => "url" in one)) {
    // Servers behind redirects often refuse HEAD, so this starts a download.
    using _ = await servers.retry(() => servers.open(part, {}));
  }
}

async function findParts(check: PackagesCheck, servers: Servers): Promise<Part[]> {
  const deps = { files: denoFiles, servers, stop: new AbortController().signal };
  await using downloads = await DownloadDirectory.open(await Deno.makeTempDir(), deps);
  try {
    const silent = { say: (): void => {}, warn: (): void => {} };
    return await repositoryParts(check, check.kind, {
      ...deps,
      ...silent,
      clock: denoClock,
      downloads,
    });
  } finally {
    await downloads.clear();
  }
}

/** The parts in memory are the list of lists, and then its signature if that is a file of its own. */
async function assertSigned(
  { keyUrl, mirror }: PackagesCheck,
  parts: readonly Part[],
  servers: Servers,
): Promise<void> {
  const [list, signature] = parts.filter((part) => "content" in part);
  const key = await servers.read({ url: keyUrl, mirror });
  if (
    list === undefined ||
    await signedText(key.content, list.content, signature?.content) === undefined
  ) {
    throw new SourceError(`${list?.path}: it is not signed by the key ${keyUrl}`);
  }
}
