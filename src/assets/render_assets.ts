/**
 * This folder writes and reads the assets directory: keys, certificates, scripts and the record of the cluster. A
 * render keeps existing secrets, and writes only the files that differ.
 */

import { dirname, join } from "node:path";
import { mapLimit } from "../concurrency.ts";
import { storeConvertedRecord } from "../earlier/convert_assets.ts";
import type { Files, Ports, Random } from "../ports.ts";
import { componentVersions } from "../spec/component_versions.ts";
import { assetPaths, type ClusterSpec } from "../spec/spec.ts";
import { hakubeVersion } from "../version.ts";
import {
  type AssetFile,
  assetInventory,
  directoryMode,
  fileConcurrency,
  publicMode,
} from "./asset_inventory.ts";
import { AssetWriter, type WrittenFile } from "./asset_writer.ts";
import { lockAssets } from "./assets_lock.ts";
import {
  assertMayOverwrite,
  assertNoForeignFiles,
  assertPrivateKeys,
  assertSameCluster,
  type AssetsState,
  gitignoreTitle,
  readAssetsState,
} from "./assets_state.ts";
import { copyTree } from "./assets_tree.ts";
import { assertNewCAs, ensureCAs, ensureLeafCertificates, type StoredCAs } from "./certificates.ts";
import { timeForName } from "./cluster_record.ts";
import { assertFixedSettings } from "./cluster_settings.ts";
import { definitionDigest } from "./definition_digest.ts";
import { manifestFormat, manifestText } from "./manifest.ts";
import { ensureMirrorSecrets } from "./mirror_secrets.ts";
import { assertNotRenamed, nodeAddresses } from "./node_addresses.ts";
import {
  handleOrphans,
  type Orphans,
  removeConflicts,
  removeLeftovers,
  removeSecrets,
} from "./orphans.ts";
import type { ScriptRenderer } from "./render_script.ts";
import { inputTexts } from "./rendered_inputs.ts";
import { repairRotations } from "./repair_rotations.ts";
import { SecretStore } from "./secret_store.ts";
import { ensureSharedSecrets, ensureSshKey } from "./shared_secrets.ts";
import { versionsOf } from "./versions.ts";
import { type KeptScripts, sharedPaths, writeScripts } from "./write_scripts.ts";
import { sealedPaths } from "./sealed/sealed_paths.ts";

export interface RenderOptions {
  /** Replaces all secrets. If a cluster uses them, `destroyCluster` must be its name. */
  readonly overwriteSecrets: boolean;
  readonly destroyCluster: string | undefined;
  /** If false, existing scripts are kept. */
  readonly overwriteScripts: boolean;
  /** Deletes files from earlier renders that the definition no longer needs. */
  readonly prune: boolean;
  /** The CAs were just read from a running cluster, so it is too late to refuse them. */
  readonly hasRunningCAs?: boolean;
  /** Called after each file. */
  readonly onProgress?: (done: number, total: number) => void;
}

/** The options of a plain `hakube render`. */
export const keepSecrets: RenderOptions = {
  overwriteSecrets: false,
  destroyCluster: undefined,
  overwriteScripts: true,
  prune: false,
};

/** The result of a render. Paths are relative to the directory. */
export interface RenderReport {
  readonly directory: string;
  readonly written: readonly WrittenFile[];
  /** Number of files that did not have to be written. */
  readonly unchanged: number;
  /** Remaining files from earlier renders that the definition no longer needs. */
  readonly orphans: readonly string[];
  /** Names of nodes that have files but are no longer in the definition. */
  readonly removedNodes: readonly string[];
  readonly pruned: readonly string[];
  /** Directories that other users could access before. */
  readonly restricted: readonly RestrictedDirectory[];
  readonly warnings: readonly string[];
}

/**
 * Updates an assets directory to match the spec. It keeps existing secrets, creates missing ones, renews certificates
 * that need it, and writes the boot scripts. After an interruption the next render completes the assets. A second
 * render changes nothing.
 * @throws AssetsError if the directory belongs to another cluster or is in use, if a secret is damaged or missing, or
 *   if writing fails
 */
