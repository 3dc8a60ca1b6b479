import type { Architecture } from "../../src/catalog/etcd.ts";
import { releases } from "../../src/catalog/kubernetes.ts";
import type { ClusterDefinition, Mirror } from "../../src/definition/cluster_definition.ts";
import { compareVersions } from "../../src/definition/version.ts";
import { clusterSpec } from "../../src/spec/cluster_spec.ts";
import { packageSources } from "../../src/spec/package_sources.ts";
import {
  type ContainerImage,
  type Download,
  imageLocation,
  neededSources,
} from "../../src/spec/sources/needed_sources.ts";
import {
  systemRepositories,
  type SystemRepository,
} from "../../src/spec/sources/system_repositories.ts";
import type { System } from "../../src/spec/sources/systems.ts";
import type { ClusterSpec } from "../../src/spec/spec.ts";

/** The machines for which the sources must be complete. */
export interface Scope {
  readonly architectures: readonly Architecture[];
  readonly systems: readonly System[];
}

interface Located {
  readonly url: string;
  readonly mirror: Mirror | undefined;
}

export interface FileCheck extends Located {
  readonly kind: "file";
  readonly lookup?: Download["lookup"];
  /** undefined if hakube has no checksum for this architecture. */
  readonly sha256: string | undefined;
}

/** `url` is the image's repository in the registry's API. */
export interface ImageCheck extends Located {
  readonly kind: "image";
  readonly image: string;
  readonly tag: string;
  readonly digest: string | undefined;
  readonly architecture: Architecture;
}

export interface KeyCheck extends Located {
  readonly kind: "key";
  readonly fingerprint: string;
  /** Copies in the repositories of newer releases, which nodes use if this one has expired. */
  readonly newerUrls: readonly string[];
}

export interface PackagesCheck extends SystemRepository {
  readonly kind: "apt" | "dnf";
}

export type SourceCheck = FileCheck | ImageCheck | KeyCheck | PackagesCheck;

/** Turns the specs of these definitions into checks, each once. */
export function sourceChecks(
  definitions: readonly ClusterDefinition[],
  scope: Scope,
): SourceCheck[] {
  const checks = definitions.map((definition) => clusterSpec(definition)).flatMap((spec) => {
    const { files, images } = neededSources(spec);
    return scope.architectures.flatMap((architecture) => [
      ...scope.systems.flatMap((system) => repositoryChecks(spec, system, architecture)),
      ...fileChecks(files, architecture),
      ...images.map((image) => imageCheck(image, spec.definition, architecture)),
    ]);
  });
  return [...new Map(checks.map((check) => [JSON.stringify(check), check])).values()];
}

function fileChecks(files: readonly Download[], wanted: Architecture): FileCheck[] {
  return files.flatMap(({ what, architecture, url, mirror, sha256, lookup }): FileCheck[] => {
    if ((architecture ?? wanted) === wanted) {
      return [{ kind: "file", url, mirror, sha256, ...lookup && { lookup } }];
    }
    if (files.some((other) => other.what === what && other.architecture === wanted)) return [];
    // The spec leaves out an archive without a checksum.
    const missing = url.replace(/\w+(?=\.tar\.gz$)/, wanted);
    return [{ kind: "file", url: missing, mirror, sha256: undefined }];
  });
}

function imageCheck(
  source: ContainerImage,
  { mirrors }: ClusterDefinition,
  architecture: Architecture,
): ImageCheck {
  const { image, registry, digest } = source;
  const { url, tag } = imageLocation(source);
  return { kind: "image", url, mirror: mirrors.images[registry], image, tag, digest, architecture };
}

function repositoryChecks(
  { definition }: ClusterSpec,
  system: System,
  wanted: Architecture,
): SourceCheck[] {
  return systemRepositories(definition, system, wanted).flatMap((repository): SourceCheck[] => {
    const { mirror, keyUrl } = repository;
    const newerUrls = repository.name === "Kubernetes" ? newerKeyUrls(definition, system) : [];
    return [
      { kind: "key", url: keyUrl, mirror, fingerprint: repository.keyFingerprint, newerUrls },
      { kind: system.packageManager, ...repository },
    ];
  });
}

function newerKeyUrls(definition: ClusterDefinition, { packageManager }: System): string[] {
  return releases
    .filter(({ minor }) => compareVersions(`${minor}.0`, definition.kubernetesVersion) > 0)
    .map(({ newestPatch: kubernetesVersion }) =>
      packageSources({ ...definition, kubernetesVersion }, packageManager).kubernetes.keyUrl
    );
}
