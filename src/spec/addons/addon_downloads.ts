/**
 * This folder decides what a master needs for the add-ons: their downloads and their secret files.
 */

import type {
  Addon,
  ClusterDefinition,
  Mirror,
  NamedChart,
} from "../../definition/cluster_definition.ts";
import { type HelmDownload, helmSource } from "../helm.ts";
import { type ChartPlace, chartPlace, serverAccess } from "./chart_place.ts";

/** The chart or the manifest of an add-on that a master downloads. */
export interface AddonDownload {
  /** The URL in the add-on. For a chart by name: its repository, a slash and its name. */
  readonly origin: string;
  /** What the master uses: the same, or the URL of the definition's mirror. */
  readonly url: string;
  readonly sha256: string;
  /** The CA and the login for the server. */
  readonly mirror: Mirror | undefined;
  /** The URL whose host and path are its place in a pack. */
  readonly packedAs: string;
  readonly chart: NamedChart | undefined;
  /** Where to look the archive up; undefined if `url` is the file itself. */
  readonly lookup: ChartPlace | undefined;
}

/** As for a pod network, `mirrors.manifests` can name another file. @returns undefined if the add-on is in the assets */
export function addonDownload(
  { mirrors }: ClusterDefinition,
  { name, source, access }: Addon,
): AddonDownload | undefined {
  if (!("sha256" in source)) return undefined;
  const copy = Object.hasOwn(mirrors.manifests, name) ? mirrors.manifests[name] : undefined;
  const chart = source.from === "url" ? undefined : source;
  const origin = source.from === "url" ? source.url : `${source.repository}/${source.name}`;
  const lookup = chart && !copy ? chartPlace(chart, access, mirrors.images) : undefined;
  // The path of these does not identify a file, and web servers would decode its percent signs.
  const isOdd = chart !== undefined || /[?%=&,;@]/.test(origin);
  const file = chart ? `${chart.name}-${chart.version}.tgz` : "file";
  return {
    origin,
    url: copy?.url ?? (lookup?.isMirrored ? lookup.url : origin),
    sha256: copy?.sha256["any"] ?? source.sha256,
    mirror: copy ?? lookup?.mirror ?? serverAccess(origin, access),
    packedAs: isOdd
      ? `https://${new URL(origin).hostname}/sha256/${source.sha256}/${file}`
      : origin,
    chart,
    lookup,
  };
}

/** The CA and the login that only the master with the add-ons gets. Those of `mirrors.manifests` are on all nodes. */
export function addonAccess(definition: ClusterDefinition, addon: Addon): Mirror | undefined {
  return Object.hasOwn(definition.mirrors.manifests, addon.name)
    ? undefined
    : addonDownload(definition, addon)?.mirror;
}

/** Helm, which installs the charts. @returns undefined if no add-on is a chart */
export function addonHelm(definition: ClusterDefinition): HelmDownload | undefined {
  const hasChart = definition.addons.some(({ kind }) => kind === "chart");
  return hasChart ? helmSource(definition) : undefined;
}
