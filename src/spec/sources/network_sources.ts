import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { networkFile } from "../network/network_downloads.ts";
import { findNetworkProvider, knownRelease, networkRelease } from "../network/network_providers.ts";

/** The images of the pod network: those that hakube knows for its version, and those that the definition lists. */
export function networkImages(definition: ClusterDefinition): readonly string[] {
  const provider = findNetworkProvider(definition);
  if (provider === undefined) return [];
  const { podNetworkImages = [] } = definition;
  return [...new Set([...networkRelease(provider, definition).images, ...podNetworkImages])];
}

/** The images that the pod network certainly needs. Another file than the released one may name other images. */
export function knownNetworkImages(definition: ClusterDefinition): readonly string[] {
  if (hasReleasedFile(definition)) return networkImages(definition);
  const added = findNetworkProvider(definition)?.additions?.images ?? [];
  return [...new Set([...definition.podNetworkImages ?? [], ...added])];
}

/** Images that only the definition could list, as a sentence fragment. */
export function unknownNetworkImages(definition: ClusterDefinition): string[] {
  const provider = findNetworkProvider(definition);
  const { podNetwork: { version, sha256, values } = {}, podNetworkImages } = definition;
  if (provider === undefined || podNetworkImages !== undefined) return [];
  const { name, helm } = provider;
  const remedy = "list them in podNetwork.images";
  if (!hasReleasedFile(definition)) {
    return knownRelease(provider, definition) === undefined || sha256 !== undefined
      ? [`images of ${name} ${version}, because hakube does not know this file; ${remedy}`]
      : [`images of mirrors.manifests.${name}, because it is not the released file; ${remedy}`];
  }
  // Only the values of a chart can add pods, and hakube renders no chart on this machine.
  if (helm === undefined || values === undefined) return [];
  return [
    `images that podNetwork.values may turn on, such as Hubble's relay; ${remedy}, or write [] there`,
  ];
}

function hasReleasedFile(definition: ClusterDefinition): boolean {
  const provider = findNetworkProvider(definition);
  return provider !== undefined &&
    networkFile(definition)?.sha256 === knownRelease(provider, definition)?.sha256;
}
