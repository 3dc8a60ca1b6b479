import { earlierHelms, helm, helm3 } from "../catalog/helm.ts";
import { defaultUrls } from "../catalog/repositories.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { type ArchiveSha256, archiveSha256 } from "./package_sources.ts";
import { curlOptions } from "./site/mirror_access.ts";

export interface HelmDownload {
  /** The archive is `<url>/helm-vVERSION-linux-ARCHITECTURE.tar.gz`. */
  readonly url: string;
  readonly version: string;
  readonly sha256: ArchiveSha256;
  /** What a master takes if its pack lacks this version, because an earlier hakube has written it. */
  readonly packed?: typeof helm3;
}

/** Where masters get Helm, if they need it. */
export function helmSource(
  { mirrors: { helmReleases: mirror }, keptVersions, pack, input: { helmVersion } }:
    ClusterDefinition,
): HelmDownload {
  const kept = [helm, ...earlierHelms].find((one) => one.version === keptVersions?.["helm"]);
  // hakube cannot know whether someone has added Helm 4 to a mirror.
  const standard = mirror === undefined ? kept ?? helm : helm3;
  const { version, sha256 } = helmVersion === undefined
    ? standard
    : { 3: helm3, 4: helm }[helmVersion];
  const mayBeOld = pack !== undefined && helmVersion === undefined && version !== helm3.version;
  return {
    url: mirror?.url ?? defaultUrls.helmReleases,
    version,
    sha256: archiveSha256(mirror, sha256),
    ...(mayBeOld && { packed: helm3 }),
  };
}

/** The values for `lib/shared/helm.sh`. */
export function helmValues(
  definition: ClusterDefinition,
  { version, url, sha256, packed }: HelmDownload,
): Record<string, string | readonly string[] | ReadonlyMap<string, string>> {
  return {
    helm_version: version,
    helm_releases: url,
    helm_sha256: new Map(Object.entries(sha256)),
    helm_curl: curlOptions(definition, "helmReleases"),
    ...(packed &&
      { packed_helm: new Map(Object.entries({ version: packed.version, ...packed.sha256 })) }),
  };
}
