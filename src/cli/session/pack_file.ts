import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import type { CliContext } from "../cli_context.ts";
import { homeDirectory } from "./prepare_login.ts";
import { relativeToDefinition } from "./secret_file.ts";

/** Where the definition's pack is on this machine. @param path of the definition */
export function packFile(
  { pack }: ClusterDefinition,
  path: string,
  context: CliContext,
): string | undefined {
  return pack && relativeToDefinition(path, pack.file, homeDirectory(context));
}
