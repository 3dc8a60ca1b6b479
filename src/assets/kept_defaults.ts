import { join } from "node:path";
import type { ClusterDefinition, Versions } from "../definition/cluster_definition.ts";
import type { KnownRelease, KnownReleases } from "../definition/known_releases.ts";
import { compareVersions, minorVersion } from "../definition/version.ts";
import { AssetsError } from "../errors.ts";
import { catalogForCopies, releaseCatalog } from "../plan/release_catalog.ts";
import type { Files } from "../ports.ts";
import type { AssetsState } from "./assets_state.ts";
import { readClusterRecord, replaceRecord } from "./cluster_record.ts";
import { componentsOfEarlierRelease } from "../earlier/components.ts";
import { versionsInScript } from "../earlier/scripts.ts";
import { type Manifest, readManifest } from "./manifest.ts";

/** Assets that may have been rendered with other default versions. */
export interface ExistingAssets {
  readonly directory: string;
  /** Whether the command writes new scripts, or shows what they would be. */
  readonly rendersAgain: boolean;
}

/**
 * The release catalog for a cluster that has assets. These stay valid with the versions that they were rendered with. A
 * running cluster keeps its versions in new scripts too, until its definition names others.
 * @returns undefined if the defaults for a new cluster apply
 */
export async function catalogFor(
  { directory, rendersAgain }: ExistingAssets,
  clusterName: unknown,
  files: Pick<Files, "read">,
): Promise<KnownReleases | undefined> {
  // The command itself reports assets that it cannot read, or replaces them.
  const manifest = await readManifest(files, directory).catch(() => undefined);
  const record = await readClusterRecord(files, directory).catch(() => undefined);
  if ((record ?? manifest)?.clusterName !== clusterName) return undefined;
  if (rendersAgain && record === undefined) return undefined;
  const rendered = manifest && await renderedVersions(manifest, directory, files);
  const running = record?.versions ?? rendered;
  if (running === undefined) return undefined;
  const known = rendersAgain || rendered === undefined ? [running] : [running, rendered];
  const last = (rendered ?? running).kubernetesVersion;
  const components = manifest?.components ??
    componentsOfEarlierRelease(manifest, record, last);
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

async function renderedVersions(
  manifest: Manifest,
  directory: string,
  files: Pick<Files, "read">,
): Promise<Versions | undefined> {
  if (manifest.versions !== undefined) return manifest.versions;
  const scripts = Object.keys(manifest.files).filter((path) => path.endsWith(".sh"));
  const found: Versions[] = [];
  for (const path of scripts) {
    const bytes = await files.read(join(directory, path)).catch(() => undefined);
    const versions = versionsInScript(new TextDecoder().decode(bytes));
    if (versions !== undefined) found.push(versions);
  }
  // The scripts of removed nodes stay, with the versions of their time.
  const order = (one: Versions, other: Versions): number =>
    compareVersions(one.kubernetesVersion, other.kubernetesVersion) ||
    compareVersions(one.etcdVersion, other.etcdVersion) ||
    compareVersions(one.containerdVersion, other.containerdVersion);
  return found.toSorted(order).at(-1);
}

/**
 * For a cluster of hakube 0.1.0, only the boot scripts have the versions. Records them before a render replaces the
 * scripts. The caller must hold the lock.
 * @throws AssetsError if the versions are lost, and the definition does not name them
 */
export async function keepVersions(
  { manifest, cluster }: AssetsState,
  definition: ClusterDefinition,
  directory: string,
  files: Files,
): Promise<void> {
  if (cluster === undefined || cluster.versions !== undefined) return;
  const versions = manifest && await renderedVersions(manifest, directory, files);
  if (versions !== undefined) {
    return await replaceRecord(files, directory, { ...cluster, versions });
  }
  const missing = (["kubernetesVersion", "containerdVersion"] as const)
    .filter((key) => definition.input[key] === undefined);
  if (missing.length === 0 || cluster.createdWith !== undefined) return;
  throw new AssetsError(`${directory} does not say which versions "${cluster.clusterName}" runs`, [
    `write ${
      missing.join(" and ")
    } into the definition; otherwise the cluster would get other versions`,
    "to see which versions it runs: kubectl get nodes --output=wide",
  ]);
}
