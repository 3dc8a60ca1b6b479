import { join } from "node:path";
import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import type { Ports } from "../ports.ts";
import { leafValidityHours } from "../spec/certificate_specs.ts";
import { assetPaths } from "../spec/spec.ts";
import type { CheckedAssets } from "./check_assets.ts";
import { issueCertificate, readCA, type SigningCA } from "./pki/x509_certificates.ts";

/**
 * Issues the certificate with which a kubelet identifies itself to the API servers. It is not valid for
 * clients, so the node cannot log in with it.
 * @returns the certificate and its key, as PEM
 * @throws AssetsError when the Kubernetes CA in the assets is damaged
 */
export async function issueNodeCertificate(
  assets: Pick<CheckedAssets, "directory" | "readLine">,
  definition: ClusterDefinition,
  { nodeName, privateIPs }: NodeDefinition,
  ports: Pick<Ports, "clock" | "random">,
): Promise<string> {
  const { ca } = await readKubernetesCA(assets);
  const request = {
    commonName: `system:node:${nodeName}`,
    organization: "system:nodes",
    dnsNames: [nodeName],
    ipAddresses: privateIPs,
    usages: ["serverAuth"],
    validityHours: leafValidityHours(definition),
  } as const;
  const { certificatePem, keyPem } = await issueCertificate(request, ca, ports);
  return certificatePem + keyPem;
}

/** Parsing a CA is slow, and each node needs it. Its files are still read each time, because a rotation changes them. */
const parsedCAs = new WeakMap<object, { readonly text: string; readonly ca: SigningCA }>();

/** @returns the CA that signs, and the PEM text of all accepted CAs. @throws AssetsError when it is damaged */
export async function readKubernetesCA(
  assets: Pick<CheckedAssets, "directory" | "readLine">,
): Promise<{ readonly ca: SigningCA; readonly caPem: string }> {
  const caPem = `${await assets.readLine(assetPaths.kubernetesCA)}\n`;
  const keyPem = await assets.readLine(assetPaths.kubernetesCAKey);
  const known = parsedCAs.get(assets);
  if (known?.text === caPem + keyPem) return { ca: known.ca, caPem };
  const ca = await readCA(caPem, keyPem, {
    certificate: join(assets.directory, assetPaths.kubernetesCA),
    key: join(assets.directory, assetPaths.kubernetesCAKey),
  });
  parsedCAs.set(assets, { text: caPem + keyPem, ca });
  return { ca, caPem };
}