export async function renderAssets(
  spec: ClusterSpec,
  renderer: ScriptRenderer,
  directory: string,
  ports: Pick<Ports, "files" | "clock" | "random">,
  options: RenderOptions,
): Promise<RenderReport> {
  const { files } = ports;
  await assertNoForeignFiles(files, directory, spec);
  await files.makeDirectory(directory, directoryMode);
  if (!options.overwriteSecrets) await repairRotations(spec, directory, ports);
  await using _lock = await lockAssets(files, directory);
  const before = await readAssetsState(files, directory);
  const replaced = await replaceSecrets(spec, directory, ports, options, before);
  const inventory = assetInventory(spec, sharedPaths(spec, renderer));
  const total = inventory.length + 1;
  const writer = new AssetWriter(files, directory, (done) => options.onProgress?.(done, total));
  const isShared = spec.definition.recipients.length > 0;
  const secrets = new SecretStore(writer, replaced.state, isShared);
  // This finds every problem with existing secrets, so it must not write anything yet.
  const { result: permanent, release } = await writer.hold(() =>
    ensurePermanentSecrets(spec, secrets, ports, options)
  );
  await storeConvertedRecord(replaced.state, directory, files, spec.definition);
  const restricted = await restrictPermissions(files, directory, inventory);
  await removeConflicts(writer, before.manifest, sharedPaths(spec, renderer));
  await removeLeftovers(files, directory, inventory);
  await writer.put(assetPaths.gitignore, gitignoreText(spec), publicMode);
  if (isShared) await writer.put(sealedPaths.attributes, "* -text\n", publicMode);
  const keeps = options.overwriteScripts ? undefined : replaced.state;
  const [kept] = await inParallel([
    () => writeScripts(spec, renderer, writer, permanent.sshKeys, keeps),
    () => ensureLeafCertificates(secrets, spec, permanent.cas.byName, ports),
    release,
  ]);
  const orphans = await handleOrphans(writer, before.manifest, spec, options);
  await writeManifest(spec, secrets, { ...orphans, ...kept }, ports.random);
  return {
    directory,
    written: writer.written,
    unchanged: writer.unchanged,
    orphans: orphans.remaining,
    removedNodes: orphans.nodes,
    pruned: orphans.pruned,
    restricted,
    warnings: [...replaced.warnings, ...permanent.cas.warnings, ...kept?.warnings ?? []],
  };
}

/**
 * Deletes the secrets if the user wants new ones, and keeps a copy.
 * @returns the state of the directory afterwards
 */
async function replaceSecrets(
  spec: ClusterSpec,
  directory: string,
  { files, clock }: Pick<Ports, "files" | "clock">,
  options: RenderOptions,
  before: AssetsState,
): Promise<{ readonly state: AssetsState; readonly warnings: readonly string[] }> {
  if (!options.overwriteSecrets) {
    assertPossibleChanges(before, spec, directory);
    await assertPrivateKeys(files, directory, before);
    return { state: before, warnings: [] };
  }
  assertSameCluster(before, spec, directory);
  assertMayOverwrite(before, directory, options.destroyCluster);
  const copy = await copyTree(files, directory, timeForName(clock.now()));
  await removeSecrets(files, directory, assetInventory(spec));
  return {
    state: { manifest: undefined, cluster: undefined },
    warnings: copy === undefined ? [] : [
      `the old files are still in ${join(directory, copy)}; delete them if you do not need them`,
    ],
  };
}

/** @throws AssetsError if the assets belong to another cluster, or if a running cluster cannot follow the definition */
export function assertPossibleChanges(
  state: AssetsState,
  spec: ClusterSpec,
  directory: string,
): void {
  assertSameCluster(state, spec, directory);
  assertFixedSettings(state.cluster, spec, directory);
  assertNotRenamed(state, spec.definition);
}

/** Runs all parts in parallel, because some mostly use the CPU and others the disk. */
function inParallel<Result>(
  parts: readonly (() => Promise<Result | void>)[],
): Promise<(Result | undefined)[]> {
  return mapLimit(parts, parts.length, async (part) => await part() ?? undefined);
}

interface PermanentSecrets {
  readonly cas: StoredCAs;
  /** The public keys as lines for authorized_keys, by node name. */
  readonly sshKeys: ReadonlyMap<string, string>;
}

