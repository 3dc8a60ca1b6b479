/** This folder has `hakube status`, which reports the health of a cluster. */

import type { ClusterStatus } from "../../../cluster/cluster_status.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";
import type { ReachedNodes, ReadOptions } from "../../session/reach_nodes.ts";

/** `hakube status DEFINITION` */
export function addStatusCommand(program: Program, context: CommandContext): void {
  withLoginOptions(clusterCommand(program, "status", needs.monitor))
    .summary("check the health of the cluster")
    .description(
      "Check nodes, etcd, certificates and the load balancer, and compare the running settings, services and files with the definition.\n\n" +
        "hakube logs in to all nodes and changes nothing. The exit code is 7 if the cluster is unhealthy.",
    )
    .addHelpText("after", example("hakube status", "hakube --json status | jq .findings"))
    .action(async (path, _options, command) => {
      const { runStatus } = await import("./run_status.ts");
      context.setExitCode(await runStatus(path, command.optsWithGlobals(), context));
    });
}

/** The report of `hakube status`, as data and as text. Its code is loaded only when it is needed. */
export async function statusReport(
  access: ReachedNodes,
  path: string,
  options: ReadOptions,
  context: CommandContext,
): Promise<
  { readonly status: ClusterStatus; readonly describe: (status: ClusterStatus) => string }
> {
  const { readStatus } = await import("./run_status.ts");
  const { statusText } = await import("./status_view.ts");
  const status = await readStatus(access, path, options, context);
  return { status, describe: (shown) => `${statusText(shown)}` };
}
