/** This folder has the `certs` commands, which list and renew certificates. */

import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, ParentCommand, Program } from "../../cli_context.ts";
import {
  clusterCommand,
  durationParser,
  oldFilesOption,
  operationCommand,
  parseCount,
  withLoginOptions,
} from "../../options.ts";
import { example } from "../../output/help_configuration.ts";
import { runOperation } from "../../session/change_command.ts";

/** `hakube certs list` and `hakube certs renew` */
export function addCertsCommand(program: Program, context: CommandContext): void {
  const certs = program
    .command("certs")
    .summary("list and renew certificates")
    .description("List certificates with their expiry dates, and renew them.")
    .addHelpText("after", example("hakube certs list"));
  addListCommand(certs, context);
  addRenewCommand(certs, context);
}

function addListCommand(certs: ParentCommand, context: CommandContext): void {
  withLoginOptions(clusterCommand(certs, "list", needs.useKeys))
    .summary("list certificates and when they expire")
    .description(
      "List all certificates in the assets and on the nodes, and when they expire.\n\n" +
        "The exit code is 7 if a certificate has fewer days left than --warn-days.",
    )
    .argument("[nodes...]", "names of nodes (default: all)")
    .option(
      "--warn-days <number>",
      "warn about certificates with fewer days left",
      durationParser("d", 10_000),
      90,
    )
    .option("--concurrency <number>", "number of parallel connections", parseCount, 50)
    .addHelpText("after", example("hakube certs list", "hakube certs list master0 --json"))
    .action(async (path, nodes, _options, command) => {
      const { runCertsList } = await import("./run_certs_list.ts");
      await runCertsList(path, nodes, command.optsWithGlobals(), context);
    });
}

function addRenewCommand(certs: ParentCommand, context: CommandContext): void {
  operationCommand(certs, "renew", needs.operate)
    .addOption(oldFilesOption())
    .summary("renew the certificates in the assets and on the nodes")
    .description(
      "Renew all certificates that expire soon, or that have a shorter lifetime than the definition, except the CAs.\n\n" +
        "Restarts etcd and the control plane on one master after another, then the kubelets. With three " +
        "or more masters there is no downtime. If the command is interrupted, run it again to continue.",
    )
    .argument("[nodes...]", "names of nodes (default: all)")
    .option("--force", "renew certificates that do not expire soon, too")
    .option(
      "--force-quorum-loss <name>",
      "name of the cluster, to confirm that etcd may lose quorum for a moment",
    )
    .addHelpText("after", example("hakube certs renew", "hakube certs renew --force --yes"))
    .action((path, names, { force = false, forceQuorumLoss }, command) =>
      runOperation(path, command, context, async () => {
        const { renew } = await import("../../../operations/renew/renew.ts");
        return renew({ names, force, forceQuorumLoss });
      })
    );
}
