import { namesOf } from "../../definition/cluster_definition.ts";
import type { LiveCluster } from "../live_cluster.ts";
import { observe } from "../observe.ts";
import { answersTo } from "../facts/facts.ts";
import {
  listAssetCertificates,
  type ListedCertificate,
  listNodeCertificates,
} from "./list_certificates.ts";

/** Lists the certificates in the assets and on the connected nodes. */
export async function observeCertificates(cluster: LiveCluster): Promise<ListedCertificate[]> {
  const { spec, assets, ports } = cluster;
  const now = ports.clock.now();
  const found = await observe(cluster, { answers: answersTo("nodes", "certificates") });
  return [
    ...await listAssetCertificates(spec, assets, now),
    ...listNodeCertificates(namesOf(spec.definition.masters), found, now),
    // Without their CAs: with a false one, a compromised worker could prevent every renewal.
    ...listNodeCertificates(namesOf(spec.definition.workers), found, now)
      .filter(({ renewal }) => renewal === "renew"),
  ];
}
