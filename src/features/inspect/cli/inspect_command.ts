/** This folder has `hakube inspect`, which describes what an installation would do. */

import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../../cli/cli_context.ts";
import { clusterCommand } from "../../../cli/options.ts";
import { example } from "../../../cli/output/help_configuration.ts";

/** `hakube inspect DEFINITION [NODE...]` */
export function addInspectCommand(program: Program, context: CommandContext): void {
  clusterCommand(program, "inspect", { ...needs.review, namesVersions: true })
    .summary("show what install will do on each node, step by step")
    .description(
      "Show what install will do on each node, step by step. You can use it before or after " +
        "render.\n\n" +
        "With --html, it writes a single HTML file with all scripts, but no secrets. You can send it to " +
        "others for review.",
    )
    .argument("[nodes...]", "names of nodes; default: all")
    .option("--summary", "show only what changes on a machine, on one screen")
    .option("--html <file>", "write an HTML page instead of text")
    .option("--allow-outside-files", "show files that are not in the definition's directory")
    .addHelpText("after", example("hakube inspect --summary", "hakube inspect --html cluster.html"))
    .action(async (path, nodes, _options, command) => {
      const { runInspect } = await import("./run_inspect.ts");
      await runInspect(path, nodes, command.optsWithGlobals(), context);
    });
}
