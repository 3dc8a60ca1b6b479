/** This folder has `hakube support`, which writes one file for a bug report. */

import { Option } from "@commander-js/extra-typings";
import type { CommandContext, Program } from "../../../cli/cli_context.ts";
import { clusterCommand, parseCount, withLoginOptions } from "../../../cli/options.ts";
import { example } from "../../../cli/output/help_configuration.ts";
import { parseOutputPath } from "../../../cli/output/write_output.ts";
import { needs } from "../../../workspace/needs.ts";
import type { StatusReport } from "./collection.ts";

/** `hakube support DEFINITION [NODE...]` */
export function addSupportCommand(
  program: Program,
  context: CommandContext,
  statusReport: StatusReport,
): void {
  withLoginOptions(clusterCommand(program, "support", needs.monitor))
    .summary("write an archive for a bug report")
    .description(
      "Write one file for a bug report: the definition, status, preflight, the logs of hakube's runs, and the " +
        "journals of etcd, containerd and the kubelet. It leaves out free text and paths of the definition, and the commands and " +
        "variables of containers. It hides the secrets that it knows, and changes nothing on the nodes.\n\n" +
        "It also works before an installation, and while the cluster is down. The archive says what is missing, " +
        "and the exit code is 0 whenever it was written.",
    )
    .argument("[nodes...]", "nodes whose logs you want; fewer nodes get longer logs (default: all)")
    .option(
      "-o, --output <file>",
      "file to write; default: hakube-support-TIME.tar.gz",
      parseOutputPath,
    )
    .option("--force", "replace the file if it exists")
    .option(
      "--allow-unmasked",
      "read the logs of the nodes even if hakube cannot read a secret file, and so cannot hide its content",
    )
    .addOption(
      new Option("--log-dir <directory>", "directory with the logs of earlier commands")
        .default("logs", "logs, next to the definition"),
    )
    .option("--concurrency <number>", "number of parallel connections", parseCount, 50)
    .addHelpText("after", example("hakube support", "hakube support worker0 --output bug.tar.gz"))
    .action(async (path, nodes, _options, command) => {
      const { runSupport } = await import("./run_support.ts");
      await runSupport(nodes, { path, options: command.optsWithGlobals(), context, statusReport });
    });
}
