import type { CommandContext, Program } from "../../cli_context.ts";
import { assetsDirOption, parseCount, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube preflight DEFINITION [NODE...]` */
export function addPreflightCommand(program: Program, context: CommandContext): void {
  withLoginOptions(program.command("preflight"))
    .summary("check machines and network before an installation")
    .description(
      "Check the machines and the network between them. This changes nothing on the machines.\n\n" +
        "Each result says what is required, and how to fix the problem. The exit code is 7 if a " +
        "check fails.",
    )
    .argument("<definition>", "cluster definition, or - for standard input")
    .argument("[nodes...]", "names of nodes (default: all)")
    .addOption(assetsDirOption("assets directory, if you have one"))
    .option("--ignore-preflight <checks>", "checks to ignore, separated by commas")
    .option("--concurrency <number>", "number of parallel connections", parseCount, 50)
    .option("--allow-two-masters", "allow two masters (less reliable than one)")
    .addHelpText(
      "after",
      example(
        "hakube preflight cluster.json",
        "hakube preflight cluster.json worker1 --ignore-preflight etcd-disk,memory",
      ),
    )
    .action(async (path, nodes, options, command) => {
      const { runPreflightCommand } = await import("./run_preflight.ts");
      await runPreflightCommand(path, nodes, { ...options, ...command.optsWithGlobals() }, context);
    });
}
