/**
 * This folder lists the packages, files and images that nodes download. `hakube images` and `hakube pack` use the same
 * list.
 */

import type { Architecture } from "../../catalog/etcd.ts";
import { defaultUrls } from "../../catalog/repositories.ts";
import {
  allNodes,
  type ClusterDefinition,
  type Mirror,
  type PackageManager,
} from "../../definition/cluster_definition.ts";
import { hookKinds } from "../../definition/hook_references.ts";
import { fullImageName, parseImageName, registryServer } from "../../definition/image_name.ts";
import { type AddonDownload, addonHelm } from "../addons/addon_downloads.ts";
import { cloudImages } from "../cloud/cloud_files.ts";
import { registryApi } from "../containerd_config.ts";
import { helmDownload, networkFile } from "../network/network_downloads.ts";
import { findNetworkProvider, networkRelease } from "../network/network_providers.ts";
import { etcdDownload, packageSources } from "../package_sources.ts";
import type { ClusterSpec } from "../spec.ts";
import { neededDistributionPackages } from "../steps/node_steps.ts";
import { addonFiles, addonImages, unknownAddonImages } from "./addon_sources.ts";
import { kubernetesImages } from "./kubernetes_images.ts";
import { networkImages, unknownNetworkImages } from "./network_sources.ts";
import {
  containerdPackages,
  kubernetesDependencies,
  kubernetesPackages,
  type VersionedPackage,
} from "./packages.ts";

/** Everything that nodes download while a cluster is installed. */
export interface NeededSources {
  readonly repositories: readonly PackageRepository[];
  /** Names of packages from the repositories that the machines already use. */
  readonly distributionPackages: readonly string[];
  readonly files: readonly Download[];
  /** Sorted by registry and name. */
  readonly images: readonly ContainerImage[];
  /** Possible downloads that hakube cannot list, one sentence fragment each. */
  readonly unknown: readonly string[];
}

/** A signed repository and the packages that nodes install from it. */
export interface PackageRepository {
  readonly name: "Kubernetes" | "containerd";
  readonly packages: readonly VersionedPackage[];
  /** Packages that nodes install with them from the same repository. */
  readonly dependencies: readonly string[];
  /** The project's own URL. */
  readonly origin: string;
  /** The URL that nodes use: the project's or that of the definition's mirror. */
  readonly url: string;
  /** URL of the signing key. */
  readonly keyUrl: string;
  readonly keyFingerprint: string;
}

/** Lists everything that an air-gapped site must mirror, with the same code that renders the boot scripts. */
export function neededSources(spec: Pick<ClusterSpec, "definition" | "release">): NeededSources {
  const { definition } = spec;
  const managers = [...new Set(allNodes(definition).map(({ packageManager }) => packageManager))];
  return {
    repositories: managers.flatMap((manager) => repositories(definition, manager)),
    distributionPackages: [
      ...new Set(managers.flatMap((one) => neededDistributionPackages(definition, one))),
    ],
    files: downloads(definition),
    images: imageNames(spec).toSorted().map((image) => resolveImage(image, definition)),
    unknown: unknownSources(definition),
  };
}

/** The repositories for one package manager. */
export function repositories(
  definition: ClusterDefinition,
  packageManager: PackageManager,
): PackageRepository[] {
  const { kubernetes, containerd } = packageSources(definition, packageManager);
  // Nodes with apt may run either distribution. Each uses the repository for its own.
  const distributions = packageManager === "apt" ? ["debian", "ubuntu"] : ["rhel"];
  return [
    {
      name: "Kubernetes",
      packages: kubernetesPackages(definition),
      dependencies: kubernetesDependencies(definition),
      origin: kubernetes.origin,
      url: kubernetes.url,
      keyUrl: kubernetes.keyUrl,
      keyFingerprint: kubernetes.fingerprint,
    },
    ...distributions.map((distribution): PackageRepository => ({
      name: "containerd",
      packages: containerdPackages(definition),
      dependencies: [],
      origin: `${containerd.origin}/${distribution}`,
      url: `${containerd.url}/${distribution}`,
      keyUrl: `${containerd.url}/${distribution}/gpg`,
      keyFingerprint: containerd.fingerprint,
    })),
  ];
}

/** The images that nodes pull, without duplicates: for Kubernetes, the pod network, the cloud and the add-ons. */
export function imageNames(spec: Pick<ClusterSpec, "definition" | "release">): string[] {
  const { definition } = spec;
  const { pause, others } = kubernetesImages(spec, "master");
  return [
    ...new Set([
      pause,
      ...others,
      ...networkImages(definition),
      ...cloudImages(definition),
      ...addonImages(definition),
    ].map(fullImageName)),
  ];
}

