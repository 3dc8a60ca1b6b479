import type { CommandContext, Program } from "../../cli_context.ts";
import { parseCount, withOperationOptions } from "../../options.ts";
import { exitCodeOfOutcomes } from "../../output/error_report.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube apply DEFINITION` */
export function addApplyCommand(program: Program, context: CommandContext): void {
  withOperationOptions(program.command("apply"))
    .summary("change the cluster to match the definition")
    .description(
      "Change the running cluster to match the definition. hakube shows what differs, and asks once. " +
        "Then it installs missing nodes, changes settings of Kubernetes, upgrades versions, runs changed " +
        "boot scripts, and renews certificates after half of their life.\n\n" +
        "First change the definition and run hakube render. The cluster stays in use. If the command is " +
        "interrupted, run it again to continue.",
    )
    .argument("<definition>", "cluster definition, or - for standard input")
    .option("--remove-nodes", "remove nodes from the cluster that are not in the definition")
    .option("--max-unavailable <number>", "workers to change in parallel", parseCount, 1)
    .option("--drain-timeout <seconds>", "time limit for draining a node", parseCount, 300)
    .option("--allow-edited", "allow boot scripts that were edited by hand")
    .addHelpText(
      "after",
      example(
        "hakube render cluster.json && hakube apply cluster.json --dry-run",
        "hakube apply cluster.json",
      ),
    )
    .action(async (path, options, command) => {
      const { runApply } = await import("./run_apply.ts");
      const all = { ...options, ...command.optsWithGlobals() };
      context.setExitCode(exitCodeOfOutcomes(await runApply(path, all, context)));
    });
}
