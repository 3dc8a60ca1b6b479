import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import type { NodeInput } from "../definition/definition_schema.ts";
import { jsonDigest } from "../assets/digest.ts";

const earlierKeys = `clusterName masterFQDNs masterLoadBalancerAddress kubernetesVersion etcdVersion
  containerdVersion etcdPKIDir sshKeysDir scriptsDir etcdCACommonName etcdClientCommonName
  etcdCACertExpiryHours podNetworkCIDR podNetworkMTU serviceCIDR dnsDomain masters workers hooks
  loadBalancer mirrors proxy trustedCAs encryptionAtRest audit snapshots autoscaling kubeadm`
  .split(/\s+/);

/**
 * Whether one of the two releases of hakube 0.1.0 had this digest for the definition. Both hashed their complete
 * definition, so a later key only counts if the user wrote it.
 */
export function isEarlierDigest(digest: string, definition: ClusterDefinition): boolean {
  const { ignorePreflight: _, input, ...all } = definition;
  const second = Object.fromEntries(
    Object.entries(all).filter(([key]) => earlierKeys.includes(key) || key in input),
  );
  const inFirstRelease = (nodes: readonly NodeDefinition[], written: readonly NodeInput[] = []) =>
    nodes.map((node, index) => firstNode(node, written[index]?.sshLoginKey ?? input.sshLoginKey));
  const first = {
    ...second,
    masters: inFirstRelease(all.masters, input.masters),
    workers: inFirstRelease(all.workers, input.workers),
  };
  return digest === jsonDigest(second) || digest === jsonDigest(first);
}

/** The first release had one address per node, only apt, and the path of the key as it was written. */
function firstNode(
  { privateIPs, packageManager, ...node }: NodeDefinition,
  loginKey: string | undefined,
): object {
  return {
    ...node,
    ...(privateIPs.length > 1 && { privateIPs }),
    ...(packageManager !== "apt" && { packageManager }),
    ssh: { ...node.ssh, loginKey },
  };
}
