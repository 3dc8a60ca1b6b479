import type { Architecture } from "../../catalog/etcd.ts";
import type { ClusterDefinition, Mirror } from "../../definition/cluster_definition.ts";
import { type PackageRepository, repositories } from "./needed_sources.ts";
import type { VersionedPackage } from "./packages.ts";
import type { System } from "./systems.ts";

/** A repository as the nodes with one system and one architecture use it. */
export interface SystemRepository
  extends Pick<PackageRepository, "name" | "origin" | "url" | "keyUrl" | "keyFingerprint"> {
  /** The project's own URL of the signing key. */
  readonly keyOrigin: string;
  readonly mirror: Mirror | undefined;
  /** undefined for a flat apt repository, and for dnf. */
  readonly suite: string | undefined;
  /** As the repository names it. */
  readonly architecture: string;
  /** With their dependencies, whose version is `*`. */
  readonly packages: readonly VersionedPackage[];
  /** Whether nodes check the signature of the list of packages. Otherwise they check each package. */
  readonly hasSignedList: boolean;
}

const rpmArchitectures = { amd64: "x86_64", arm64: "aarch64" } as const;

/** The same places as in `lib/steps/apt.sh` and `dnf.sh`. */
export function systemRepositories(
  definition: ClusterDefinition,
  { packageManager, distribution, release }: System,
  architecture: Architecture,
): SystemRepository[] {
  const { kubernetesPackages, containerdPackages } = definition.mirrors;
  const isApt = packageManager === "apt";
  return repositories(definition, packageManager).flatMap((repository) => {
    const { name, origin, url, keyUrl, keyFingerprint, packages, dependencies } = repository;
    const isFlat = name === "Kubernetes";
    if (!isFlat && !origin.endsWith(`/${distribution}`)) return [];
    const below = isApt || isFlat ? "" : `/${release}/${rpmArchitectures[architecture]}/stable`;
    return [{
      name,
      origin: origin + below,
      url: url + below,
      keyOrigin: origin + keyUrl.slice(url.length),
      keyUrl,
      keyFingerprint,
      mirror: isFlat ? kubernetesPackages : containerdPackages,
      suite: isApt && !isFlat ? release : undefined,
      architecture: isApt ? architecture : rpmArchitectures[architecture],
      packages: [...packages, ...dependencies.map((name) => ({ name, version: "*" }))],
      hasSignedList: isApt || isFlat,
    }];
  });
}
