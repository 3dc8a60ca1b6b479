import { repositoryKeys } from "../catalog/repositories.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { type FindingAt, warningAt } from "../definition/finding.ts";
import { packageSources } from "./package_sources.ts";

/** A typo in `acceptExpiredKeys` would only show as the same error about the expired key again. */
export function checkExpiredKeys(definition: ClusterDefinition): FindingAt[] {
  const { kubernetes, containerd } = packageSources(definition, "apt");
  // `pack --public` uses the public keys, also if the mirrors have their own.
  const known = [kubernetes.fingerprint, containerd.fingerprint, ...Object.values(repositoryKeys)];
  return (definition.acceptExpiredKeys ?? []).flatMap((fingerprint, index) =>
    known.includes(fingerprint) ? [] : [warningAt(
      ["acceptExpiredKeys", index],
      "unknown-signing-key",
      `no repository of this cluster has the key ${fingerprint}`,
      `the key of the Kubernetes packages is ${kubernetes.fingerprint}`,
    )]
  );
}
