import type { ClusterDefinition, Mirror } from "../../src/definition/cluster_definition.ts";
import { compareVersions } from "../../src/definition/version.ts";
import { registryApi } from "../../src/plan/containerd_config.ts";
import type { Architecture } from "../../src/plan/etcd_checksums.ts";
import { packageSources } from "../../src/plan/package_sources.ts";
import type { ClusterPlan } from "../../src/plan/plan.ts";
import { planCluster } from "../../src/plan/plan_cluster.ts";
import { releases } from "../../src/plan/release_catalog.ts";
import type { VersionedPackage } from "../../src/plan/sources/packages.ts";
import {
  type ContainerImage,
  type Download,
  type PackageRepository,
  plannedSources,
} from "../../src/plan/sources/planned_sources.ts";
import type { System } from "./systems.ts";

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

export interface PackagesCheck extends Located {
  readonly kind: "apt" | "dnf";
  /** undefined for a flat apt repository, and for dnf. */
  readonly suite: string | undefined;
  /** As the repository names it. */
  readonly architecture: string;
  readonly packages: readonly VersionedPackage[];
  /** The key that must have signed the index; undefined if nodes do not check that. */
  readonly keyUrl: string | undefined;
}

export type SourceCheck = FileCheck | ImageCheck | KeyCheck | PackagesCheck;

/** Turns the plans of these definitions into checks, each once. */
export function sourceChecks(
  definitions: readonly ClusterDefinition[],
  scope: Scope,
): SourceCheck[] {
  const checks = definitions.map((definition) => planCluster(definition)).flatMap((plan) => {
    const { files, images } = plannedSources(plan);
    return scope.architectures.flatMap((architecture) => [
      ...scope.systems.flatMap((system) => repositoryChecks(plan, system, architecture)),
      ...fileChecks(files, architecture),
      ...images.map((image) => imageCheck(image, plan.definition, architecture)),
    ]);
  });
  return [...new Map(checks.map((check) => [JSON.stringify(check), check])).values()];
}

function fileChecks(files: readonly Download[], wanted: Architecture): FileCheck[] {
  return files.flatMap(({ what, architecture, url, mirror, sha256 }): FileCheck[] => {
    if ((architecture ?? wanted) === wanted) return [{ kind: "file", url, mirror, sha256 }];
    if (files.some((other) => other.what === what && other.architecture === wanted)) return [];
    // The plan leaves out an archive without a checksum.
    const missing = url.replace(/\w+(?=\.tar\.gz$)/, wanted);
    return [{ kind: "file", url: missing, mirror, sha256: undefined }];
  });
}

function imageCheck(
  { image, registry, tagged, digest }: ContainerImage,
  { mirrors }: ClusterDefinition,
  architecture: Architecture,
): ImageCheck {
  const mirror = mirrors.images[registry];
  const host = registry === "docker.io" ? "registry-1.docker.io" : registry;
  const [name, tag = ""] = tagged.slice(registry.length + 1).split(":");
  const url = `${registryApi(mirror?.url ?? `https://${host}`)}/${name}`;
  return { kind: "image", url, mirror, image, tag, digest, architecture };
}

function repositoryChecks(
  plan: ClusterPlan,
  system: System,
  architecture: Architecture,
): SourceCheck[] {
  const { packageManager } = system;
  const masters = plan.definition.masters.map((master) => ({ ...master, packageManager }));
  const definition = { ...plan.definition, masters, workers: [] };
  const { kubernetesPackages, containerdPackages } = definition.mirrors;
  return plannedSources({ ...plan, definition }).repositories.flatMap((repository) => {
    const isKubernetes = repository.name === "Kubernetes";
    if (!isKubernetes && !repository.origin.endsWith(`/${system.distribution}`)) return [];
    const mirror = isKubernetes ? kubernetesPackages : containerdPackages;
    const newerUrls = isKubernetes ? newerKeyUrls(definition, system) : [];
    const { keyUrl: url, keyFingerprint: fingerprint } = repository;
    return [
      { kind: "key", url, mirror, fingerprint, newerUrls },
      { ...packagesCheck(repository, system, architecture), mirror },
    ];
  });
}

/** The same places as in `templates/steps/apt.sh.eta` and `dnf.sh.eta`. */
function packagesCheck(
  { name, url, keyUrl, packages: pinned, dependencies }: PackageRepository,
  { packageManager: kind, release }: System,
  architecture: Architecture,
): Omit<PackagesCheck, "mirror"> {
  const packages = [...pinned, ...dependencies.map((name) => ({ name, version: "*" }))];
  const isFlat = name === "Kubernetes";
  if (kind === "apt") {
    return { kind, url, suite: isFlat ? undefined : release, architecture, packages, keyUrl };
  }
  const machine = { amd64: "x86_64", arm64: "aarch64" }[architecture];
  return {
    kind,
    url: isFlat ? url : `${url}/${release}/${machine}/stable`,
    suite: undefined,
    architecture: machine,
    packages,
    keyUrl: isFlat ? keyUrl : undefined,
  };
}

function newerKeyUrls(definition: ClusterDefinition, { packageManager }: System): string[] {
  return releases
    .filter(({ minor }) => compareVersions(`${minor}.0`, definition.kubernetesVersion) > 0)
    .map(({ newestPatch: kubernetesVersion }) =>
      packageSources({ ...definition, kubernetesVersion }, packageManager).kubernetes.keyUrl
    );
}
