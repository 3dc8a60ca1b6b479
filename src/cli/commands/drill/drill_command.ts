import { InvalidArgumentError } from "@commander-js/extra-typings";
import type { CommandContext, Program } from "../../cli_context.ts";
import { parseCount, withOperationOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** A stopped master starts again by itself after 150 s. The drill must be done with it by then. */
const maxSeconds = 60;

/** `hakube drill DEFINITION` */
export function addDrillCommand(program: Program, context: CommandContext): void {
  withOperationOptions(program.command("drill"))
    .summary("stop one master after another and measure the downtime")
    .description(
      "Test high availability: stop one master after another, and measure the downtime of the API.\n\n" +
        "Each master starts again by itself within three minutes, even if hakube is interrupted. The " +
        "exit code is 7 if writes fail or connections hang for longer than --max-seconds, or if a write is lost.",
    )
    .argument("<definition>", "cluster definition, or - for standard input")
    .option(
      "--max-seconds <number>",
      "how long the API may be unavailable, at most 60",
      parseSeconds,
      15,
    )
    .option("--html <file>", "also write the report as an HTML page with a timeline")
    .addHelpText(
      "after",
      example(
        "hakube drill cluster.json --dry-run",
        "hakube drill cluster.json --html drill.html",
      ),
    )
    .action(async (path, options, command) => {
      const { runDrill } = await import("./run_drill.ts");
      const all = { ...options, ...command.optsWithGlobals() };
      context.setExitCode(await runDrill(path, all, context));
    });
}

function parseSeconds(text: string): number {
  const seconds = parseCount(text);
  if (seconds <= maxSeconds) return seconds;
  throw new InvalidArgumentError(`The maximum is ${maxSeconds}.`);
}
