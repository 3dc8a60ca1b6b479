/** This folder has `hakube logs`, which reads the logs of runs from the nodes. */

import { Option } from "@commander-js/extra-typings";
import { UsageError } from "../../../errors.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube logs DEFINITION NODE`, `hakube logs --timeline DEFINITION [NODE...]` */
export function addLogsCommand(program: Program, context: CommandContext): void {
  withLoginOptions(clusterCommand(program, "logs", needs.logIn))
    .summary("show the log of a node's last run, or a timeline of all nodes")
    .description(
      "Show the log of a node's last run. With --timeline, show how long each step of the last " +
        "command took on each node.\n\n" +
        "With --follow, the exit code is the result of the run.",
    )
    .argument(
      "[nodes...]",
      "name of the node; with --timeline, names of nodes (default: all)",
    )
    .option("-f, --follow", "keep printing until the run finishes")
    .addOption(
      new Option("--timeline", "show the steps of all nodes on a time scale").conflicts("follow"),
    )
    .addHelpText("after", example("hakube logs --follow master0", "hakube logs --timeline"))
    .action(async (path, names, _options, command) => {
      const options = command.optsWithGlobals();
      if (options.timeline) {
        const { runTimeline } = await import("./run_timeline.ts");
        context.setExitCode(await runTimeline(path, names, options, context));
        return;
      }
      const [name] = names;
      if (name === undefined || names.length > 1) {
        throw new UsageError("logs needs the name of exactly one node", [
          "to see several nodes, use --timeline",
        ]);
      }
      const { runLogs } = await import("./run_logs.ts");
      context.setExitCode(await runLogs(path, name, options, context));
    });
}
