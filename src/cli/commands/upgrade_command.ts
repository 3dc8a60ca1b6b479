import { needs } from "../../workspace/needs.ts";
import type { CommandContext, Program } from "../cli_context.ts";
import { operationCommand, parseCount } from "../options.ts";
import { example } from "../output/help_configuration.ts";
import { runOperation } from "../session/change_command.ts";

/** `hakube upgrade DEFINITION` */
export function addUpgradeCommand(program: Program, context: CommandContext): void {
  operationCommand(program, "upgrade", needs.upgrade)
    .summary("upgrade the cluster node by node, while it stays in use")
    .description(
      "Upgrade the cluster node by node, while it stays in use.\n\n" +
        "First write the new versions into the definition, and render it or add --render. etcd and " +
        "Kubernetes can be upgraded by one minor version at a time. If the command is " +
        "interrupted, run it again to continue.",
    )
    .option("--max-unavailable <number>", "workers to upgrade in parallel", parseCount, 1)
    .option("--drain-timeout <seconds>", "time limit for draining a node", parseCount, 300)
    .addHelpText("after", example("hakube upgrade --render --dry-run", "hakube upgrade"))
    .action((path, { maxUnavailable, drainTimeout }, command) =>
      runOperation(path, command, context, async () => {
        const { upgrade } = await import("../../operations/upgrade/upgrade.ts");
        return upgrade({ maxUnavailable, drainSeconds: drainTimeout });
      })
    );
}
