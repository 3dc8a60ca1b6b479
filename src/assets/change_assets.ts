import type { Ports } from "../ports.ts";
import { assetPaths, type ClusterSpec } from "../spec/spec.ts";
import { hakubeVersion } from "../version.ts";
import { publicMode } from "./asset_inventory.ts";
import { AssetWriter, type WrittenFile } from "./asset_writer.ts";
import { lockAssets } from "./assets_lock.ts";
import { assertSameCluster, noAssetsError, readAssetsState } from "./assets_state.ts";
import { type AssetsCheck, checkAssets, type CheckedAssets } from "./check_assets.ts";
import { manifestFormat, manifestText } from "./manifest.ts";
import { SecretStore } from "./secret_store.ts";

/**
 * Changes some files of the assets, and updates the manifest. After an interruption `render` completes it.
 * @returns the written files
 * @throws AssetsError if there are no assets, or if another process uses them
 */
export async function changeAssets(
  spec: ClusterSpec,
  directory: string,
  { files }: Pick<Ports, "files">,
  change: (secrets: SecretStore) => Promise<void>,
): Promise<readonly WrittenFile[]> {
  await using _lock = await lockAssets(files, directory);
  const state = await readAssetsState(files, directory);
  const { manifest } = state;
  if (manifest === undefined) {
    throw noAssetsError(directory);
  }
  assertSameCluster(state, spec, directory);
  const writer = new AssetWriter(files, directory);
  const secrets = new SecretStore(writer, state);
  await change(secrets);
  await writer.flush();
  const written = [...writer.written];
  const text = manifestText({
    ...manifest,
    // An earlier hakube may not understand the new files.
    formatVersion: manifestFormat,
    hakubeVersion,
    files: { ...manifest.files, ...Object.fromEntries(writer.digests) },
    certificates: { ...manifest.certificates, ...Object.fromEntries(secrets.requestDigests) },
  });
  await writer.put(assetPaths.manifest, text, publicMode);
  await writer.flush();
  return written;
}

/** Checked assets that a command can change while it uses them. They return the new files afterwards. */
export interface ChangeableAssets extends CheckedAssets {
  /** Runs a function that changes the assets, and checks them again. */
  change<Result>(change: () => Promise<Result>): Promise<Result>;
  /** Checks the assets again. @throws AssetsError if they do not match the spec any more */
  reload(): Promise<void>;
}

/** Makes checked assets changeable. */
export function changeableAssets(
  spec: ClusterSpec,
  assets: CheckedAssets,
  ports: Pick<Ports, "files">,
  check: AssetsCheck = { allowEdited: true },
): ChangeableAssets {
  let current = assets;
  const reload = async (): Promise<void> => {
    current = await checkAssets(spec, assets.directory, ports, check);
  };
  return {
    directory: assets.directory,
    get manifest() {
      return current.manifest;
    },
    get clusterRecord() {
      return current.clusterRecord;
    },
    get edited() {
      return current.edited;
    },
    read: (path) => current.read(path),
    readLine: (path) => current.readLine(path),
    script: (nodeName) => current.script(nodeName),
    reload,
    async change(change) {
      const result = await change();
      await reload();
      return result;
    },
  };
}
