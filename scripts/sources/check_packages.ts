import { denoClock } from "../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import type { Servers } from "../../src/download/servers.ts";
import { DownloadDirectory } from "../../src/pack/download_directory.ts";
import { repositoryEntries } from "../../src/pack/packages/cluster_packages.ts";
import type { PackEntry } from "../../src/pack/entries.ts";
import { signedText } from "./gpg.ts";
import type { PackagesCheck } from "./source_checks.ts";
import { SourceError } from "./source_error.ts";

/**
 * Checks that a repository lists the versions, has signed its lists, and has the files. It reads the repository with
 * the code of `hakube pack`.
 * @throws SourceError, HakubeError
 */
export async function checkPackages(check: PackagesCheck, servers: Servers): Promise<void> {
  const entries = await findParts(check, servers);
  if (check.hasSignedList) await assertSigned(check, entries, servers);
  for (const entry of entries.filter((one) => "url" in one)) {
    // Servers behind redirects often refuse HEAD, so this starts a download.
    using _ = await servers.retry(() => servers.open(entry, {}));
  }
}

async function findParts(check: PackagesCheck, servers: Servers): Promise<PackEntry[]> {
  const deps = { files: denoFiles, servers, stop: new AbortController().signal };
  await using downloads = await DownloadDirectory.open(await Deno.makeTempDir(), deps);
  try {
    const silent = { say: (): void => {}, warn: (): void => {} };
    return await repositoryEntries(check, check.kind, {
      ...deps,
      ...silent,
      clock: denoClock,
      downloads,
    });
  } finally {
    await downloads.clear();
  }
}

/** The entries in memory are the list of lists, and then its signature if that is a file of its own. */
async function assertSigned(
  { keyUrl, mirror }: PackagesCheck,
  entries: readonly PackEntry[],
  servers: Servers,
): Promise<void> {
  const [list, signature] = entries.filter((entry) => "content" in entry);
  const key = await servers.read({ url: keyUrl, mirror });
  if (
    list === undefined ||
    await signedText(key.content, list.content, signature?.content) === undefined
  ) {
    throw new SourceError(`${list?.path}: it is not signed by the key ${keyUrl}`);
  }
}
