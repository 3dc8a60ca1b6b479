import type { Versions } from "../definition/cluster_definition.ts";
import type { KnownRelease, KnownReleases } from "../definition/known_releases.ts";
import { compareVersions, minorVersion } from "../definition/version.ts";
import { convertAssets, type ConvertedAssets } from "../earlier/convert_assets.ts";
import type { Files } from "../ports.ts";
import { catalogForCopies, releaseCatalog } from "../spec/release_catalog.ts";
import { readClusterRecord } from "./cluster_record.ts";
import { readManifest } from "./manifest.ts";

/** Assets that may have been rendered with other default versions. */
export interface ExistingAssets {
  readonly directory: string;
  /** Whether the command writes new scripts, or shows what they would be. */
  readonly rendersAgain: boolean;
}

/** What a definition takes from its assets. */
export interface KeptDefaults extends Pick<ConvertedAssets, "ignoresEmptyTaints"> {
  /** undefined if the defaults for a new cluster apply. */
  readonly releases: KnownReleases | undefined;
}

/**
 * Assets stay valid with the versions that they were rendered with. A running cluster keeps its versions in new scripts
 * too, until its definition names others.
 */
export async function readKeptDefaults(
  { directory, rendersAgain }: ExistingAssets,
  clusterName: unknown,
  files: Pick<Files, "read">,
): Promise<KeptDefaults> {
  // The command itself reports assets that it cannot read, or replaces them.
  const manifest = await readManifest(files, directory).catch(() => undefined);
  const cluster = await readClusterRecord(files, directory).catch(() => undefined);
  const assets = await convertAssets({ manifest, cluster }, directory, files);
  const isSame = (cluster ?? manifest)?.clusterName === clusterName;
  return {
    releases: isSame ? catalogFor(assets, rendersAgain) : undefined,
    ignoresEmptyTaints: assets.ignoresEmptyTaints,
  };
}

function catalogFor(
  { cluster, versions: rendered, components }: ConvertedAssets,
  rendersAgain: boolean,
): KnownReleases | undefined {
  if (rendersAgain && cluster === undefined) return undefined;
  const running = cluster?.versions ?? rendered;
  if (running === undefined) return undefined;
  const known = rendersAgain || rendered === undefined ? [running] : [running, rendered];
  const last = (rendered ?? running).kubernetesVersion;
  // Nothing in the cluster depends on Helm's version, and another release needs other downloads anyway.
  const { helm: _, ...installed } = components;
  return {
    ...releaseCatalog,
    defaultVersion: running.kubernetesVersion,
    release: (minor) => {
      // Only the user moves a running cluster to another line of containerd.
      const release = catalogForCopies.release(minor);
      const same = known.find((one) => minorVersion(one.kubernetesVersion) === minorVersion(minor));
      const keptVersions = minorVersion(minor) === minorVersion(last) ? components : installed;
      return release && { ...release, ...defaultsFor(release, same, running), keptVersions };
    },
  };
}

/** Another release of Kubernetes brings its own etcd and containerd, but they cannot be downgraded. */
function defaultsFor(
  release: KnownRelease,
  same: Versions | undefined,
  running: Versions,
): Pick<KnownRelease, "etcd" | "containerd"> {
  const newer = (one: string, other: string): string =>
    compareVersions(one, other) > 0 ? one : other;
  return {
    etcd: same?.etcdVersion ?? newer(release.etcd, running.etcdVersion),
    containerd: same?.containerdVersion ?? newer(release.containerd, running.containerdVersion),
  };
}
