import type { Ports } from "../ports.ts";
import type { CertificateSpec, ClusterSpec } from "../spec/spec.ts";
import type { WrittenFile } from "./asset_writer.ts";
import { ensureCAs, ensureLeafCertificates } from "./certificates.ts";
import { changeAssets } from "./change_assets.ts";

/**
 * Renews the leaf certificates that need it, in the same way as `render`, and changes no other assets.
 * @param isForced selects certificates to renew even if they are valid
 * @returns the written files
 * @throws AssetsError if there are no assets, if another process uses them, or if a CA is damaged or missing
 */
export async function renewLeaves(
  spec: ClusterSpec,
  directory: string,
  ports: Pick<Ports, "files" | "clock" | "random">,
  isForced: (leaf: CertificateSpec) => boolean,
): Promise<readonly WrittenFile[]> {
  return await changeAssets(spec, directory, ports, async (secrets) => {
    const { byName } = await ensureCAs(secrets, spec, ports);
    await ensureLeafCertificates(secrets, spec, byName, ports, isForced);
  });
}
