import { isNewerHakube, updateHint } from "../assets/versions.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { PreconditionError } from "../errors.ts";
import { hakubeVersion } from "../version.ts";
import type { NodeGreeting } from "./launcher.ts";

/**
 * With an old copy of the assets, an older hakube would undo what a newer one has installed. Workers are not asked,
 * because a compromised one could block all changes.
 * @param nodes by name
 * @throws PreconditionError if a newer hakube has run its boot script on a master
 */
export function assertNoNewerMaster(
  { masters }: Pick<ClusterDefinition, "masters">,
  nodes: ReadonlyMap<string, { readonly greeting: Pick<NodeGreeting, "hakubeVersion"> }>,
): void {
  for (const { nodeName } of masters) {
    const version = nodes.get(nodeName)?.greeting.hakubeVersion ?? "";
    if (!isNewerHakube(version)) continue;
    throw new PreconditionError(
      `hakube ${version} installed "${nodeName}", but this is hakube ${hakubeVersion}`,
      [updateHint, "and get the current assets: hakube assets import FILE"],
    );
  }
}
