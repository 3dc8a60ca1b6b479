import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { type HelmDownload, helmSource } from "../helm.ts";
import type { NetworkProvider } from "./network_provider.ts";
import { defaultRelease, findNetworkProvider, networkRelease } from "./network_providers.ts";

/** The manifest or Helm chart of a pod network. */
export interface NetworkFile {
  readonly url: string;
  readonly sha256: string;
}

/**
 * The file of a bundled pod network. The URL of a mirror is that of the file itself. The file must be the released one
 * unless the definition gives a different checksum.
 * @returns undefined if the cluster uses another pod network or none
 */
export function networkFile(definition: ClusterDefinition): NetworkFile | undefined {
  const provider = findNetworkProvider(definition);
  if (provider === undefined) return undefined;
  const { url, sha256 } = networkRelease(provider, definition);
  const mirror = definition.mirrors.manifests[provider.name];
  return {
    url: mirror?.url ?? url,
    sha256: definition.podNetwork?.sha256 ?? mirror?.sha256["any"] ?? sha256,
  };
}

/**
 * The releases that the definition's mirror may have instead of {@link networkFile}. The URL of a mirror stays the same
 * when hakube is updated. A checksum or `podNetwork` in the definition allows only that file.
 */
export function earlierNetworkFiles(
  definition: ClusterDefinition,
): NonNullable<NetworkProvider["earlierReleases"]> {
  const provider = findNetworkProvider(definition);
  const mirror = provider && definition.mirrors.manifests[provider.name];
  if (mirror === undefined || mirror.sha256["any"] !== undefined || definition.podNetwork) {
    return [];
  }
  if (provider === undefined) return [];
  // The site may have updated its mirror, although the cluster keeps an earlier release.
  const { version } = networkRelease(provider, definition);
  return [defaultRelease(provider, definition.kubernetesVersion), ...provider.earlierReleases ?? []]
    .filter((other) => other.version !== version);
}

/** Helm, which renders the chart of a pod network. @returns undefined if there is no chart */
export function helmDownload(definition: ClusterDefinition): HelmDownload | undefined {
  return findNetworkProvider(definition)?.helm && helmSource(definition);
}
