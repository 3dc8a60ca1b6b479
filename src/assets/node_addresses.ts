import { allNodes, type ClusterDefinition } from "../definition/cluster_definition.ts";
import { quote } from "../text.ts";
import { AssetsError } from "../errors.ts";
import type { AssetsState } from "./assets_state.ts";

/** Returns the private address of each node, by its name. */
export function nodeAddresses(definition: ClusterDefinition): Record<string, string> {
  return Object.fromEntries(
    allNodes(definition).map(({ nodeName, privateIP }) => [nodeName, privateIP]),
  );
}

/**
 * Kubernetes and etcd know a machine by its name, so it cannot change in a running cluster. It would if the definition has
 * no names, and the first of several nodes is removed: the others would move up.
 * @throws AssetsError with one line for each node that has another name now
 */
export function assertNotRenamed(
  { manifest, cluster }: AssetsState,
  definition: ClusterDefinition,
): void {
  if (manifest === undefined || cluster === undefined) return;
  const names = new Map(Object.entries(manifest.nodes).map(([name, address]) => [address, name]));
  const renamed = allNodes(definition).flatMap(({ nodeName, privateIP }) => {
    const name = names.get(privateIP);
    return name === undefined || name === nodeName ? [] : [{ name, nodeName, privateIP }];
  });
  const [first] = renamed;
  if (first === undefined) return;
  throw new AssetsError(
    `${first.privateIP} is ${quote(first.name)} in the running cluster, but ${
      quote(first.nodeName)
    } in the definition`,
    [
      ...renamed.map(({ name, privateIP }) =>
        `a node cannot be renamed; write its current name into the definition: { "nodeName": ${
          quote(name)
        }, "privateIP": ${quote(privateIP)} }`
      ),
      "if you have reset the machine, first render a definition without it",
    ],
  );
}
