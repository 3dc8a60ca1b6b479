import { Buffer } from "node:buffer";
import type { Clock } from "../ports.ts";
import {
  downloadProblem,
  downloadRequest,
  type DownloadSettings,
  isDownloaded,
} from "./node_downloads.ts";
import type { MachineFacts, PreflightSession } from "./preflight_protocol.ts";
import type { Repository } from "./repositories.ts";
import { readSigningKeys } from "./signing_key.ts";

/** What a node found in a repository. */
export interface RepositoryMeasurement {
  readonly repository: Repository;
  readonly key: KeyState;
  /** undefined: the node has these packages already, or could not get the key. */
  readonly list: PackageList | undefined;
}

export type KeyState =
  | { readonly state: "valid" | "other" | "revoked" }
  | { readonly state: "expired"; readonly date: string; readonly validCopy: string | undefined }
  | Failure;

export type PackageList =
  /** The versions of each package that the node lacks. */
  | { readonly state: "read"; readonly versions: ReadonlyMap<string, readonly string[]> }
  | Failure;

/** `failed`: the installation would fail in the same way. `unknown`: preflight cannot tell. */
interface Failure {
  readonly state: "failed" | "unknown";
  readonly reason: string;
}

export interface RepositoryOptions extends DownloadSettings {
  readonly clock: Clock;
}

const noCurl: Failure = { state: "unknown", reason: "curl is not installed yet" };

/** apt accepts any of these names. */
const debianLists = ["Packages.gz", "Packages", "Packages.xz", "Packages.bz2"];

/**
 * Reads keys and lists of packages, as the node would to install what it lacks.
 * @returns nothing if the node has all packages in the definition's versions
 * @throws ConnectionError `lost`
 */
export async function measureRepositories(
  session: PreflightSession,
  repositories: readonly Repository[],
  { packages: installed }: Pick<MachineFacts, "packages">,
  options: RepositoryOptions,
): Promise<RepositoryMeasurement[]> {
  const lacking = ({ packages, versionKey }: Repository): string[] =>
    packages.filter((name) =>
      !installed.some((text) => text.startsWith(`${name} ${options.definition[versionKey]}-`))
    );
  if (repositories.flatMap(lacking).length === 0) return [];
  const measurements: RepositoryMeasurement[] = [];
  for (const repository of repositories) {
    const key = await measureKey(session, repository, options);
    const packages = lacking(repository);
    const list = packages.length === 0 || "reason" in key
      ? undefined
      : await readList(session, { ...repository, packages }, options);
    measurements.push({ repository, key, list });
  }
  return measurements;
}

async function measureKey(
  session: PreflightSession,
  repository: Repository,
  options: RepositoryOptions,
): Promise<KeyState> {
  const key = await readKey(session, repository.keyUrl, repository, options);
  if (key.state !== "expired") return key;
  for (const url of repository.newerKeyUrls) {
    const copy = await readKey(session, url, repository, options);
    if (copy.state === "valid") return { ...key, validCopy: url };
  }
  return key;
}

async function readKey(
  session: PreflightSession,
  url: string,
  { mirror, fingerprint }: Repository,
  options: RepositoryOptions,
): Promise<KeyState> {
  const { download } = await session.ask("get", ...downloadRequest({ url, mirror }, options));
  if (download === null) return noCurl;
  if (!isDownloaded(download)) {
    return { state: "failed", reason: `${url}: ${downloadProblem(url, download)}` };
  }
  const [key, ...others] = readSigningKeys(Buffer.from(download.content, "base64"));
  if (key?.fingerprint !== fingerprint || others.length > 0) return { state: "other" };
  if (key.isRevoked) return { state: "revoked" };
  if (key.expires === undefined || key.expires > options.clock.now()) return { state: "valid" };
  return { state: "expired", date: key.expires.toISOString().slice(0, 10), validCopy: undefined };
}

async function readList(
  session: PreflightSession,
  repository: Repository,
  options: RepositoryOptions,
): Promise<PackageList> {
  const { format, listUrl, mirror, architecture, packages } = repository;
  const files = format === "deb" ? debianLists : await findRpmList(session, repository, options);
  if ("reason" in files) return files;
  const failures: Failure[] = [];
  for (const file of files) {
    const url = `${listUrl}/${file}`;
    const request = downloadRequest({ url, mirror }, options);
    const { download } = await session.ask(
      "versions",
      ...request,
      format,
      architecture,
      ...packages,
    );
    if (download === null) return noCurl;
    if (isDownloaded(download)) {
      return download.listed === 0
        ? { state: "unknown", reason: `preflight found no package in ${url}` }
        : { state: "read", versions: groupVersions(packages, download.found) };
    }
    failures.push({ state: "failed", reason: `${url}: ${downloadProblem(url, download)}` });
    // Another name does not help if the server is silent.
    if (download.message !== "") break;
  }
  return failures[0] ?? { state: "unknown", reason: `${listUrl} names no list of packages` };
}

/** The name of the list contains its checksum, so a file with a fixed name points to it. */
async function findRpmList(
  session: PreflightSession,
  { listUrl, mirror }: Repository,
  options: RepositoryOptions,
): Promise<readonly string[] | Failure> {
  const url = `${listUrl}/repodata/repomd.xml`;
  const { download } = await session.ask("get", ...downloadRequest({ url, mirror }, options));
  if (download === null) return noCurl;
  if (!isDownloaded(download)) {
    return { state: "failed", reason: `${url}: ${downloadProblem(url, download)}` };
  }
  const text = Buffer.from(download.content, "base64").toString();
  return /href="(repodata\/[\w-]{0,200}primary\.xml(?:\.\w{1,5})?)"/.exec(text)?.slice(1) ?? [];
}

/** @param found texts such as `kubelet 1.37.3` */
function groupVersions(
  packages: readonly string[],
  found: readonly string[],
): Map<string, string[]> {
  const pairs = found.map((text) => text.split(" "));
  return new Map(packages.map((name) => [
    name,
    pairs.flatMap(([other, version = ""]) =>
      other === name && /^\d+\.\d+\.\d+$/.test(version) ? [version] : []
    ),
  ]));
}
