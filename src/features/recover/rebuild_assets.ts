import { Buffer } from "node:buffer";
import { join } from "node:path";
import { pemEntries } from "../../assets/accepted_keys.ts";
import { publicMode } from "../../assets/asset_inventory.ts";
import {
  assertNoForeignFiles,
  assertSameCluster,
  type AssetsState,
  readAssetsState,
} from "../../assets/assets_state.ts";
import { type ClusterRecord, replaceRecord } from "../../assets/cluster_record.ts";
import { assertFixedSettings } from "../../assets/cluster_settings.ts";
import { manifestFormat, manifestText } from "../../assets/manifest.ts";
import { OverlayFiles } from "../../assets/overlay_files.ts";
import { assetPaths, type ClusterSpec } from "../../spec/spec.ts";
import type { RecoveredAssets } from "./write_assets.ts";
import type { WorkContext } from "../../cluster/live_cluster.ts";
import { AssetsError } from "../../errors.ts";
import type { Files } from "../../ports.ts";
import { hakubeVersion } from "../../version.ts";
import { agreeOnKeys } from "./agreed_keys.ts";
import { parseMasterKeys } from "./master_keys.ts";
import type { MasterReport } from "./read_masters.ts";
import {
  componentsInScript,
  installedWith,
  recoveredRecord,
  withSettings,
} from "./recovered_record.ts";

export interface RebuildRequest {
  /** It may have other versions than the cluster. */
  readonly spec: ClusterSpec;
  readonly directory: string;
  /** Makes the spec again, with the default versions of the assets in these files. */
  readonly specWith: (files: Files) => Promise<ClusterSpec>;
  readonly startedBy: string;
  readonly ports: WorkContext["ports"];
}

/**
 * Decides what the new assets contain. It writes nothing.
 * @throws PreconditionError if the masters disagree; AssetsError if the directory or the definition is of another cluster
 */
export async function rebuildAssets(
  masters: readonly MasterReport[],
  request: RebuildRequest,
): Promise<RecoveredAssets> {
  const { spec: { definition }, directory, ports } = request;
  await assertNoForeignFiles(ports.files, directory, request.spec);
  const state = await readAssetsState(ports.files, directory);
  assertSameCluster(state, request.spec, directory);
  const keys = await Promise.all(
    masters.map((master) => parseMasterKeys(master, definition.encryptionAtRest)),
  );
  const agreed = agreeOnKeys(keys);
  if (state.cluster !== undefined) await assertSameCA(masters, request);
  const withVersions = recoveredRecord(
    state.cluster ?? {
      createdWith: installedWith(masters),
      clusterName: definition.clusterName,
      clusterId: Buffer.from(ports.random.bytes(16)).toString("hex"),
      initialisedAt: ports.clock.now().toISOString(),
      initialisedBy: request.startedBy,
      hasHadAddons: true,
    },
    masters,
  );
  const spec = await runningClusterSpec(withVersions, state, masters, request);
  const record = withSettings(withVersions, spec, masters, keys);
  assertFixedSettings(record, spec, directory);
  return { ...agreed, spec, record, before: state };
}

/** A clone of a Git repository knows the CA of its cluster, so there hakube need not believe the masters. */
async function assertSameCA(
  masters: readonly MasterReport[],
  { directory, ports: { files } }: RebuildRequest,
): Promise<void> {
  const path = join(directory, assetPaths.kubernetesCA);
  const known = pemEntries(new TextDecoder().decode(await files.read(path)));
  const found = masters.flatMap(({ files }) => pemEntries(files.kubernetesCA));
  if (known.length === 0 || found.some((entry) => known.includes(entry))) return;
  throw new AssetsError(`the masters have another CA than ${path}`, [
    "check that the definition has the addresses of the right cluster",
    "if hakube rotate ca has replaced the CA since, delete this file, and run the same command again",
  ]);
}

/** Versions that the definition leaves out come from the record and the manifest, so this puts both into memory. */
async function runningClusterSpec(
  record: ClusterRecord,
  { manifest, cluster }: AssetsState,
  masters: readonly MasterReport[],
  { directory, specWith, ports }: RebuildRequest,
): Promise<ClusterSpec> {
  const files = new OverlayFiles(ports.files);
  await replaceRecord(files, directory, record);
  const { clusterName, clusterId, versions } = record;
  const components = Object.assign(
    { ...cluster && manifest?.components },
    ...masters.map(({ files }) => componentsInScript(files.script)),
  );
  const text = manifestText({
    ...{
      formatVersion: manifestFormat,
      hakubeVersion,
      clusterName,
      clusterId,
      versions,
      components,
    },
    ...{ definitionSha256: "", files: {}, certificates: {}, nodes: {} },
  });
  await files.writeAtomically(
    join(directory, assetPaths.manifest),
    new TextEncoder().encode(text),
    publicMode,
  );
  return await specWith(files);
}
