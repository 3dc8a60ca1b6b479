import { join } from "node:path";
import { leafRenewalDays } from "../spec/certificate_specs.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import type { CheckedAssets } from "./check_assets.ts";
import { certificateDetails, daysUntil, renewalDays } from "./pki/certificate_details.ts";

/** A certificate that expires soon or has expired. */
export interface ExpiringCertificate {
  readonly path: string;
  /** Whole days; negative if it has expired. */
  readonly daysLeft: number;
}

/** Finds the certificates in the assets that expire soon, including those of CAs. */
export async function expiringCertificates(
  { cas, certificates }: ClusterSpec,
  assets: Pick<CheckedAssets, "directory" | "read">,
  now: Date,
): Promise<ExpiringCertificate[]> {
  const limits = [
    ...cas.map((ca) => [ca.certificatePath, renewalDays] as const),
    ...certificates.map((leaf) =>
      [leaf.certificatePath, leafRenewalDays(leaf.validityHours)] as const
    ),
  ];
  const found = await Promise.all(limits.map(async ([path, minDays]) => {
    const pem = new TextDecoder().decode(await assets.read(path));
    const daysLeft = daysUntil(certificateDetails(pem).notAfter, now);
    return daysLeft < minDays ? [{ path: join(assets.directory, path), daysLeft }] : [];
  }));
  return found.flat();
}
