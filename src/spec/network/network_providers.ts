import type { NetworkRelease } from "../../catalog/pod_networks.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { usesKubeProxy } from "../kubeadm_documents.ts";
import type { KnownNetwork } from "../../definition/definition_deps.ts";
import { compareVersions, minorVersion } from "../../definition/version.ts";
import { calico } from "./calico.ts";
import { cilium } from "./cilium.ts";
import { flannel } from "./flannel.ts";
import type { NetworkProvider } from "./network_provider.ts";
import { weave } from "./weave.ts";

/** All bundled pod networks. */
export const networkProviders: readonly NetworkProvider[] = [flannel, calico, cilium, weave];

/** The bundled pod network of a cluster; undefined if it uses another one or none. */
export function findNetworkProvider(
  definition: ClusterDefinition,
): NetworkProvider | undefined {
  const { hooks: { networkProvider }, podNetwork } = definition;
  if (networkProvider.source !== "bundled") return undefined;
  const provider = networkProviders.find(({ name }) => name === networkProvider.reference);
  return provider && podNetwork
    ? { ...provider, ...provider.adapt?.(podNetwork, definition) }
    : provider;
}

/** What decides the release of a pod network. */
type Versions = Pick<ClusterDefinition, "kubernetesVersion" | "podNetwork" | "keptVersions">;

/** The release that a definition asks for. hakube knows no images of a version that does not come with it. */
export function networkRelease(provider: NetworkProvider, definition: Versions): NetworkRelease {
  const { version = "", sha256 = "" } = definition.podNetwork ?? {};
  const release = knownRelease(provider, definition) ??
    { version, url: provider.url(version), sha256, kubernetes: [], images: [] };
  return { ...release, images: [...release.images, ...provider.additions?.images ?? []] };
}

/** @returns undefined if the definition asks for a version that does not come with hakube */
export function knownRelease(
  provider: NetworkProvider,
  { kubernetesVersion, podNetwork, keptVersions }: Versions,
): NetworkRelease | undefined {
  const wanted = podNetwork?.version ?? keptVersions?.[provider.name];
  const release = allReleases(provider).find(({ version }) => version === wanted);
  if (podNetwork?.version !== undefined) return release;
  return release ?? defaultRelease(provider, kubernetesVersion);
}

/** All releases whose checksums hakube knows, newest first. */
export function allReleases({ releases, earlierReleases = [] }: NetworkProvider): NetworkRelease[] {
  return [...releases, ...earlierReleases]
    .toSorted((one, other) => compareVersions(other.version, one.version));
}

/**
 * The newest release that the project tests with this Kubernetes version. If there is none, the newest release for a
 * newer Kubernetes, or the oldest release for an older one.
 */
export function defaultRelease(
  { releases }: NetworkProvider,
  kubernetesVersion: string,
): NetworkRelease {
  const minor = minorVersion(kubernetesVersion);
  const tested = releases.find(({ kubernetes }) => kubernetes.includes(minor));
  if (tested !== undefined) return tested;
  const [newest] = releases;
  const isNewer = newest.kubernetes.every((one) => compareVersions(`${one}.0`, `${minor}.0`) < 0);
  return isNewer ? newest : releases.at(-1) ?? newest;
}

/** The pod networks by name, in the form that the checks of a definition need. */
export const knownNetworks: Readonly<Record<string, KnownNetwork>> = Object.fromEntries(
  networkProviders.map((provider) => [provider.name, {
    // See the test status in docs/test-results.md.
    isTested: [flannel, cilium].includes(provider),
    registries: provider.registries,
    podsPerNode: provider.podsPerNode,
    versions: allReleases(provider).map(({ version }) => version),
    features: provider.features,
    reservedValues: provider.reservedValues,
    release: (kubernetesVersion, version) =>
      networkRelease(provider, {
        kubernetesVersion,
        podNetwork: version ? { version } : undefined,
      }),
  }]),
);

/** Whether Services need kube-proxy. With Cilium or another network than hakube's, a user may have replaced it. */
export function needsKubeProxy(definition: ClusterDefinition): boolean {
  const name = findNetworkProvider(definition)?.name;
  return usesKubeProxy(definition) && name !== undefined && name !== "cilium";
}

/** Whether there is a pod network to install. Otherwise nodes do not become Ready until the user installs one. */
export function hasNetwork({ hooks }: ClusterDefinition): boolean {
  return hooks.networkProvider.reference !== "none";
}
