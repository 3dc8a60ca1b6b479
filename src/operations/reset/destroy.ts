import { retireClusterRecord } from "../../assets/cluster_record.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { confirmQuorumLoss } from "../../cluster/preconditions.ts";
import { allNodes, type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import { quote } from "../../text.ts";
import { UsageError } from "../../errors.ts";
import type { DocumentFields } from "../../json_document.ts";
import { ask, type Operation, type Plan } from "../plan.ts";
import { cleaningNote, emptiedDirectoriesLine } from "./describe_cleaning.ts";
import { otherClusterNote, type resetPlanDocument, type ResetRequest } from "./reset.ts";
import { cleanRun } from "./reset_nodes.ts";

export interface DestroyRequest
  extends Pick<ResetRequest, "purgePackages" | "forceQuorumLoss" | "allowsOtherCluster"> {
  /** Has to be the name of the cluster. */
  readonly confirm: string | undefined;
}

/** Cleans all machines, which deletes all data of the cluster. */
export function destroy(request: DestroyRequest): Operation {
  return {
    allowsOtherCluster: request.allowsOtherCluster,
    cleansRemoved: true,
    prepare({ spec: { definition } }) {
      const { clusterName } = definition;
      if (request.confirm !== clusterName) {
        throw new UsageError(`--all destroys the cluster ${quote(clusterName)} and all its data`, [
          `to confirm, add: --confirm ${clusterName}`,
        ]);
      }
      confirmQuorumLoss(request.forceQuorumLoss, clusterName);
      return allNodes(definition);
    },
    plan: (cluster) => Promise.resolve(planDestruction(cluster, request)),
  };
}

function planDestruction(cluster: LiveCluster, request: DestroyRequest): Plan {
  const { spec: { definition }, assets: { directory }, runs: { failures }, ports } = cluster;
  const names = namesOf(allNodes(definition));
  let retired: string | undefined;
  return {
    document: destructionFields(definition, failures, cluster.nodesOfOtherClusters),
    heading: `This destroys the cluster "${definition.clusterName}" and all its data:`,
    stages: [{
      title: "clean all machines",
      rescue: "a cluster has to be removable in any state",
      details: [
        ...describeDestruction(
          definition,
          failures,
          cluster.nodesOfOtherClusters,
          request.purgePackages,
        ),
        emptiedDirectoriesLine(request.purgePackages),
      ],
      // The nodes do not leave the cluster first, because it is destroyed anyway.
      runs: [{ ...cleanRun(names, "lost", request), isLast: true }],
      after: async () => void (retired = await retireClusterRecord(ports, directory)),
    }],
    confirmation: ask(`Destroy the cluster ${quote(definition.clusterName)}?`),
    nextSteps: () =>
      retired === undefined ? [] : [
        `Renamed ${directory}/cluster.json to ${retired}`,
        "The secrets in the assets are kept for the next cluster.",
        "To install the cluster again: hakube install DEFINITION",
      ],
  };
}

/**
 * One line per machine.
 * @param failures why nodes are unreachable, by name
 * @param foreign names of the nodes that belong to another cluster
 */
export function describeDestruction(
  definition: ClusterDefinition,
  failures: ReadonlyMap<string, { readonly message: string }>,
  foreign: ReadonlySet<string>,
  purgePackages = false,
): string[] {
  return allNodes(definition).map((node) => {
    const { nodeName, role } = node;
    const failure = failures.get(nodeName);
    if (failure !== undefined) return `${nodeName}: unreachable: ${failure.message}`;
    const data = role === "master" ? " and delete its etcd data" : "";
    return `${nodeName}: clean the machine${data}${foreign.has(nodeName) ? otherClusterNote : ""}${
      cleaningNote(node, purgePackages)
    }`;
  });
}

/** Describes what `--all` will do, as JSON. See also {@link describeDestruction}. */
export function destructionFields(
  definition: ClusterDefinition,
  failures: ReadonlyMap<string, { readonly message: string }>,
  foreign: ReadonlySet<string>,
): DocumentFields<typeof resetPlanDocument> {
  const nodes = allNodes(definition).map(({ nodeName: name }) => ({
    name,
    // The etcd members are not removed one by one.
    peerUrl: "",
    unreachable: failures.get(name)?.message,
    isOfOtherCluster: foreign.has(name),
  }));
  return { kind: "ResetPlan", clusterName: definition.clusterName, all: true, nodes };
}
