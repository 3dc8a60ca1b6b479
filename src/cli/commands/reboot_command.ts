import { needs } from "../../workspace/needs.ts";
import type { CommandContext, Program } from "../cli_context.ts";
import { operationCommand, parseCount } from "../options.ts";
import { example } from "../output/help_configuration.ts";
import { runOperation } from "../session/change_command.ts";

/** `hakube reboot DEFINITION [NODE...]` */
export function addRebootCommand(program: Program, context: CommandContext): void {
  operationCommand(program, "reboot", needs.operate)
    .summary("reboot nodes one after another, for example to install updates")
    .description(
      "Reboot nodes one after another, while the cluster stays in use. hakube drains each node, " +
        "reboots it, and waits until it is healthy.\n\n" +
        "With --run, a shell command runs as root on each node before the reboot. If it fails, no " +
        "other node reboots. To continue after a failure or an interruption, run the same command " +
        "again.",
    )
    .argument("[nodes...]", "names of nodes (default: all)")
    .option("--run <command>", "shell command to run on each node before it reboots")
    .option("--max-unavailable <number>", "workers to reboot in parallel", parseCount, 1)
    .option("--drain-timeout <seconds>", "time limit for draining a node", parseCount, 300)
    .addHelpText(
      "after",
      example(
        "hakube reboot worker1",
        "hakube reboot --run 'apt-get update && apt-get --yes upgrade'",
      ),
    )
    .action((path, names, { run, maxUnavailable, drainTimeout }, command) =>
      runOperation(path, command, context, async () => {
        const { reboot } = await import("../../operations/reboot.ts");
        return reboot({ names, command: run, maxUnavailable, drainSeconds: drainTimeout });
      })
    );
}
