import { allNodes, type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { hasJoinedItself } from "../../spec/autoscaling.ts";
import { knownOr } from "../observation.ts";
import type { KubernetesNode } from "../facts/cluster_state.ts";
import { kubernetesNodes, masters } from "../facts/facts.ts";
import { isRemoved, removedHints } from "../removed_nodes.ts";
import { findingIf, type Rule, rule, type RuleFinding, type Work } from "./rule.ts";

/** Declares a rule that looks at each node that the API lists. If the list is unreadable, `api-silent` reports that. */
function nodeRule(
  declared: Pick<Rule, "id" | "blocks">,
  find: (node: KubernetesNode, definition: ClusterDefinition) => RuleFinding[],
): Rule {
  return rule({
    ...declared,
    reads: { kubernetesNodes },
    find: ({ kubernetesNodes }, { spec }) =>
      knownOr(kubernetesNodes, []).flatMap((node) =>
        find(node, spec.definition).map((finding) => ({ ...finding, node: node.name }))
      ),
  });
}

/** The taints of nodes that are Ready, but evict pods. */
const pressures: Readonly<Record<string, string>> = {
  "node.kubernetes.io/disk-pressure":
    "has too little free disk space (DiskPressure), so it evicts pods",
  "node.kubernetes.io/memory-pressure":
    "has too little free memory (MemoryPressure), so it evicts pods",
  "node.kubernetes.io/pid-pressure": "has too many processes (PIDPressure), so it evicts pods",
};

/** The rules about the nodes that the API lists: they are those of the definition, and they are Ready. */
export const nodeRules: readonly Rule[] = [
  rule({
    id: "api-silent",
    reads: { kubernetesNodes, masters },
    blocks: ["compare", "restart", "new-keys", "remove", "adopt"],
    find: ({ kubernetesNodes, masters }) =>
      findingIf(kubernetesNodes.kind !== "known" && masters.size > 0, {
        message:
          "no API server answers on the masters that hakube can reach, so the state of nodes and pods is unknown",
      }),
  }),
  rule({
    id: "node-removed",
    reads: {},
    blocks: ["restart", "new-keys", "stop", "defrag"],
    isLasting: true,
    find: ({ failures }, { spec }) =>
      namesOf(allNodes(spec.definition)).filter((name) => isRemoved(failures, name)).map((
        node,
      ) => ({
        node,
        message: "was removed from the cluster, but is still in the definition",
        hint: removedHints(node).join(", "),
      })),
  }),
  rule({
    id: "node-missing",
    reads: { kubernetesNodes },
    blocks: ["restart"],
    find({ kubernetesNodes, failures }, { spec }) {
      if (kubernetesNodes.kind !== "known") return [];
      const listed = new Set(kubernetesNodes.value.map(({ name }) => name));
      return namesOf(allNodes(spec.definition)).filter((name) =>
        !listed.has(name) && !isRemoved(failures, name)
      )
        .map((node) => ({ node, message: "is in the definition, but not in the cluster" }));
    },
  }),
  rule({
    id: "node-extra",
    reads: { kubernetesNodes },
    blocks: ["remove-cas"],
    find: ({ kubernetesNodes }, { spec }) =>
      undefinedNodes(spec.definition, knownOr(kubernetesNodes, []))
        .map(({ name, ready }) => ({
          node: name,
          message: "is in the cluster, but not in the definition",
          blocks: () => true,
          // A colleague may have added a node that works, so no hint removes it.
          hint: ready === "True"
            ? "your files may be old; get the definition that has all nodes, and render it"
            : `add ${name} to the definition, or remove it from the cluster: hakube reset DEFINITION ${
              quoteForShell(name)
            }`,
        })),
  }),
  nodeRule({ id: "node-silent", blocks: ["restart"] }, (node, definition) => {
    if (node.ready !== "Unknown") return [];
    const message = "its kubelet has stopped reporting";
    if (!hasJoinedItself(definition, node.name)) return [{ message, blocks: needsReady(node) }];
    // This is normal after the machine was deleted.
    const command = `kubectl delete node ${quoteForShell(node.name)}`;
    return [{ message: `${message}; if the machine no longer exists: ${command}`, isNote: true }];
  }),
  nodeRule(
    { id: "node-not-ready", blocks: ["restart"] },
    (node) =>
      findingIf(node.ready === "False", {
        message: `is not Ready${node.reason && `: ${node.reason}`}`,
        blocks: needsReady(node),
      }),
  ),
  rule({
    id: "node-address",
    reads: { kubernetesNodes },
    blocks: ["boot-script"],
    isLasting: true,
    // Boot scripts repair what the masters need to list the nodes. The data of etcd shows whether a master has moved.
    allowsUnread: ({ isDown = false }, { nodes }, { definition }) =>
      isDown || new Set(nodes).isDisjointFrom(new Set(namesOf(definition.workers))),
    find: ({ kubernetesNodes }, { spec }) =>
      findOtherAddresses(spec.definition, knownOr(kubernetesNodes, [])),
  }),
  nodeRule(
    { id: "node-pressure", blocks: [] },
    ({ taints }) =>
      Object.entries(pressures).filter(([taint]) =>
        taints.some((one) => one.startsWith(`${taint}:`))
      )
        .map(([, message]) => ({ message })),
  ),
  nodeRule(
    { id: "cordoned", blocks: [] },
    ({ isCordoned }) =>
      findingIf(isCordoned, { message: "is cordoned, so it gets no new pods", isNote: true }),
  ),
];

/** The nodes of a cluster that are not in its definition, except those that joined by themselves and cannot be. */
export function undefinedNodes(
  definition: ClusterDefinition,
  listed: readonly KubernetesNode[],
): KubernetesNode[] {
  const defined = new Set(namesOf(allNodes(definition)));
  return listed.filter(({ name }) => !defined.has(name) && !hasJoinedItself(definition, name));
}

/** An interrupted upgrade or reboot may be the reason why a node is not Ready, and must be able to continue. */
function needsReady({ name, isBeingUpgraded }: KubernetesNode): (work: Work) => boolean {
  return ({ nodes, mayRepair = [] }) =>
    !isBeingUpgraded && nodes.includes(name) && !mayRepair.includes(name);
}

/**
 * A kubelet keeps the address with which it has joined. At another address the node is still Ready, but the pod network
 * does not start there. An old definition looks the same, so the message names both causes.
 */
function findOtherAddresses(
  definition: ClusterDefinition,
  listed: readonly KubernetesNode[],
): RuleFinding[] {
  const addresses = new Map(listed.map(({ name, addresses }) => [name, addresses]));
  return allNodes(definition).flatMap(({ nodeName: node, privateIP, role }) => {
    const found = addresses.get(node) ?? [];
    // Whether a master can be removed depends on its member, so only the next step says that.
    const steps = role === "master"
      ? "its machine has got a new address, or your files may be old"
      : "your files may be old; if its machine has got a new address, it has to join again: " +
        `hakube reset --rejoin DEFINITION ${node}, then hakube apply DEFINITION`;
    return findingIf(found.length > 0 && !found.includes(privateIP), {
      node,
      message: `has the address ${found[0]} in the cluster, but ${privateIP} in the definition; ` +
        steps,
    });
  });
}
