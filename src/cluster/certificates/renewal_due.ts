import { type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import { leafValidityHours } from "../../spec/certificate_specs.ts";
import type { ListedCertificate } from "./list_certificates.ts";

/** What needs new certificates. */
export interface DueRenewal {
  /** Whether the assets or a master do. Then all nodes get them. */
  readonly isForAll: boolean;
  /** Names of the workers that do. What a worker reports must not restart other nodes, because it may be compromised. */
  readonly workers: readonly string[];
}

/** Finds the certificates that are damaged, or have passed half of their life while a new one would last longer. */
export function findDueRenewal(
  certificates: readonly Pick<ListedCertificate, "node" | "purpose" | "renewal" | "daysLeft">[],
  definition: Pick<ClusterDefinition, "kubeadm" | "workers">,
): DueRenewal {
  const workers = new Set<string | undefined>(namesOf(definition.workers));
  // No certificate outlives its CA.
  const caDays = certificates.filter(({ node, purpose }) =>
    purpose.endsWith(" CA") && !workers.has(node)
  )
    .map(({ daysLeft }) => daysLeft ?? Infinity);
  const limit = Math.min(Math.floor(leafValidityHours(definition) / 24 / 2), ...caDays);
  const places = new Set(
    certificates.filter(({ renewal, daysLeft }) =>
      (renewal === "render" || renewal === "renew") && (daysLeft === undefined || daysLeft < limit)
    ).map(({ node }) => node),
  );
  return {
    isForAll: !places.isSubsetOf(workers),
    workers: namesOf(definition.workers).filter((name) => places.has(name)),
  };
}
