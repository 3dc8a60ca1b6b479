import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { type ArchiveSha256, archiveSha256 } from "./package_sources.ts";
import { defaultUrls } from "./release_catalog.ts";

/** The Helm that masters download. Several other projects that download the same files pin the same checksums. */
export const helm = {
  version: "3.22.0",
  sha256: {
    amd64: "1e4ab49e429626cf6c6958d914248b78c9730803c2751b87627e171dc800e7bb",
    arm64: "f14e804dfee240f55525b667488fe9adca349e63e00c9af634c0beb1421ac310",
  },
};

export interface HelmDownload {
  /** The archive is `<url>/helm-vVERSION-linux-ARCHITECTURE.tar.gz`. */
  readonly url: string;
  readonly version: string;
  readonly sha256: ArchiveSha256;
}

/** Where masters get Helm, if they need it. */
export function helmSource({ mirrors: { helmReleases: mirror } }: ClusterDefinition): HelmDownload {
  return {
    url: mirror?.url ?? defaultUrls.helmReleases,
    version: helm.version,
    sha256: archiveSha256(mirror, helm.sha256),
  };
}
