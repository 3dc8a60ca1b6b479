import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { AssetsError } from "../../errors.ts";
import type { Files, Ports } from "../../ports.ts";
import {
  assetInventory,
  directoryMode,
  publicMode,
  secretMode,
} from "../../assets/asset_inventory.ts";
import { AssetWriter } from "../../assets/asset_writer.ts";
import { lockAssets } from "../../assets/assets_lock.ts";
import { type AssetsState, gitignoreTitle, readAssetsState } from "../../assets/assets_state.ts";
import { copyTree } from "../../assets/assets_tree.ts";
import {
  amendRecord,
  type ClusterRecord,
  replaceRecord,
  timeForName,
} from "../../assets/cluster_record.ts";
import { makeEncryptionKey } from "../../assets/encryption_keys.ts";
import { newSecretPath } from "../../assets/new_secrets.ts";
import { createEd25519KeyFile, extractPublicKey } from "../../assets/openssh_key.ts";
import { privateKeyToPem } from "../../assets/pki/key_pair.ts";
import { certificateToPem, createCA } from "../../assets/pki/x509_certificates.ts";
import { keepSecrets, renderAssets } from "../../assets/render_assets.ts";
import { assetScripts } from "../../assets/scripts/asset_scripts.ts";
import { sshKeyComment } from "../../assets/shared_secrets.ts";
import { assetPaths, type CAName, type ClusterSpec, sshKeyPath } from "../../spec/spec.ts";

type AssetPorts = Pick<Ports, "files" | "clock" | "random">;

/** What a running cluster contributes to new assets. */
export interface RecoveredAssets {
  readonly spec: ClusterSpec;
  readonly record: ClusterRecord;
  /** Keys and certificates, by their path in the assets. */
  readonly files: ReadonlyMap<string, string>;
  /** The certificates that masters trust, for the CAs whose keys are lost. */
  readonly lostCAs: Readonly<Partial<Record<CAName, string>>>;
  /** What the directory had when hakube read the cluster. */
  readonly before: AssetsState;
}

/** Whether the assets lack the record of their cluster, or a key that no render can create. */
export async function areAssetsLost(
  spec: ClusterSpec,
  directory: string,
  files: Files,
): Promise<boolean> {
  const { cluster, manifest } = await readAssetsState(files, directory);
  if (cluster === undefined || manifest === undefined || cluster.recovery === "assets") return true;
  // A new node in the definition has no key yet.
  const sources = assetInventory(spec).filter(({ kind, path }) =>
    kind === "source" && path in manifest.files
  );
  return (await Promise.all(sources.map(({ path }) => files.stat(join(directory, path))))).includes(
    undefined,
  );
}

/**
 * Writes complete assets, with new keys in place of those that no master has. These are in the middle of a rotation:
 * each has its `.new` file, and the file of a new CA also lists the lost one. After an interruption, call it again.
 * @returns the directory with a copy of the secrets that were there before, if there were any
 * @throws AssetsError if someone else has changed the directory in the meantime
 */
export async function writeRecoveredAssets(
  recovered: RecoveredAssets,
  directory: string,
  ports: AssetPorts,
): Promise<string | undefined> {
  const { spec } = recovered;
  await ports.files.makeDirectory(directory, directoryMode);
  const copy = await writeSources(recovered, directory, ports);
  const scripts = await assetScripts(spec, ports.files);
  await renderAssets(spec, scripts, directory, ports, { ...keepSecrets, hasRunningCAs: true });
  await amendRecord(ports, directory, () => ({ recovery: "snapshot" }));
  return copy && join(directory, copy);
}

async function writeSources(
  recovered: RecoveredAssets,
  directory: string,
  ports: AssetPorts,
): Promise<string | undefined> {
  const { spec, record, before } = recovered;
  const { files, clock } = ports;
  await using _lock = await lockAssets(files, directory);
  if (!isDeepStrictEqual(await readAssetsState(files, directory), before)) {
    throw new AssetsError(`${directory} has changed since hakube read the masters`, [
      "to see the new plan, run the same command again",
    ]);
  }
  const writer = new AssetWriter(files, directory);
  // First, so that Git never sees a key. The render adds the exceptions.
  await writer.put(assetPaths.gitignore, `${gitignoreTitle}\n*\n`, publicMode);
  const inventory = assetInventory(spec);
  const secrets = inventory.filter(({ mode }) => mode === secretMode).map(({ path }) => path);
  const kinds = await Promise.all(secrets.map((path) => writer.kindOf(path)));
  const hasSecrets = kinds.includes("file");
  const copy = hasSecrets ? await copyTree(files, directory, timeForName(clock.now())) : undefined;
  // The record keeps other commands from using incomplete assets.
  await replaceRecord(files, directory, record);
  for (const path of secrets.map(newSecretPath)) {
    if (await writer.kindOf(path) === "file") await files.remove(writer.fullPath(path));
  }
  const modes = new Map(inventory.map(({ path, mode }) => [path, mode]));
  for (const [path, text] of new Map([...await newKeys(recovered, ports), ...recovered.files])) {
    await writer.put(path, text, modes.get(path) ?? secretMode);
  }
  await writer.flush();
  return copy;
}

async function newKeys(
  { spec, lostCAs }: RecoveredAssets,
  ports: AssetPorts,
): Promise<Map<string, string>> {
  // Assets have this key even if their cluster does not encrypt its Secrets.
  const texts = new Map<string, string>([[
    assetPaths.encryptionKey,
    `${makeEncryptionKey(ports.random)}\n`,
  ]]);
  for (const ca of spec.cas) {
    const lost = lostCAs[ca.name];
    if (lost === undefined) continue;
    const { certificate, keys } = await createCA(ca, ports);
    const key = await privateKeyToPem(keys.privateKey);
    texts.set(ca.keyPath, key).set(newSecretPath(ca.keyPath), key)
      .set(ca.certificatePath, certificateToPem(certificate.toString("pem")) + lost);
  }
  for (const { node: { nodeName } } of spec.nodes) {
    const path = sshKeyPath(spec.definition, nodeName);
    const comment = sshKeyComment(spec.definition, nodeName);
    const key = createEd25519KeyFile(ports.random.bytes(32), comment);
    texts.set(path, key).set(newSecretPath(path), key).set(
      `${path}.pub`,
      `${extractPublicKey(key)} ${comment}\n`,
    );
  }
  return texts;
}
