import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { type AddonDownload, addonDownload } from "../addons/addon_downloads.ts";

type AddonFile = AddonDownload & { what: string; version: string; architecture: undefined };

/** The charts and manifests that a master downloads. The others are in the assets. */
export function addonFiles(definition: ClusterDefinition): AddonFile[] {
  return definition.addons.flatMap((addon) => {
    const download = addonDownload(definition, addon);
    if (download === undefined) return [];
    const version = download.chart?.version ??
      /\d+\.\d+\.\d+/.exec(new URL(download.origin).pathname)?.[0] ?? "";
    return [{ what: `${addon.name} ${addon.kind}`, version, architecture: undefined, ...download }];
  });
}

/** The images that the add-ons list. */
export function addonImages({ addons }: ClusterDefinition): string[] {
  return addons.flatMap(({ images = [] }) => images);
}

/** hakube renders no chart on this machine, and some programs name further images in their configuration. */
export function unknownAddonImages({ addons }: ClusterDefinition): string[] {
  return addons.filter(({ images }) => images === undefined)
    .map(({ name }) =>
      `images of the add-on ${name}, because it does not have the key images; hakube addons images writes it`
    );
}
