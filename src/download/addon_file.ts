import { sha256 } from "../assets/digest.ts";
import type { Download } from "../spec/sources/needed_sources.ts";
import { findArchive, maxAddonBytes } from "./charts.ts";
import { checksumError } from "./download_error.ts";
import type { Servers } from "./servers.ts";

type Wanted = Pick<Download, "url" | "mirror" | "lookup">;

/** A chart or a manifest, as its server has it today. */
export interface AddonFile {
  readonly content: Uint8Array;
  readonly sha256: string;
  /** What the repository says the checksum is. */
  readonly listedSha256: string | undefined;
  readonly isDeprecated: boolean;
}

/** Downloads the file of an add-on, whatever its checksum is. @throws DownloadError, PreconditionError */
export async function downloadCurrent(
  { url, mirror, lookup }: Wanted,
  servers: Servers,
): Promise<AddonFile> {
  const archive = lookup && await findArchive(lookup, servers);
  const { content } = await servers.read(archive?.source ?? { url, mirror }, {}, maxAddonBytes);
  return {
    content,
    sha256: sha256(content),
    listedSha256: archive?.listedSha256,
    isDeprecated: await archive?.isDeprecated() ?? false,
  };
}

/** Downloads a file, and checks it. @throws DownloadError, PreconditionError */
export async function downloadPinned(
  wanted: Wanted & Pick<Download, "sha256">,
  servers: Servers,
): Promise<Uint8Array> {
  const file = await downloadCurrent(wanted, servers);
  if (file.sha256 === wanted.sha256) return file.content;
  const error = checksumError(wanted.url, file.sha256, wanted.sha256);
  error.hints = [
    "if you have changed a version or a URL, update its mirror, and run: hakube addons pin DEFINITION",
    ...error.hints,
  ];
  throw error;
}
