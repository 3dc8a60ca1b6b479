/** This folder has `hakube drill`, which stops each master in turn, and its report. */

import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../../cli/cli_context.ts";
import { durationParser, operationCommand } from "../../../cli/options.ts";
import { example } from "../../../cli/output/help_configuration.ts";

/** A stopped master starts again by itself after 150 s. The drill must be done with it by then. */
const maxSeconds = 60;

/** `hakube drill DEFINITION` */
export function addDrillCommand(program: Program, context: CommandContext): void {
  operationCommand(program, "drill", needs.operate)
    .summary("stop one master after another and measure the downtime")
    .description(
      "Test high availability: stop one master after another, and measure the downtime of the API.\n\n" +
        "Each master starts again by itself within three minutes, even if hakube is interrupted. The " +
        "exit code is 7 if writes fail or connections hang for longer than --max-seconds, or if a write is lost.",
    )
    .option(
      "--max-seconds <number>",
      "how long the API may be unavailable, at most 60",
      durationParser("s", maxSeconds),
      15,
    )
    .option("--html <file>", "also write the report as an HTML page with a timeline")
    .addHelpText("after", example("hakube drill --dry-run", "hakube drill --html drill.html"))
    .action(async (path, _options, command) => {
      const { runDrill } = await import("./run_drill.ts");
      context.setExitCode(await runDrill(path, command.optsWithGlobals(), context));
    });
}
