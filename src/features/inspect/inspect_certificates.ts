import { join } from "node:path";
import { mapLimit } from "../../concurrency.ts";
import type { Files } from "../../ports.ts";
import { fileConcurrency } from "../../assets/asset_inventory.ts";
import type { RenderPreview } from "../../assets/preview_render.ts";
import { certificateDetails, daysUntil } from "../../assets/pki/certificate_details.ts";
import { mirrorAssets } from "../../spec/site/pack_mirror.ts";
import { assetPaths, type CAName, type ClusterSpec, type SecretSource } from "../../spec/spec.ts";

/** A certificate in the assets, and the nodes that get it. */
export interface InspectedCertificate {
  /** Relative to the assets directory. */
  readonly path: string;
  readonly commonName: string;
  readonly organization: string | undefined;
  /** DNS names and IP addresses. */
  readonly names: readonly string[];
  /** undefined for a CA certificate */
  readonly issuer: CAName | undefined;
  readonly usages: readonly ("serverAuth" | "clientAuth")[];
  readonly validityHours: number;
  /** The existing certificate; undefined if there is none yet. */
  readonly current: { readonly notAfter: Date; readonly daysLeft: number } | undefined;
  /** What the next render does with it; undefined if it keeps it. */
  readonly change: string | undefined;
  /** Names of the nodes that get it. */
  readonly nodes: readonly string[];
  /** Names of the nodes that also get its key. */
  readonly keyNodes: readonly string[];
}

/** Lists all certificates that hakube issues, CAs first. kubeadm issues the others on the masters. */
export async function inspectCertificates(
  spec: ClusterSpec,
  { changes, report: { directory } }: RenderPreview,
  files: Pick<Files, "read">,
  now: Date,
): Promise<InspectedCertificate[]> {
  const byPath = new Map(changes.map((change) => [change.path, change]));
  const nodesBySource = nodesByAsset(spec);
  const current = async (path: string) => {
    const bytes = await files.read(join(directory, path));
    const notAfter = bytes && expiryDate(new TextDecoder().decode(bytes));
    return notAfter && { notAfter, daysLeft: daysUntil(notAfter, now) };
  };
  const cas = spec.cas.map((ca) => ({
    ...ca,
    organization: undefined,
    names: [],
    issuer: undefined,
    usages: [],
  }));
  const leaves = spec.certificates.map((leaf) => ({
    ...leaf,
    names: [...leaf.dnsNames, ...leaf.ipAddresses],
    issuer: leaf.ca,
  }));
  return await mapLimit([...cas, ...leaves], fileConcurrency, async (certificate) => {
    const { certificatePath: path, keyPath } = certificate;
    const change = byPath.get(path);
    return {
      path,
      commonName: certificate.commonName,
      organization: certificate.organization,
      names: certificate.names,
      issuer: certificate.issuer,
      usages: certificate.usages,
      validityHours: certificate.validityHours,
      current: await current(path),
      change: change?.change === "new" ? "created" : change?.reason,
      nodes: nodesBySource.get(path) ?? [],
      keyNodes: nodesBySource.get(keyPath) ?? [],
    };
  });
}

/** Names of the nodes that get an asset or something derived from it, by the asset's path. */
export function nodesByAsset({ nodes }: ClusterSpec): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const { node, secrets } of nodes) {
    for (const { source } of secrets) {
      const path = sourceAsset(source);
      if (path === undefined) continue;
      const names = found.get(path) ?? [];
      if (names.at(-1) !== node.nodeName) names.push(node.nodeName);
      found.set(path, names);
    }
  }
  return found;
}

/** Path of the asset that a secret comes from; undefined if it does not come from the assets. */
function sourceAsset(source: SecretSource): string | undefined {
  if (source.kind === "asset") return source.path;
  if (source.kind === "signing-ca") return assetPaths.kubernetesCA;
  if (source.kind === "encryption-config") return assetPaths.encryptionKey;
  if (source.kind === "pack-login") return mirrorAssets.password;
  return undefined;
}

/** @returns undefined if the certificate is damaged; the next render then renews it */
function expiryDate(pem: string): Date | undefined {
  try {
    return certificateDetails(pem).notAfter;
  } catch {
    return undefined;
  }
}
