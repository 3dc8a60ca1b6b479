import { needs } from "../../workspace/needs.ts";
import type { CommandContext, Program } from "../cli_context.ts";
import { operationCommand } from "../options.ts";
import { example } from "../output/help_configuration.ts";
import { rolloutOf, withNodeChoice, withPace } from "../rollout_options.ts";
import { runOperation } from "../session/change_command.ts";

/** `hakube reboot DEFINITION [NODE...]` */
export function addRebootCommand(program: Program, context: CommandContext): void {
  withPace(withNodeChoice(operationCommand(program, "reboot", needs.operate)))
    .summary("reboot nodes one after another, for example to install updates")
    .description(
      "Reboot nodes one after another, while the cluster stays in use. hakube drains each node, " +
        "reboots it, and waits until it is healthy.\n\n" +
        "With --run, a shell command runs as root on each node before the reboot. If it fails, no " +
        "other node reboots. To continue after a failure or an interruption, run the same command " +
        "again.",
    )
    .option("--if-needed", "reboot a node only if its system asks for that")
    .option("--run <command>", "shell command to run on each node before it reboots")
    .addHelpText(
      "after",
      example(
        "hakube reboot worker1",
        "hakube reboot --role worker --if-needed --max-unavailable 10%",
        "hakube reboot --run 'apt-get update && apt-get --yes upgrade'",
      ),
    )
    .action((path, names, options, command) =>
      runOperation(path, command, context, async () => {
        const { reboot } = await import("../../operations/reboot.ts");
        return reboot({
          ...rolloutOf(names, options),
          command: options.run,
          ifNeeded: options.ifNeeded,
        });
      })
    );
}
