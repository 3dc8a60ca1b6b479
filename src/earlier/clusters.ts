import type { CheckedAssets } from "../assets/check_assets.ts";
import type { ClusterRecord } from "../assets/cluster_record.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { earlierRelease } from "./scripts.ts";
import { quoteAll } from "../text.ts";
import { AssetsError, PreconditionError } from "../errors.ts";

/** @throws AssetsError if the boot scripts need a bundle that this hakube does not make */
export async function assertScriptsCanRun(
  { nodes }: ClusterSpec,
  assets: Pick<CheckedAssets, "directory" | "script">,
): Promise<void> {
  // One render writes all scripts.
  const script = await assets.script(nodes[0]?.node.nodeName ?? "");
  if (earlierRelease(script) !== "first") return;
  throw new AssetsError(`an earlier hakube rendered the boot scripts in ${assets.directory}`, [
    "render them again, which keeps all secrets: hakube render DEFINITION",
  ]);
}

/** Whether hakube 0.1.0 created the cluster, and has not recorded its settings. */
export function hasUnknownSettings(record: ClusterRecord | undefined): boolean {
  return record !== undefined && record.createdWith === undefined && record.settings === undefined;
}

/** After an unfinished `apply`, a cluster of hakube 0.1.0 has recorded settings, but may still have its old etcd. */
export function mayHaveOldEtcd(record: ClusterRecord): boolean {
  return record.createdWith === undefined;
}

/**
 * New boot scripts would fail on the masters of such a cluster, after they have restarted containerd. `apply` changes etcd
 * and the control plane first.
 * @param updated names of the nodes in the cluster that would get a new boot script
 * @param added names of the other nodes to install
 * @throws PreconditionError if there are nodes to update
 */
export function assertNoUpdate(
  clusterName: string,
  updated: readonly string[],
  added: readonly string[],
): void {
  if (updated.length === 0) return;
  throw new PreconditionError(
    `an earlier hakube installed "${clusterName}", so install cannot update ${quoteAll(updated)}`,
    [
      "to see the changes, and make them in a safe order: hakube apply DEFINITION",
      ...(added.length === 0
        ? []
        : [`to add only the new nodes: hakube install DEFINITION ${added.join(" ")}`]),
    ],
  );
}
