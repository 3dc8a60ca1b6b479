import { type Architecture, etcdSha256 } from "../catalog/etcd.ts";
import { defaultUrls, repositoryKeys } from "../catalog/repositories.ts";
import type {
  ClusterDefinition,
  Mirror,
  PackageManager,
} from "../definition/cluster_definition.ts";
import { minorVersion } from "../definition/version.ts";

/** A signed repository for apt or dnf. */
export interface PackageSource {
  /** Without a slash at the end. */
  readonly url: string;
  /** The project's own URL, even when the definition names a mirror. */
  readonly origin: string;
  /** OpenPGP fingerprint of the signing key, 40 upper-case hex digits. */
  readonly fingerprint: string;
}

export interface PackageSources {
  /** A flat repository for the minor release. The signing key is at `keyUrl`. */
  readonly kubernetes: PackageSource & { readonly keyUrl: string };
  /**
   * At run time the node appends its distribution to the URL: `/debian`, `/ubuntu` or `/rhel`. The signing key is the file
   * `gpg` below that.
   */
  readonly containerd: PackageSource;
}

/** What the repositories for a package manager have in another place, or with another key. */
const layouts = {
  apt: { kubernetes: "deb", key: "Release.key", containerdKey: repositoryKeys.containerd },
  dnf: {
    kubernetes: "rpm",
    key: "repodata/repomd.xml.key",
    containerdKey: repositoryKeys.containerdRpm,
  },
} as const;

/**
 * The repositories of Kubernetes and containerd, or their mirrors in the definition. Mirrors have the same layout
 * and, unless the definition names another key, the same signing key.
 */
export function packageSources(
  definition: ClusterDefinition,
  packageManager: PackageManager,
): PackageSources {
  const { kubernetesPackages, containerdPackages } = definition.mirrors;
  const layout = layouts[packageManager];
  const minor = minorVersion(definition.kubernetesVersion);
  const release = `core:/stable:/v${minor}/${layout.kubernetes}`;
  const url = `${kubernetesPackages?.url ?? defaultUrls.kubernetesPackages}/${release}`;
  return {
    kubernetes: {
      url,
      origin: `${defaultUrls.kubernetesPackages}/${release}`,
      keyUrl: `${url}/${layout.key}`,
      fingerprint: kubernetesPackages?.keyFingerprint ?? repositoryKeys.kubernetes,
    },
    containerd: {
      url: containerdPackages?.url ?? defaultUrls.containerdPackages,
      origin: defaultUrls.containerdPackages,
      fingerprint: containerdPackages?.keyFingerprint ?? layout.containerdKey,
    },
  };
}

/**
 * The fingerprints that nodes accept past their date. With a pack, these are all: the definition pins its checksum, and
 * `hakube pack` has checked the dates.
 */
export function acceptedExpiredKeys(
  definition: ClusterDefinition,
  packageManager: PackageManager,
): string[] {
  const { kubernetes, containerd } = packageSources(definition, packageManager);
  return [...new Set([kubernetes.fingerprint, containerd.fingerprint])].filter((fingerprint) =>
    definition.pack !== undefined || definition.acceptExpiredKeys?.includes(fingerprint)
  );
}

/**
 * The same key file in the repositories of the next minor releases. When the key of the Kubernetes packages is extended,
 * repositories that get no more releases keep the old copy (github.com/kubernetes/release/issues/3818).
 */
export function newerKeyUrls(keyUrl: string): string[] {
  const [, before, minor, after] = /^(.*\/core:\/stable:\/v1\.)(\d+)(\/.*)$/.exec(keyUrl) ?? [];
  if (minor === undefined) return [];
  return Array.from({ length: 9 }, (_, index) => `${before}${Number(minor) + index + 1}${after}`);
}

export interface EtcdDownload {
  /** The archive is `<url>/vVERSION/etcd-vVERSION-linux-ARCHITECTURE.tar.gz`. */
  readonly url: string;
  readonly sha256: ArchiveSha256;
}

/** The URL and checksums of etcd's release, from the definition's mirror if it has one. */
export function etcdDownload(definition: ClusterDefinition): EtcdDownload {
  const { etcdVersion, mirrors: { etcdReleases: mirror } } = definition;
  return {
    url: mirror?.url ?? defaultUrls.etcdReleases,
    sha256: archiveSha256(mirror, etcdSha256[etcdVersion]),
  };
}

/** SHA-256 of a release's archives. An architecture without a checksum must not be installed. */
export type ArchiveSha256 = Readonly<Partial<Record<Architecture, string>>>;

/** The checksums for a mirror's archives: those in the definition, otherwise those of the release. */
export function archiveSha256(
  mirror: Mirror | undefined,
  released: ArchiveSha256 = {},
): ArchiveSha256 {
  const sha256: Partial<Record<Architecture, string>> = {};
  for (const architecture of ["amd64", "arm64"] as const) {
    const sum = mirror?.sha256[architecture] ?? mirror?.sha256["any"] ?? released[architecture];
    if (sum !== undefined) sha256[architecture] = sum;
  }
  return sha256;
}
