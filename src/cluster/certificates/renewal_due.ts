import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { leafValidityHours } from "../../plan/plan_certificates.ts";
import type { ListedCertificate } from "./list_certificates.ts";

/** Whether a certificate has passed half of its life, and a new one would last longer. */
export function isRenewalDue(
  certificates: readonly Pick<ListedCertificate, "purpose" | "renewal" | "daysLeft">[],
  definition: Pick<ClusterDefinition, "kubeadm">,
): boolean {
  // No certificate outlives its CA.
  const caDays = certificates.filter(({ purpose }) => purpose.endsWith(" CA"))
    .map(({ daysLeft }) => daysLeft ?? Infinity);
  const limit = Math.min(Math.floor(leafValidityHours(definition) / 24 / 2), ...caDays);
  return certificates.some(({ renewal, daysLeft }) =>
    (renewal === "render" || renewal === "renew") && (daysLeft === undefined || daysLeft < limit)
  );
}
