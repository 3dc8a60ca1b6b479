import * as z from "zod";
import { githubReleases, type PresetPin } from "../catalog/presets.ts";
import { parseJson } from "../formats/read_json.ts";
import { chartPlace } from "../spec/addons/chart_place.ts";
import { newestFirst } from "./chart_versions.ts";
import { type ChartHistory, maxAddonBytes, readHistory } from "./charts.ts";
import { unusableError } from "./download_error.ts";
import { Servers } from "./servers.ts";

const releasesShape = z.array(z.object({ tag_name: z.string() }));

/** Looks up the versions of a preset. GitHub lists only the latest 100. @throws DownloadError, PreconditionError */
export async function readPresetHistory(
  { home }: PresetPin,
  version: string,
  servers: Servers,
): Promise<ChartHistory> {
  if ("repository" in home) {
    return await readHistory(chartPlace({ ...home, version }, undefined, {}), servers);
  }
  const url = githubReleases(home.github);
  const { content } = await servers.read({ url, mirror: undefined }, {}, maxAddonBytes);
  const releases = releasesShape.safeParse(parseJson(content)).data;
  if (releases === undefined) throw unusableError(url, "it is no list of releases");
  return {
    versions: newestFirst([...new Set([version, ...releases.map((one) => one.tag_name)])]),
    isDeprecated: false,
  };
}
