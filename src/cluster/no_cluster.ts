import type { ClusterRecord } from "../assets/cluster_record.ts";
import { type ClusterDefinition, namesOf } from "../definition/cluster_definition.ts";
import { PreconditionError } from "../errors.ts";
import type { NodeGreeting } from "../runs/launcher.ts";
import { assetPaths } from "../spec/spec.ts";
import { listNames } from "../text.ts";

/**
 * This file decides what commands say before an installation. Assets without a record prove nothing, because the record
 * of a running cluster can be lost. Only the machines can show that there is no cluster.
 */

/** The hint for a user who may not have installed anything so far. */
export const installHint = "if there is no cluster yet, install it: hakube install DEFINITION";

/** The machines are empty, so a command that needs a cluster has nothing to work on. */
export class NoClusterError extends PreconditionError {}

/** Says that the assets know no cluster, for a command that has not asked the machines. */
export function noRecordError({ clusterName }: ClusterDefinition): PreconditionError {
  return new PreconditionError(`these assets have no record of the cluster "${clusterName}"`, [
    installHint,
    `if it runs, name the assets that contain its ${assetPaths.cluster}: --assets-dir DIRECTORY`,
    "if that file is lost, restore it from a backup; hakube install also writes a new one, and keeps the cluster",
  ]);
}

/**
 * Stops a command if there is certainly no cluster: the assets record none, every master has answered, and no node has a
 * trace of one.
 * @param nodes those that have answered, by name
 * @returns a warning if only masters that have not answered could have a cluster
 * @throws NoClusterError
 */
export function assertClusterExists(
  { clusterName, masters }: ClusterDefinition,
  record: ClusterRecord | undefined,
  nodes: ReadonlyMap<string, { readonly greeting: NodeGreeting }>,
): string | undefined {
  const names = namesOf(masters).filter((name) => nodes.has(name));
  if (record !== undefined || names.length === 0) return undefined;
  if (nodes.values().some(({ greeting }) => hasTraceOfCluster(greeting))) return undefined;
  if (names.length < masters.length) {
    return `these assets have no record of "${clusterName}", and it is not installed on ${
      listNames(names, 5)
    }; ` +
      "if it is new, make all masters reachable, and run hakube install";
  }
  throw new NoClusterError(
    `there is no cluster "${clusterName}" yet: it is not installed on ${listNames(names, 5)}`,
    [
      "to install it: hakube install DEFINITION",
      "if it should exist, check the addresses of the masters in the definition",
    ],
  );
}

/** A run in progress may be the installation itself. */
function hasTraceOfCluster(greeting: NodeGreeting): boolean {
  const { run, caSha256, etcdData, etcdVersion, controlPlane, joined } = greeting;
  return run !== null || caSha256 !== "" || etcdVersion !== "" || etcdData || controlPlane ||
    joined;
}
