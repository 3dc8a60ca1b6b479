/** This folder has `hakube preflight`, which checks machines before an installation. */

import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand, parseCount, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube preflight DEFINITION [NODE...]` */
export function addPreflightCommand(program: Program, context: CommandContext): void {
  withLoginOptions(clusterCommand(program, "preflight", needs.look))
    .summary("check machines and network before an installation")
    .description(
      "Check the machines and the network between them. This changes nothing on the machines.\n\n" +
        "Each result says what is required, and how to fix the problem. The exit code is 7 if a " +
        "check fails.",
    )
    .argument("[nodes...]", "names of nodes (default: all)")
    .option("--ignore-preflight <checks>", "checks to ignore, separated by commas")
    .option("--concurrency <number>", "number of parallel connections", parseCount, 50)
    .addHelpText(
      "after",
      example("hakube preflight", "hakube preflight worker1 --ignore-preflight etcd-disk,memory"),
    )
    .action(async (path, nodes, _options, command) => {
      const { runPreflightCommand } = await import("./run_preflight.ts");
      await runPreflightCommand(path, nodes, command.optsWithGlobals(), context);
    });
}