/** Keeps or creates all secrets that hakube never replaces by itself. @throws AssetsError if one is damaged or missing */
async function ensurePermanentSecrets(
  spec: ClusterSpec,
  secrets: SecretStore,
  ports: Pick<Ports, "clock" | "random">,
  { hasRunningCAs }: RenderOptions,
): Promise<PermanentSecrets> {
  await ensureSharedSecrets(secrets, ports.random);
  const cas = await ensureCAs(secrets, spec, ports);
  if (!hasRunningCAs) await assertNewCAs(cas, spec, secrets);
  if (spec.definition.pack !== undefined) await ensureMirrorSecrets(secrets, ports);
  const sshKeys = await mapLimit(
    spec.nodes,
    fileConcurrency,
    async ({ node: { nodeName } }) =>
      [nodeName, await ensureSshKey(secrets, spec, nodeName, ports.random)] as const,
  );
  return { cas, sshKeys: new Map(sshKeys) };
}

async function writeManifest(
  spec: ClusterSpec,
  { writer, state, requestDigests }: SecretStore,
  { digests, outdated = [] }: Orphans & Partial<KeptScripts>,
  random: Random,
): Promise<void> {
  const clusterId = state.cluster?.clusterId ?? state.manifest?.clusterId ?? randomId(random);
  const text = manifestText({
    ...state.manifest,
    formatVersion: manifestFormat,
    hakubeVersion,
    clusterName: spec.definition.clusterName,
    clusterId,
    definitionSha256: definitionDigest(spec.definition),
    versions: { ...state.manifest?.versions, ...versionsOf(spec.definition) },
    components: componentVersions(spec.definition),
    files: { ...digests, ...Object.fromEntries(writer.digests) },
    certificates: Object.fromEntries(requestDigests),
    nodes: nodeAddresses(spec.definition),
    outsideFiles: undefined,
    settingTexts: undefined,
    inputs: inputTexts(spec.definition),
    outdatedScripts: outdated.length === 0 ? undefined : [...outdated],
  });
  // The manifest marks the render as complete, so all other files must be on disk first.
  await writer.flush();
  await writer.put(assetPaths.manifest, text, publicMode);
  await writer.flush();
}

/** A random UUID (version 4). */
function randomId(random: Random): string {
  const bytes = random.bytes(16);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return [
    hex.slice(0, 8),
    hex.slice(8, 12),
    hex.slice(12, 16),
    hex.slice(16, 20),
    hex.slice(20),
  ].join("-");
}

/**
 * The .gitignore of the assets directory. It ignores everything except for files that never contain secrets, so that an
 * unexpected file is ignored too.
 */
function gitignoreText({ definition, cas }: ClusterSpec): string {
  const { scriptsDir, sshKeysDir, addons } = definition;
  return [
    gitignoreTitle,
    "*",
    "!*/",
    "!/.gitignore",
    `!/${scriptsDir}/*.sh`,
    `!/${scriptsDir}/cluster/*.sh`,
    ...(addons.length === 0 ? [] : [`!/${scriptsDir}/cluster/addons/**`]),
    `!/${scriptsDir}/lib/**/*.sh`,
    `!/${sshKeysDir}/*.pub`,
    ...cas.map(({ certificatePath }) => `!/${certificatePath}`),
    `!/${assetPaths.manifest}`,
    `!/${assetPaths.cluster}`,
    `!/${assetPaths.knownHosts}`,
    ...(definition.recipients.length === 0
      ? []
      : [`!/${sealedPaths.encrypted}`, `!/${sealedPaths.attributes}`]),
    "",
  ].join("\n");
}

export interface RestrictedDirectory {
  readonly path: string;
  /** The previous mode, for example `755`. */
  readonly mode: string;
}

/**
 * Removes other users' access to the assets directory and to all directories in it that hakube writes to. Symbolic
 * links stay unchanged.
 * @returns the directories that other users could access
 */
async function restrictPermissions(
  files: Files,
  directory: string,
  inventory: readonly AssetFile[],
): Promise<RestrictedDirectory[]> {
  const paths = new Set<string>([directory]);
  for (const { path } of inventory) {
    for (let parent = dirname(path); parent !== "."; parent = dirname(parent)) {
      paths.add(join(directory, parent));
    }
  }
  const restricted: RestrictedDirectory[] = [];
  for (const path of [...paths].sort()) {
    const info = await files.stat(path);
    if (info?.kind !== "directory" || (info.mode & 0o077) === 0) continue;
    await files.setMode(path, directoryMode);
    restricted.push({ path, mode: info.mode.toString(8) });
  }
  return restricted;
}
