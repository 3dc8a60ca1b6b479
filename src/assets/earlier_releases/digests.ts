import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import type { NodeInput } from "../../definition/definition_schema.ts";
import { jsonDigest } from "../digest.ts";

/**
 * Whether one of the two releases of hakube 0.1.0 had this digest for the definition. Both hashed their complete
 * definition. So if it gets a new key, leave the key out here while it has its default.
 */
export function isEarlierDigest(digest: string, definition: ClusterDefinition): boolean {
  const { ignorePreflight: _, input, ...second } = definition;
  const inFirstRelease = (nodes: readonly NodeDefinition[], written: readonly NodeInput[] = []) =>
    nodes.map((node, index) => firstNode(node, written[index]?.sshLoginKey ?? input.sshLoginKey));
  const first = {
    ...second,
    masters: inFirstRelease(second.masters, input.masters),
    workers: inFirstRelease(second.workers, input.workers),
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
