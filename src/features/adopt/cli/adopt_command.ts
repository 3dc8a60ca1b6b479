/** This folder has `hakube adopt`, which takes over a cluster of kubeadm. */

import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../../cli/cli_context.ts";
import { ignorePreflightOption, operationCommand } from "../../../cli/options.ts";
import { example } from "../../../cli/output/help_configuration.ts";

/** `hakube adopt DEFINITION` */
export function addAdoptCommand(program: Program, context: CommandContext): void {
  operationCommand(program, "adopt", needs.adopt, "cluster definition")
    .summary("take over a running cluster that kubeadm created")
    .description(
      "Take over a running cluster that kubeadm created, with etcd on its masters. This is " +
        "only partly tested.\n\n" +
        "The definition needs only the address of one master, and how to log in. hakube adds all " +
        "nodes and settings to this file, and copies the keys of the cluster's CAs to the assets. " +
        "Then it shows what will change, and asks.\n\n" +
        "Masters change one after another, and the cluster stays in use. If the command is " +
        "interrupted, run it again to continue.",
    )
    .addOption(ignorePreflightOption())
    .addHelpText("after", example("hakube adopt --dry-run", "hakube adopt"))
    .action(async (path, _options, command) => {
      const { runAdopt } = await import("./run_adopt.ts");
      context.setExitCode(await runAdopt(path, command.optsWithGlobals(), context));
    });
}
