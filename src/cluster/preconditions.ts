import type { ClusterRecord } from "../assets/cluster_record.ts";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { quote } from "../text.ts";
import { ConnectionError, PreconditionError, UsageError } from "../errors.ts";
import { assertSameCluster, belongsToOtherCluster, readCADigests } from "../runs/connect_nodes.ts";
import type { NodeGreeting } from "../runs/launcher.ts";
import type { LiveCluster, LoadedCluster } from "./live_cluster.ts";
import { noRecordError } from "./no_cluster.ts";
import type { Observation } from "./observation.ts";

/** An operation refuses because the cluster is damaged. The runner adds the step that helps. */
export class UnhealthyError extends PreconditionError {
  /** @param observed what the operation has read */
  constructor(message: string, hints: readonly string[], readonly observed?: Observation) {
    super(message, hints);
  }
}

/**
 * @returns the record of the cluster
 * @throws PreconditionError when the assets have none
 */
export function assertClusterInstalled(
  { spec: { definition }, assets }: Pick<LoadedCluster, "spec" | "assets">,
): ClusterRecord {
  if (assets.clusterRecord !== undefined) return assets.clusterRecord;
  throw noRecordError(definition);
}

/**
 * Finds the nodes that belong to another cluster than the assets.
 * @param nodes by name
 * @param allowed names of the nodes that may
 * @throws AssetsError when any other node does
 */
export async function findNodesOfOtherClusters(
  nodes: ReadonlyMap<string, { readonly greeting: Pick<NodeGreeting, "caSha256"> }>,
  { spec: { definition: { clusterName } }, assets }: {
    readonly spec: { readonly definition: { readonly clusterName: string } };
    readonly assets: Pick<LoadedCluster["assets"], "read">;
  },
  allowed: readonly string[] = [],
): Promise<ReadonlySet<string>> {
  const caSha256 = await readCADigests(assets);
  const greetings = [...nodes].map(([name, { greeting }]) => [name, greeting] as const);
  assertSameCluster(greetings.filter(([name]) => !allowed.includes(name)), {
    clusterName,
    caSha256,
  });
  return new Set(
    greetings.filter(([, known]) => belongsToOtherCluster(known, caSha256)).map(([name]) => name),
  );
}

/**
 * Runs the checks before a change. If they refuse it while a node is unreachable, the error says so, because the same
 * command may work later.
 * @param nodes the nodes that the checks need
 */
export async function blameUnreachable<Value>(
  { runs }: LiveCluster,
  nodes: readonly NodeDefinition[],
  checks: () => Promise<Value>,
): Promise<Value> {
  try {
    return await checks();
  } catch (error) {
    const failures = nodes.flatMap(({ nodeName }) => runs.failures.get(nodeName) ?? [])
      .filter(({ failure }) => failure !== "removed");
    const [first] = failures;
    if (!(error instanceof PreconditionError) || first === undefined) throw error;
    const known = [error.message, ...error.hints].join("\n");
    const reasons = failures.map(({ message }) => message)
      .filter((message) => !known.includes(message));
    throw new ConnectionError(first.failure, error.message, [...reasons, ...error.hints], {
      cause: error,
    });
  }
}

/**
 * A node that misses the new CA could not connect to the cluster any more.
 * @param failures why nodes are unreachable, by name
 * @throws ConnectionError if there are any
 */
export function assertAllReachable(failures: ReadonlyMap<string, ConnectionError>): void {
  const [first] = failures;
  if (first === undefined) return;
  const [name, { failure, message }] = first;
  if (failure === "removed") throw first[1];
  const others = failures.size === 1 ? "" : ` (and ${failures.size - 1} more)`;
  throw new ConnectionError(
    failure,
    `all nodes need the new secrets, but "${name}" is unreachable${others}: ${message}`,
    [
      "switch it on, and run the same command again",
      `or remove it from the cluster and from the definition: hakube reset DEFINITION ${name}`,
    ],
  );
}

/**
 * Whether the user allows etcd to lose its quorum, by naming the cluster.
 * @param name the value of `--force-quorum-loss`
 * @throws UsageError when it names another cluster
 */
export function confirmQuorumLoss(name: string | undefined, clusterName: string): boolean {
  if (name === undefined || name === clusterName) return name !== undefined;
  throw new UsageError(
    `--force-quorum-loss names ${quote(name)}, but this cluster is ${quote(clusterName)}`,
    [`to allow etcd to lose its quorum: --force-quorum-loss ${clusterName}`],
  );
}

/** @param confirm the value of `--confirm` @throws UsageError if it names another cluster */
export function assertClusterName(clusterName: string, confirm: string = clusterName): void {
  if (confirm === clusterName) return;
  throw new UsageError(`--confirm ${quote(confirm)} is not the name of the cluster`, [
    `the definition belongs to ${quote(clusterName)}`,
  ]);
}
