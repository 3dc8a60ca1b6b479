import * as z from "zod";
import { valueAt } from "../definition/json_path.ts";
import { didYouMean } from "../definition/suggest.ts";
import { textFormats } from "../definition/text_formats.ts";
import { PreconditionError } from "../errors.ts";
import { parseJson } from "../formats/read_json.ts";
import { type ChartPlace, lookupUrl } from "../spec/addons/chart_place.ts";
import { listNames, quote } from "../text.ts";
import { type ChartIndex, readChartIndex } from "./chart_index.ts";
import { isStable, newestFirst } from "./chart_versions.ts";
import { DownloadError, ifPresent } from "./download_error.ts";
import { ociManifest } from "./repository.ts";
import type { Servers, Source } from "./servers.ts";

/**
 * Finds charts in Helm repositories and OCI registries. `addon_downloads.sh` does the same on a master. All functions
 * throw DownloadError, and PreconditionError if the server lacks the chart.
 */

/** In bytes: the limit for an index, a chart, a manifest and Helm itself. */
export const maxAddonBytes: number = 100 * 2 ** 20;

const maxTagPages = 200;

/** The second one is from before Helm 3.7. */
const chartLayers: readonly string[] = [
  "application/vnd.cncf.helm.chart.content.v1.tar+gzip",
  "application/tar+gzip",
];

const digestShape = z.string().regex(/^sha\d+:[0-9a-f]+$/);
const manifestShape = z.object({
  config: z.object({ digest: digestShape }).optional().catch(undefined),
  layers: z.array(
    z.object({ mediaType: z.string(), digest: digestShape }),
  ),
});
const tagsShape = z.object({ tags: z.array(z.string()).nullable() });

/** A server has answered, but not with an index. */
export class NoIndexError extends PreconditionError {}

/** An index lacks the chart. */
export class UnlistedChartError extends PreconditionError {
  constructor(readonly listed: readonly string[], message: string, hints: readonly string[]) {
    super(message, hints);
  }
}

/** The archive of a chart. */
export interface ChartArchive {
  readonly source: Source;
  /** The SHA-256 that the server names for it. Helm does not check that of an index, so it can be wrong. */
  readonly listedSha256: string | undefined;
  readonly isDeprecated: () => Promise<boolean>;
}

/** Looks up the archive of a version. */
export async function findArchive(place: ChartPlace, servers: Servers): Promise<ChartArchive> {
  if (place.server === "registry") return await findLayer(place, servers);
  const entries = await readEntries(place, servers);
  const entry = entries.find(({ version }) => version === place.version);
  if (entry === undefined) throw noVersionError(place, entries.map(({ version }) => version));
  const url = URL.parse(entry.urls[0], `${place.url}/`);
  if (url === null || !/^https?:$/.test(url.protocol)) {
    throw new PreconditionError(
      `${place.repository} only points to ${quote(entry.urls[0])}`,
      [
        "use that address instead of the repository",
      ],
    );
  }
  // As with Helm, the login is not for the other servers that an index names.
  const isSameServer = url.origin === new URL(place.url).origin;
  const mirror = isSameServer
    ? place.mirror
    : place.mirror && { ...place.mirror, credentialsFile: undefined };
  return {
    source: { url: url.href, mirror },
    listedSha256: sha256In(entry.digest),
    isDeprecated: () => Promise.resolve(hasEnded(entries)),
  };
}

/** The versions that a definition can name, newest first. */
export async function listVersions(place: ChartPlace, servers: Servers): Promise<string[]> {
  return usableVersions(
    place.server === "registry"
      ? (await listTags(place, servers)).map((tag) => tag.replace("_", "+"))
      : (await readEntries(place, servers)).map(({ version }) => version),
  );
}

/** The versions of a chart, newest first, and whether its authors have given it up. */
export interface ChartHistory {
  readonly versions: readonly string[];
  readonly isDeprecated: boolean;
}

/** Looks up what has become of a chart. */
export async function readHistory(place: ChartPlace, servers: Servers): Promise<ChartHistory> {
  if (place.server === "repository") {
    const entries = await readEntries(place, servers);
    return {
      versions: usableVersions(entries.map(({ version }) => version)),
      isDeprecated: hasEnded(entries),
    };
  }
  const versions = await listVersions(place, servers);
  const [version] = versions;
  // A tag can also be an image or a signature.
  const newest = version === undefined
    ? undefined
    : await findLayer({ ...place, version }, servers).catch((error: unknown) => {
      if (!(error instanceof PreconditionError)) throw error;
    });
  return { versions, isDeprecated: await newest?.isDeprecated() ?? false };
}

/** The newest version speaks for the whole chart: https://helm.sh/docs/topics/charts/#deprecating-a-chart */
function hasEnded(entries: ChartIndex["entries"]): boolean {
  const versions = newestFirst(entries.map(({ version }) => version));
  const newest = versions.find(isStable) ?? versions[0];
  return entries.some(({ version, deprecated }) => deprecated && version === newest);
}

/** The warning about a chart that has ended. */
export function deprecationNotice(addon: string): string {
  return `the chart of ${addon} is deprecated, so it gets no more fixes; its README may name a successor`;
}

