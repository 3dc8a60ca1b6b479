/**
 * This folder has the commands, and none of them imports another. A command that needs several files has a folder.
 */

import { needs } from "../../workspace/needs.ts";
import type { CommandContext, Program } from "../cli_context.ts";
import {
  allowOldSecretsOption,
  ignorePreflightOption,
  openFirewallOption,
  operationCommand,
} from "../options.ts";
import { example } from "../output/help_configuration.ts";
import {
  allowRemovedApisOption,
  paceOf,
  rehearsalOf,
  rehearseOption,
  skipRehearsalOption,
  withPace,
} from "../rollout_options.ts";
import { runOperation } from "../session/change_command.ts";

const description =
  "Change the running cluster to match the definition. hakube shows what differs, and asks once. " +
  "Then it does what is needed: it repairs services and files, installs missing nodes, " +
  "changes settings of Kubernetes, and upgrades versions. It also changes the pod network " +
  "and taints, runs changed boot scripts, sends new logins, renews certificates after half of their life, and " +
  "applies add-ons.\n\n" +
  "If you have edited the definition since the last hakube render, apply renders it for " +
  "you, and shows the changed scripts first. Without a terminal, or with --yes, it does " +
  "that only if you add --render.\n\n" +
  "The cluster stays in use. If the command is interrupted, run it again to continue.";

/** `hakube apply DEFINITION` */
export function addApplyCommand(program: Program, context: CommandContext): void {
  withPace(operationCommand(program, "apply", needs.install))
    .summary("change the cluster to match the definition")
    .description(description)
    .addOption(openFirewallOption())
    .addOption(ignorePreflightOption())
    .addOption(allowRemovedApisOption())
    .addOption(rehearseOption())
    .addOption(skipRehearsalOption())
    .addOption(allowOldSecretsOption())
    .option("--remove-nodes", "remove nodes from the cluster that are not in the definition")
    .option("--remove-settings", "remove settings that were added to the cluster by hand")
    .option(
      "--remove-addons",
      "remove add-ons that are not in the definition; also delete objects that an add-on no " +
        "longer has, even if they can hold data",
    )
    .option(
      "--undo-edits",
      "if someone has edited objects of add-ons in the cluster, undo these edits",
    )
    .option(
      "--skip-upgrade",
      "make all other changes, and leave the versions of existing nodes as they are",
    )
    .addHelpText("after", example("hakube apply", "hakube apply --render --dry-run"))
    .action((path, options, command) =>
      runOperation(path, command, context, async () => {
        const { apply } = await import("../../operations/apply/apply.ts");
        const { parseIgnoredChecks } = await import("../../preflight/preflight_report.ts");
        return apply({
          removesNodes: options.removeNodes ?? false,
          removesSettings: options.removeSettings ?? false,
          removesAddons: options.removeAddons ?? false,
          opensFirewall: options.openFirewall ?? false,
          undoesEdits: options.undoEdits ?? false,
          ...paceOf(options),
          skipsUpgrade: options.skipUpgrade,
          ...rehearsalOf(options),
          ignored: parseIgnoredChecks(options.ignorePreflight),
        });
      })
    );
}
