import { join } from "node:path";
import type { Ports } from "../ports.ts";
import { assetPaths, type ClusterSpec } from "../spec/spec.ts";
import { ensureCAs, ensureLeafCertificates } from "./certificates.ts";
import { changeAssets } from "./change_assets.ts";
import { sha256 } from "./digest.ts";
import { readManifest } from "./manifest.ts";
import { NewSecrets } from "./new_secrets.ts";
import { SshKeyAssets } from "./rotate_ssh_keys.ts";
import { ensureSharedSecrets } from "./shared_secrets.ts";

/**
 * Completes the assets if hakube was killed while it replaced a key there. Otherwise, the new files would look as if a
 * user had edited them.
 * @throws AssetsError if another process uses the assets
 */
export async function repairRotations(
  spec: ClusterSpec,
  directory: string,
  ports: Pick<Ports, "files" | "clock" | "random">,
): Promise<void> {
  const manifest = await readManifest(ports.files, directory);
  if (manifest === undefined || Object.keys(manifest.files).length === 0) return;
  await new SshKeyAssets(spec, directory, ports).repair();
  const { encryptionKey, serviceAccountKey, serviceAccountPublicKey } = assetPaths;
  const rotated = [
    [encryptionKey],
    [serviceAccountKey, serviceAccountPublicKey],
    [...spec.cas, ...spec.certificates]
      .flatMap(({ certificatePath, keyPath }) => [certificatePath, keyPath]),
  ];
  const newSecrets = new NewSecrets(ports.files, directory);
  for (const paths of rotated) {
    const started = await Promise.all(paths.map((path) => newSecrets.read(path)));
    if (started.every((secret) => secret === undefined)) continue;
    const files = await Promise.all(paths.map((path) => ports.files.read(join(directory, path))));
    const isRecorded = files.every((bytes, index) =>
      bytes === undefined || manifest.files[paths[index] ?? ""] === sha256(bytes)
    );
    if (!isRecorded) return await completeSecrets(spec, directory, ports);
  }
}

/** Checks all secrets, records them in the manifest, and renews the certificates that are not from the current CAs. */
async function completeSecrets(
  spec: ClusterSpec,
  directory: string,
  ports: Pick<Ports, "files" | "clock" | "random">,
): Promise<void> {
  await changeAssets(spec, directory, ports, async (secrets) => {
    await ensureSharedSecrets(secrets, ports.random);
    const { byName } = await ensureCAs(secrets, spec, ports);
    await ensureLeafCertificates(secrets, spec, byName, ports);
  });
}
