import { allNodes, type ClusterDefinition } from "../../../definition/cluster_definition.ts";
import type { LeavingNode, ResetPlan } from "../../../operations/reset/plan_reset.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { limitLines } from "../../output/table.ts";
import type { resetPlanDocument } from "./reset_documents.ts";

const otherClusterNote = " (belongs to another cluster)";

interface ResetLimits {
  readonly drainTimeout: number;
  readonly force?: true | undefined;
}

/** Describes how nodes will be removed, as text. */
export function describeReset(
  { coordinator, nodes }: ResetPlan,
  clusterName: string,
  limits: ResetLimits,
): SafeText {
  const heading = coordinator === undefined
    ? `Only the machines are cleaned, because the cluster "${clusterName}" does not answer:`
    : `These nodes are removed from the cluster "${clusterName}", one at a time, by ${coordinator}:`;
  const steps = (node: LeavingNode) => [
    ...(coordinator === undefined ? [] : clusterSteps(node, limits)),
    node.unreachable === undefined
      ? `clean the machine${node.isOfOtherCluster ? otherClusterNote : ""}`
      : `do not clean the machine: ${node.unreachable}`,
  ];
  const lines = nodes.map((node) => `${node.name}: ${steps(node).join(", ")}`);
  return safeLines([heading, ...limitLines(lines)]);
}

function clusterSteps(
  { peerUrl, unreachable }: LeavingNode,
  { drainTimeout, force }: ResetLimits,
): string[] {
  const limit = `at most ${drainTimeout} s${force ? ", then delete its pods" : ""}`;
  const condition = unreachable === undefined ? "" : " if its kubelet still responds";
  return [
    `drain${condition} (${limit})`,
    ...(peerUrl === "" ? [] : ["remove its etcd member"]),
  ];
}

/**
 * Describes what `--all` will do, as text.
 * @param failures why nodes are unreachable, by name
 * @param foreign names of the nodes that belong to another cluster
 */
export function describeDestruction(
  definition: ClusterDefinition,
  failures: ReadonlyMap<string, { readonly message: string }>,
  foreign: ReadonlySet<string>,
): SafeText {
  const lines = allNodes(definition).map(({ nodeName, role }) => {
    const failure = failures.get(nodeName);
    if (failure !== undefined) return `${nodeName}: unreachable: ${failure.message}`;
    const data = role === "master" ? " and delete its etcd data" : "";
    return `${nodeName}: clean the machine${data}${foreign.has(nodeName) ? otherClusterNote : ""}`;
  });
  const heading = `This destroys the cluster "${definition.clusterName}" and all its data:`;
  return safeLines([heading, ...limitLines(lines)]);
}

/** Describes how nodes will be removed, as JSON. */
export function resetFields(
  clusterName: string,
  { coordinator, nodes }: ResetPlan,
): DocumentFields<typeof resetPlanDocument> {
  return { kind: "ResetPlan", clusterName, all: false, coordinator, nodes };
}

/** Describes what `--all` will do, as JSON. The parameters are those of {@link describeDestruction}. */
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

/** Says what to do after nodes were removed. @param cluster from `clusterArguments` */
export function followUpSteps(
  cluster: string,
  definition: ClusterDefinition,
  { coordinator, nodes }: ResetPlan,
): SafeText {
  const names = nodes.map(({ name }) => name);
  const hadMaster = definition.masters.some(({ nodeName }) => names.includes(nodeName));
  return safeLines([
    "",
    // Without a coordinator, the machines were only cleaned.
    ...(coordinator === undefined ? [] : [
      "The cluster refuses these nodes until you install them again.",
      "If an attacker had access to a machine, give its replacement another node name, because " +
      "Kubernetes cannot revoke the old certificate.",
    ]),
    `To add them again: hakube install ${cluster} ${names.join(" ")}`,
    "To remove them for good, delete them from the definition, then run: " +
    `hakube render --prune ${cluster}`,
    ...(hadMaster && definition.loadBalancer.type === "external"
      ? ["Also remove the masters from your load balancer."]
      : []),
  ]);
}
