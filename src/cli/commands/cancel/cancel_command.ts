/** This folder has `hakube cancel`, which stops the runs on nodes. */

import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube cancel DEFINITION` */
export function addCancelCommand(program: Program, context: CommandContext): void {
  withLoginOptions(clusterCommand(program, "cancel", needs.logIn))
    .summary("stop the scripts that are running on nodes")
    .description(
      "Stop the scripts that are running on nodes, also those of other users. A script finishes " +
        "its current step first. If that step is only waiting, and it is safe to stop there, the " +
        "script stops at once.\n\n" +
        "Nothing is undone. To continue, run the command that started them again.",
    )
    .option("--node <node>", "only this node; can be repeated", collect)
    .option("-y, --yes", "do not ask for confirmation")
    .option("--dry-run", "show the running scripts, and exit")
    .addHelpText("after", example("hakube cancel --node worker0"))
    .action(async (path, _options, command) => {
      const { runCancel } = await import("./run_cancel.ts");
      context.setExitCode(await runCancel(path, command.optsWithGlobals(), context));
    });
}

const collect = (name: string, names: string[] = []): string[] => [...names, name];
