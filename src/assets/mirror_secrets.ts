import { Buffer } from "node:buffer";
import { join } from "node:path";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import type { Ports } from "../ports.ts";
import { mirrorAssets } from "../spec/site/pack_mirror.ts";
import { publicMode, secretMode } from "./asset_inventory.ts";
import type { CheckedAssets } from "./check_assets.ts";
import { keyPairFromPem, privateKeyToPem } from "./pki/key_pair.ts";
import {
  certificateToPem,
  createCA,
  findCertificate,
  issueCertificate,
  readCA,
} from "./pki/x509_certificates.ts";
import type { SecretStore } from "./secret_store.ts";

/** Longer than any cluster lives: a node must be able to pull an image, even if nobody has run hakube for years. */
const validityHours = 30 * 365 * 24;

/**
 * Keeps or creates the CA and the password of the masters' mirrors. Unlike other secrets, a running cluster can get new
 * ones: its boot scripts install them.
 */
export async function ensureMirrorSecrets(
  secrets: SecretStore,
  ports: Pick<Ports, "clock" | "random">,
): Promise<void> {
  const { writer } = secrets;
  await secrets.ensure(
    mirrorAssets.password,
    "a line of at least 32 letters and digits",
    () => `${Buffer.from(ports.random.bytes(24)).toString("base64url")}\n`,
    (text) => /^[\w-]{32,}\n?$/.test(text),
  );
  const certificatePem = await writer.readText(mirrorAssets.ca) ?? "";
  const keyPem = await writer.readText(mirrorAssets.caKey) ?? "";
  if (await findCertificate([certificatePem], keyPem) !== undefined) {
    await writer.put(mirrorAssets.caKey, keyPem, secretMode);
    return await writer.put(mirrorAssets.ca, certificatePem, publicMode);
  }
  const request = { commonName: "hakube-mirror", validityHours };
  const { certificate, keys } = await createCA(request, ports, await keyPairFromPem(keyPem));
  await writer.put(mirrorAssets.caKey, await privateKeyToPem(keys.privateKey), secretMode);
  await writer.put(mirrorAssets.ca, certificateToPem(certificate.toString("pem")), publicMode);
}

/** Issues the certificate of a master's mirror. @returns it and its key, as PEM */
export async function issueMirrorCertificate(
  assets: Pick<CheckedAssets, "directory" | "readLine">,
  { nodeName, privateIP }: NodeDefinition,
  ports: Pick<Ports, "clock" | "random">,
): Promise<string> {
  const ca = await readCA(
    await assets.readLine(mirrorAssets.ca),
    await assets.readLine(mirrorAssets.caKey),
    {
      certificate: join(assets.directory, mirrorAssets.ca),
      key: join(assets.directory, mirrorAssets.caKey),
    },
  );
  const request = {
    commonName: nodeName,
    organization: undefined,
    dnsNames: [],
    ipAddresses: [privateIP],
    usages: ["serverAuth"],
    validityHours,
  } as const;
  const { certificatePem, keyPem } = await issueCertificate(request, ca, ports);
  return certificatePem + keyPem;
}
