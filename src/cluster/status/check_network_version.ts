import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { compareVersions } from "../../definition/version.ts";
import {
  allReleases,
  defaultRelease,
  findNetworkProvider,
} from "../../plan/network/network_providers.ts";
import { nodePaths } from "../../plan/node_paths.ts";
import type { ObservedState } from "../state/observe_cluster.ts";
import { note, type StatusFinding } from "./cluster_status.ts";

/** A cluster keeps the version of its pod network, so users have to learn about fixes. */
export function checkNetworkVersion(
  definition: ClusterDefinition,
  { network, nodes }: Pick<ObservedState, "network" | "nodes">,
): StatusFinding[] {
  const provider = findNetworkProvider(definition);
  if (provider === undefined) return [];
  // The master that installed the network still has the file.
  const files = definition.masters.map(({ nodeName }) =>
    nodes.get(nodeName)?.files.get(`${nodePaths.network}/${provider.file}`)?.sha256
  );
  const current = definition.podNetwork?.version ?? network?.version ??
    allReleases(provider).find(({ sha256 }) => files.includes(sha256))?.version;
  const { version } = defaultRelease(provider, definition.kubernetesVersion);
  if (current === undefined || compareVersions(current, version) >= 0) return [];
  return [note(
    "newer-pod-network",
    `${provider.name} ${version} is newer than ${current}; to upgrade, set podNetwork.version, ` +
      "then run: hakube apply DEFINITION",
  )];
}
