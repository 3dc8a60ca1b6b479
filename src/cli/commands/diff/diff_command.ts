/** This folder has `hakube diff`, which compares a definition with its assets or with the nodes. */

import { Option } from "@commander-js/extra-typings";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube diff DEFINITION [NODE...]` */
export function addDiffCommand(program: Program, context: CommandContext): void {
  withLoginOptions(clusterCommand(program, "diff", needs.review))
    .summary("show what render would change")
    .description(
      "Show what render would change, without writing anything.\n\n" +
        "Secrets and certificates are listed by name only. If several files change in the same " +
        "way, the change is shown once. With --verbose, it is shown for each file.",
    )
    .argument("[nodes...]", "only compare the files of these nodes")
    .addOption(
      new Option(
        "--against <what>",
        "compare with the assets, or with the scripts, settings and services on the nodes",
      )
        .choices(["assets", "nodes"] as const).default("assets" as const),
    )
    .option("--exit-code", "exit with code 9 if there are differences")
    .option("--allow-outside-files", "show files that are not in the definition's directory")
    .addHelpText("after", example("hakube diff", "hakube diff --against nodes --exit-code"))
    .action(async (path, nodes, _options, command) => {
      const { runDiff } = await import("./run_diff.ts");
      await runDiff(path, nodes, command.optsWithGlobals(), context);
    });
}
