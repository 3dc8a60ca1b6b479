import { posix } from "node:path";
import { ArchiveError, unpackTgz } from "../../formats/read_archive.ts";
import { archivePath, type ChartFiles } from "../cluster_definition.ts";
import { quote } from "../../text.ts";

/** The files of a chart that say what it is and what it needs, as texts by their path. */
export type ChartMetadata = ReadonlyMap<string, string>;

/** The metadata of a chart, or the end of a sentence about its archive. */
export type ChartContents =
  | { readonly metadata: ChartMetadata; readonly problem?: undefined }
  | { readonly metadata?: undefined; readonly problem: string };

const isMetadata =
  /^(charts\/[^/]+\/)*(Chart\.yaml|requirements\.yaml|values\.yaml|values\.schema\.json)$/;

/**
 * Finds the metadata of a chart, and of the charts directly below its `charts/`. An archive there counts as a directory.
 * See `LoadArchiveFiles` and `LoadFiles` in github.com/helm/helm.
 */
export async function readChartContents(chart: ChartFiles): Promise<ChartContents> {
  const metadata = new Map<string, string>();
  const add = (files: ChartFiles, start: string): void => {
    for (const [path, bytes] of files) {
      if (isMetadata.test(path)) metadata.set(start + path, new TextDecoder().decode(bytes));
    }
  };
  let place = "";
  try {
    const archive = chart.get(archivePath);
    const files = archive === undefined ? chart : await unpackChart(archive);
    add(files, "");
    for (const [path, bytes] of files) {
      if (!/^charts\/[^/_.][^/]*\.tgz$/.test(path)) continue;
      place = `has ${path}, which `;
      add(await unpackChart(bytes), `${path}/`);
    }
    return { metadata };
  } catch (error) {
    if (error instanceof ArchiveError) return { problem: place + error.message };
    throw error;
  }
}

/** Helm drops the first part of each path, whatever it is. */
async function unpackChart(archive: Uint8Array): Promise<ChartFiles> {
  const entries = (await unpackTgz(archive)).filter(({ header }) => header.type !== "directory");
  const outside = entries.find(({ header }) => !/[\\/]./.test(header.name));
  // The tar of macOS adds such a file.
  if (outside) {
    throw new ArchiveError(
      `has ${quote(outside.header.name)} next to its directory, which Helm refuses`,
    );
  }
  return new Map(entries.map(({ header: { name }, bytes }) => [
    posix.normalize(name.split(/[\\/]/).slice(1).join("/")),
    bytes,
  ]));
}