function unknownSources(definition: ClusterDefinition): string[] {
  return [
    ...hookKinds.flatMap((kind) => {
      const hook = definition.hooks[kind];
      return hook?.source === "file" ? [`downloads by hooks.${kind} (${hook.reference})`] : [];
    }),
    ...unknownNetworkImages(definition),
    ...unknownAddonImages(definition),
  ];
}

/** An image that nodes pull. */
export interface ContainerImage {
  /** With registry and tag, and with the digest if it is pinned: `registry.k8s.io/pause:3.10.2`. */
  readonly image: string;
  readonly registry: string;
  /** `sha256:…` of the index for all platforms; undefined if nodes pull by tag only. */
  readonly digest: string | undefined;
  /** {@link image} without the digest, for tools that do not accept both. */
  readonly tagged: string;
  /** URL of the definition's mirror for the registry; undefined if there is none. */
  readonly mirror: string | undefined;
  /**
   * The image's name at the mirror; undefined if the mirror's URL has a path, because image names cannot express that.
   */
  readonly mirrored: string | undefined;
}

/** Completes the name of an image, and finds its mirror. */
export function resolveImage(image: string, { mirrors }: ClusterDefinition): ContainerImage {
  const { registry, repository, tag, digest } = parseImageName(image);
  const mirror = mirrors.images[registry]?.url;
  const host = mirror === undefined ? undefined : new URL(mirror);
  return {
    image: fullImageName(image),
    registry,
    digest,
    tagged: `${registry}/${repository}:${tag}`,
    mirror,
    mirrored: host?.pathname === "/" ? `${host.host}/${repository}:${tag}` : undefined,
  };
}

/** Where containerd asks for an image: its repository in the API of the registry, or of its mirror. */
export function imageLocation(
  { image, mirror }: ContainerImage,
): { readonly url: string; readonly name: string; readonly tag: string } {
  const { registry, repository: name, tag } = parseImageName(image);
  return { url: `${registryApi(mirror ?? registryServer(registry))}/${name}`, name, tag };
}

/** A file that masters download with curl and verify by its checksum. */
export interface Download extends Partial<Pick<AddonDownload, "packedAs" | "chart" | "lookup">> {
  /** For people: `etcd`, `flannel manifest`. */
  readonly what: string;
  readonly version: string;
  /** undefined if the file is the same for all architectures. */
  readonly architecture: Architecture | undefined;
  readonly sha256: string;
  /** The project's own URL. */
  readonly origin: string;
  /** The URL that masters use: the project's or that of the definition's mirror. */
  readonly url: string;
  /** The definition's mirror for this file, which may have a CA and a login. */
  readonly mirror: Mirror | undefined;
}

/** Lists the files that masters download, once per architecture. Workers download none. */
export function downloads(definition: ClusterDefinition): Download[] {
  return [
    ...etcdArchives(definition),
    ...networkFiles(definition),
    ...helmArchives(definition),
    ...addonFiles(definition),
  ];
}

function etcdArchives(definition: ClusterDefinition): Download[] {
  const { etcdVersion, mirrors } = definition;
  const { url, sha256 } = etcdDownload(definition);
  return archives(sha256, (architecture) => {
    const file = `v${etcdVersion}/etcd-v${etcdVersion}-linux-${architecture}.tar.gz`;
    return {
      what: "etcd",
      version: etcdVersion,
      origin: `${defaultUrls.etcdReleases}/${file}`,
      url: `${url}/${file}`,
      mirror: mirrors.etcdReleases,
    };
  });
}

function networkFiles(definition: ClusterDefinition): Download[] {
  const provider = findNetworkProvider(definition);
  const file = networkFile(definition);
  if (provider === undefined || file === undefined) return [];
  const release = networkRelease(provider, definition);
  return [{
    what: `${provider.name} ${provider.helm === undefined ? "manifest" : "chart"}`,
    version: release.version,
    architecture: undefined,
    origin: release.url,
    ...file,
    mirror: definition.mirrors.manifests[provider.name],
  }];
}

function helmArchives(definition: ClusterDefinition): Download[] {
  const helm = helmDownload(definition) ?? addonHelm(definition);
  if (helm === undefined) return [];
  return archives(helm.sha256, (architecture) => {
    const file = `helm-v${helm.version}-linux-${architecture}.tar.gz`;
    return {
      what: "Helm",
      version: helm.version,
      origin: `${defaultUrls.helmReleases}/${file}`,
      url: `${helm.url}/${file}`,
      mirror: definition.mirrors.helmReleases,
    };
  });
}

function archives(
  sha256: Readonly<Partial<Record<Architecture, string>>>,
  archive: (architecture: Architecture) => Omit<Download, "architecture" | "sha256">,
): Download[] {
  return (["amd64", "arm64"] as const).flatMap((architecture) => {
    const sum = sha256[architecture];
    return sum === undefined ? [] : [{ ...archive(architecture), architecture, sha256: sum }];
  });
}