/** Asks whether the server answers, without a large download and without spending one of a registry's pulls. */
export async function probeChart(
  place: ChartPlace,
  sha256: string,
  servers: Servers,
): Promise<void> {
  const isRegistry = place.server === "registry";
  await servers.head(request(place, lookupUrl(place)), isRegistry ? { accept: ociManifest } : {});
  if (!isRegistry) return;
  using _ = await servers.open(layer(place, `sha256:${sha256}`), { range: "bytes=0-0" });
}

/** The error for a version that the server lacks. @param versions those that it has */
export function noVersionError(
  { repository, name, version }: ChartPlace,
  versions: readonly string[],
): PreconditionError {
  const known = usableVersions(versions);
  const meant = known.find((one) => one.replace(/^v/, "") === version.replace(/^v/, ""));
  const others = known.length === 0
    ? "check the address; the key repository must not end with the chart's name; for a version without three numbers, name the URL of its archive"
    : `it has: ${listNames(known, 5)}`;
  return new PreconditionError(
    `${repository} has no ${version ? `version ${version}` : "stable version"} of ${name}`,
    [
      meant === undefined ? others : `write ${quote(meant)}`,
    ],
  );
}

function usableVersions(versions: readonly string[]): string[] {
  return newestFirst(
    [...new Set(versions)].filter((one) => textFormats["chart-version"].pattern.test(one)),
  );
}

async function readEntries(place: ChartPlace, servers: Servers): Promise<ChartIndex["entries"]> {
  const { repository, name } = place;
  const url = lookupUrl(place);
  const { content } = await servers.read(request(place, url), {}, maxAddonBytes);
  const index = readChartIndex(new TextDecoder().decode(content), name);
  if (index === undefined) {
    throw new NoIndexError(`${url} is not the index of a Helm repository`, [
      'use the URL that you would give to "helm repo add"',
    ]);
  }
  if (index.names.includes(name)) return index.entries;
  throw new UnlistedChartError(index.names, `${repository} has no chart ${quote(name)}`, [
    didYouMean(
      name,
      index.names.filter((one) => textFormats["chart-name"].pattern.test(one)).slice(0, 500),
    ),
    `in addons add, name the chart after its repository: --chart ${repository}/CHART`,
  ]);
}

async function findLayer(place: ChartPlace, servers: Servers): Promise<ChartArchive> {
  const { content } = await servers.read(request(place, lookupUrl(place)), { accept: ociManifest })
    .catch(async (error: unknown) => {
      if (!(error instanceof DownloadError && error.request.status === 404)) throw error;
      // The list only improves the hint.
      const versions = await listVersions(place, servers).catch((): string[] => []);
      throw versions.includes(place.version)
        ? noChartError(place)
        : noVersionError(place, versions);
    });
  const { layers = [], config } = manifestShape.safeParse(parseJson(content)).data ?? {};
  const found = layers.find(({ mediaType }) => chartLayers.includes(mediaType));
  if (found === undefined) throw noChartError(place);
  // The configuration has the content of Chart.yaml.
  const isDeprecated = async (): Promise<boolean> => {
    const answer = config && await ifPresent(servers.read(layer(place, config.digest)));
    return valueAt(answer && parseJson(answer.content), ["deprecated"]) === true;
  };
  return { source: layer(place, found.digest), listedSha256: sha256In(found.digest), isDeprecated };
}

function noChartError({ repository, name, version }: ChartPlace): PreconditionError {
  return new PreconditionError(`${repository}/${name}:${version} is not a Helm chart`, [
    "projects often have their images and their charts at different paths",
  ]);
}

/** A registry names its next page in the header `Link`. Only the query is taken, so that the login stays with this server. */
async function listTags(place: ChartPlace, servers: Servers): Promise<string[]> {
  const pages: string[][] = [];
  const url = new URL(`${place.url}/tags/list${place.query}`);
  while (pages.length < maxTagPages) {
    const { content, headers } = await servers.read(request(place, url.href));
    const page = tagsShape.safeParse(parseJson(content)).data;
    if (page === undefined) break;
    pages.push(page.tags ?? []);
    const [, next] = /<[^>?]*\?([^>]*)>; *rel="?next/.exec(headers.get("link") ?? "") ?? [];
    if (next === undefined) return pages.flat();
    for (const [key, value] of new URLSearchParams(next)) url.searchParams.set(key, value);
  }
  throw new PreconditionError(`${place.repository} does not list the versions of ${place.name}`, [
    "check that the address is that of a registry",
  ]);
}

function layer(place: ChartPlace, digest: string): Source {
  return request(place, `${place.url}/blobs/${digest}${place.query}`);
}

function request({ url: own, mirror, server }: ChartPlace, url: string): Source {
  // Like Helm, hakube gives a repository its login at once, because some answer strangers with a page to sign in.
  if (server === "repository") return { url, mirror };
  return { url, mirror, scope: `repository:${own.replace(/^.*?\/v2\//, "")}:pull` };
}

function sha256In(digest = ""): string | undefined {
  return /^(?:sha256:)?([0-9a-f]{64})$/.exec(digest)?.[1];
}
