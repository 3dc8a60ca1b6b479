import { earlierNetworkFiles } from "../plan/network/network_downloads.ts";
import { knownNetworkImages } from "../plan/sources/planned_sources.ts";
import { isAvailable } from "./check_network.ts";
import { imageSource, type NodeMeasurement } from "./measurements.ts";
import { type DownloadSettings, fetchRequest } from "./node_downloads.ts";
import type { PreflightSession } from "./preflight_protocol.ts";

type Sources = NodeMeasurement["sources"];

/**
 * A mirror that was filled for an earlier hakube has another release of the pod network. If it has all images of that
 * release, they replace the missing ones in the result.
 * @throws ConnectionError `lost`
 */
export async function withEarlierImages(
  sources: Sources,
  session: Pick<PreflightSession, "ask">,
  settings: DownloadSettings,
): Promise<Sources> {
  const { definition } = settings;
  const urls = knownNetworkImages(definition).map((image) => imageSource(image, definition).url);
  const current = sources.filter(({ source }) => urls.includes(source.url));
  if (!current.some(({ result }) => result?.status === 404)) return sources;
  for (const { images } of earlierNetworkFiles(definition)) {
    const wanted = images.map((image) => imageSource(image, definition));
    const { fetch } = await session.ask("fetch", ...fetchRequest(wanted, settings));
    const earlier = wanted.map((source, index) => ({ source, result: fetch?.[index] }));
    if (
      earlier.every(({ source, result }) => result !== undefined && isAvailable(source, result))
    ) {
      return [...sources.filter((one) => !current.includes(one)), ...earlier];
    }
  }
  return sources;
}
