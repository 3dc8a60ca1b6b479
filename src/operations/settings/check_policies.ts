import type { ObservedState } from "../../cluster/facts/facts.ts";
import { unlessDown } from "../../cluster/required_facts.ts";
import { allNodes, type ClusterDefinition } from "../../definition/cluster_definition.ts";
import { PreconditionError } from "../../errors.ts";

/** With the kubelet's defaults. */
const policies = { cpuManagerPolicy: "none", memoryManagerPolicy: "None" } as const;

/**
 * A kubelet gets another policy only on a drained node; see `lib/operations/parts/kubelet_checkpoints.sh`.
 * @throws PreconditionError if a node that accepts pods would get one
 */
export function assertPoliciesCanChange(
  definition: ClusterDefinition,
  { nodes, kubernetesNodes }: Pick<ObservedState, "nodes" | "kubernetesNodes">,
): void {
  const { kubeletConfiguration, initConfiguration, joinConfiguration } = definition.kubeadm;
  // A patch can set any policy.
  if (initConfiguration["patches"] ?? joinConfiguration["patches"]) return;
  const open = new Set(
    (unlessDown(kubernetesNodes) ?? []).flatMap((one) => one.isCordoned ? [] : one.name),
  );
  for (const [key, standard] of Object.entries(policies)) {
    const names = allNodes(definition).filter(({ nodeName, kubeletConfiguration: own }) => {
      const running = nodes.get(nodeName)?.kubeletPolicies.get(key);
      const wanted = own?.[key] ?? kubeletConfiguration[key];
      if (running === undefined || !open.has(nodeName)) return false;
      // A policy from a flag stays, unless the definition has the setting.
      return (running.isSet || Boolean(wanted)) && running.name !== (wanted || standard);
    }).map(({ nodeName }) => nodeName);
    if (names[0] !== undefined) throw policyError(key, names[0], names.length - 1);
  }
}

function policyError(key: string, name: string, others: number): PreconditionError {
  const where = others === 0 ? name : `${name} and ${others} more`;
  return new PreconditionError(
    `${key} can only change on a drained node, but would change on ${where}`,
    [
      `to change one node at a time, set ${key} in the kubeletConfiguration of each node, and not below kubeadm`,
      `drain the node: kubectl drain ${name} --ignore-daemonsets`,
      `apply again, and then run: kubectl uncordon ${name}`,
    ],
  );
}
