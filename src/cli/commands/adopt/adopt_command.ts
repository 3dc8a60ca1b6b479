import type { CommandContext, Program } from "../../cli_context.ts";
import { ignorePreflightOption, withOperationOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube adopt DEFINITION` */
export function addAdoptCommand(program: Program, context: CommandContext): void {
  withOperationOptions(program.command("adopt"))
    .summary("take over a running cluster that kubeadm created")
    .description(
      "Take over a running cluster that kubeadm created, with etcd on its masters. This is new, and " +
        "only partly tested.\n\n" +
        "The definition needs only the address of one master, and how to log in. hakube adds all " +
        "nodes and settings to this file, and copies the keys of the cluster's CAs to the assets. " +
        "Then it shows what will change, and asks.\n\n" +
        "Masters change one after another, and the cluster stays in use. If the command is " +
        "interrupted, run it again to continue.",
    )
    .argument("<definition>", "cluster definition")
    .addOption(ignorePreflightOption())
    .addHelpText(
      "after",
      example("hakube adopt cluster.json --dry-run", "hakube adopt cluster.json"),
    )
    .action(async (path, options, command) => {
      const { runAdopt } = await import("./run_adopt.ts");
      const all = { ...options, ...command.optsWithGlobals() };
      context.setExitCode(await runAdopt(path, all, context));
    });
}
