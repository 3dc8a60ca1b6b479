import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { publicMirrors } from "../../spec/sources/original_mirrors.ts";
import type { CommandContext } from "../cli_context.ts";

/** The option of commands that download on this computer. */
export interface RouteFlags {
  readonly public?: true | undefined;
}

/** The definition describes the network of the nodes. This computer can be in another one. */
export function withRoute(
  definition: ClusterDefinition,
  options: RouteFlags,
  { environment }: CommandContext,
): ClusterDefinition {
  const hasUserProxy = ["HTTPS_PROXY", "HTTP_PROXY", "ALL_PROXY"]
    .some((name) => environment(name) || environment(name.toLowerCase()));
  const { mirrors, pack } = definition;
  return {
    ...definition,
    pack: undefined,
    mirrors: options.public ? publicMirrors(definition) : pack?.packedFrom ?? mirrors,
    proxy: options.public || hasUserProxy ? undefined : definition.proxy,
  };
}
