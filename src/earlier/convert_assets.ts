/**
 * This folder knows what earlier releases of hakube have written and set. With it, their assets and clusters keep
 * working. No other folder names a release.
 */

import { isDeepStrictEqual } from "node:util";
import type { AssetsState } from "../assets/assets_state.ts";
import { type ClusterRecord, replaceRecord } from "../assets/cluster_record.ts";
import type { Manifest } from "../assets/manifest.ts";
import type { ClusterDefinition, Versions } from "../definition/cluster_definition.ts";
import type { ComponentVersions } from "../definition/known_releases.ts";
import { AssetsError } from "../errors.ts";
import type { Files } from "../ports.ts";
import { componentsOfEarlierRelease } from "./components.ts";
import { findInherited } from "./inherited.ts";
import { scriptReader, versionsInScripts } from "./scripts.ts";

/** What the assets say, whichever release has written them. */
export interface ConvertedAssets {
  /** Defined if a cluster was created from these assets. */
  readonly cluster: ClusterRecord | undefined;
  /** Those in the boot scripts. */
  readonly versions: Versions | undefined;
  /** See `componentVersions()`. */
  readonly components: ComponentVersions;
  /** Whether the masters have their taint despite `taints: []`. */
  readonly ignoresEmptyTaints: boolean;
}

/**
 * Adds what earlier releases did not store. It writes nothing.
 * @param definition without it, the record lacks the inherited taints that are not stored yet
 */
export async function convertAssets(
  stored: AssetsState,
  directory: string,
  files: Pick<Files, "read">,
  definition?: ClusterDefinition,
): Promise<ConvertedAssets> {
  const { manifest, cluster } = stored;
  const read = scriptReader(files, directory);
  const versions = manifest && (manifest.versions ?? await versionsInScripts(manifest, read));
  const inherited = definition && await findInherited(definition, stored, read);
  return {
    cluster: cluster && { ...withUnfinishedRestore(cluster), ...inherited && { inherited } },
    versions,
    components: manifest?.components ??
      componentsOfEarlierRelease(manifest, cluster, versions ?? cluster?.versions),
    ignoresEmptyTaints: cluster?.createdWith === "0.2.0",
  };
}

/** hakube 0.1.0 kept the revision that an interrupted restore has reached in a field of its own. */
function withUnfinishedRestore(record: ClusterRecord): ClusterRecord {
  const etcdRevision = record.unfinishedRestore?.etcdRevision ?? "0";
  return BigInt(etcdRevision) > BigInt(record.etcdRevision ?? 0)
    ? { ...record, etcdRevision }
    : record;
}

/**
 * Stores the converted record, before a render replaces the scripts that it comes from. The caller must hold the lock.
 * @throws AssetsError if the versions of the cluster are lost, and the definition does not name them
 */
export async function storeConvertedRecord(
  stored: AssetsState,
  directory: string,
  files: Files,
  definition: ClusterDefinition,
): Promise<void> {
  const { cluster, versions } = await convertAssets(stored, directory, files, definition);
  if (cluster === undefined) return;
  const record = { ...cluster, ...versions && { versions: cluster.versions ?? versions } };
  const missing = (["kubernetesVersion", "containerdVersion"] as const)
    .filter((key) => definition.input[key] === undefined);
  if (record.versions === undefined && cluster.createdWith === undefined && missing.length > 0) {
    throw new AssetsError(
      `${directory} does not say which versions "${cluster.clusterName}" runs`,
      [
        `write ${
          missing.join(" and ")
        } into the definition; otherwise the cluster would get other versions`,
        "to see which versions it runs: kubectl get nodes --output=wide",
      ],
    );
  }
  if (!isDeepStrictEqual(record, stored.cluster)) await replaceRecord(files, directory, record);
}

/** Whether a render has only converted the manifest of another release. The user has nothing to review then. */
export function isOnlyConverted(before?: Manifest, after?: Manifest): boolean {
  if (!before || !after || before.hakubeVersion === after.hakubeVersion) return false;
  const ofRelease = { hakubeVersion: "", inputs: {}, settingTexts: {}, outsideFiles: [] };
  return isDeepStrictEqual({ ...before, ...ofRelease }, { ...after, ...ofRelease });
}
