import { needs } from "../../workspace/needs.ts";
import type { CommandContext, Program } from "../cli_context.ts";
import { ignorePreflightOption, operationCommand } from "../options.ts";
import { example } from "../output/help_configuration.ts";
import {
  allowRemovedApisOption,
  rehearsalOf,
  rehearseOption,
  rolloutOf,
  skipRehearsalOption,
  withNodeChoice,
  withPace,
} from "../rollout_options.ts";
import { runOperation } from "../session/change_command.ts";

/** `hakube upgrade DEFINITION [NODE...]` */
export function addUpgradeCommand(program: Program, context: CommandContext): void {
  withPace(withNodeChoice(operationCommand(program, "upgrade", needs.upgrade)))
    .summary("upgrade the cluster node by node, while it stays in use")
    .description(
      "Upgrade the cluster node by node, while it stays in use.\n\n" +
        "First write the new versions into the definition. Without a terminal, add --render. etcd and " +
        "Kubernetes can be upgraded by one minor version at a time. If the command is " +
        "interrupted, run it again to continue.\n\n" +
        "You can upgrade some nodes today and the others later, but the masters come first. " +
        "hakube rollback takes an upgrade back.",
    )
    .addOption(ignorePreflightOption())
    .addOption(allowRemovedApisOption())
    .addOption(rehearseOption())
    .addOption(skipRehearsalOption())
    .addHelpText(
      "after",
      example(
        "hakube upgrade --render --dry-run",
        "hakube upgrade --render --rehearse",
        "hakube upgrade --role master",
        "hakube upgrade worker0",
        "hakube upgrade --selector zone=a --pause",
        "hakube upgrade",
      ),
    )
    .action((path, names, options, command) =>
      runOperation(path, command, context, async () => {
        const { upgrade } = await import("../../operations/upgrade/upgrade.ts");
        const { parseIgnoredChecks } = await import("../../preflight/preflight_report.ts");
        return upgrade({
          ...rolloutOf(names, options),
          ...rehearsalOf(options),
          ignored: parseIgnoredChecks(options.ignorePreflight),
        });
      })
    );
}
