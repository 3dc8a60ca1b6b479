import assert from "node:assert/strict";
import type { LoadedCluster } from "../../../src/cluster/live_cluster.ts";
import type { WorkspaceContext } from "../../../src/workspace/context.ts";
import { needs } from "../../../src/workspace/needs.ts";
import { openWorkspace, type WorkspaceOptions } from "../../../src/workspace/open.ts";

/** Opens a definition and its assets, as `install` does. */
export async function loadCluster(
  path: string,
  options: WorkspaceOptions,
  context: Pick<WorkspaceContext, "ports" | "readInput">,
): Promise<LoadedCluster> {
  const needed = { ...needs.install, changesSettings: false };
  const { spec, warnings, assets } = await openWorkspace(path, needed, options, {
    ...context,
    environment: () => undefined,
  });
  return { spec, warnings, assets: assets ?? assert.fail("no assets") };
}
