import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { homeDirectory, type WorkspaceContext } from "../context.ts";
import { relativeToDefinition } from "../secrets/secret_file.ts";

/** Where the definition's pack is on this machine. @param path of the definition */
export function packFile(
  { pack }: ClusterDefinition,
  path: string,
  context: WorkspaceContext,
): string | undefined {
  return pack && relativeToDefinition(path, pack.file, homeDirectory(context));
}
