import { formatCount } from "../../../text.ts";
import { safe } from "../../../safe_text.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument } from "../../output/terminal.ts";
import type { knownHostsDocument } from "./access_documents.ts";

const forgetExample = example("hakube known-hosts forget master0");

/** `hakube known-hosts forget DEFINITION NODE` */
export function addKnownHostsCommand(program: Program, context: CommandContext): void {
  const { terminal } = context;
  const knownHosts = program
    .command("known-hosts")
    .summary("manage the SSH host keys in the assets")
    .description("Manage the SSH host keys in the assets.")
    .addHelpText("after", forgetExample);
  clusterCommand(knownHosts, "forget", needs.forgetHostKey)
    .summary("forget the host key of a replaced machine")
    .description(
      "Forget the host key of a node or jump host. Run this after you replaced the machine.",
    )
    .argument("<node>", "name of the node, or [user@]host[:port] of a jump host")
    .addHelpText("after", forgetExample)
    .action(async (path, name, _options, command) => {
      const { openFiles } = await import("../../session/open_files.ts");
      const { findHost } = await import("./find_host.ts");
      const { forgetHostKeys } = await import("../../../ssh/known_hosts.ts");
      const options = command.optsWithGlobals();
      const host = await findHost(
        (await openFiles(path, options, context)).spec.definition,
        name,
        context,
      );
      const forgotten = await forgetHostKeys(context.ports, options.assetsDir, host);
      const { json, quiet } = options;
      if (json) {
        const document = { kind: "KnownHosts", node: name, forgotten } as const;
        printDocument<typeof knownHostsDocument>(terminal, document);
      } else if (!quiet) {
        terminal.err(safe`removed ${formatCount(forgotten, "host key")} of ${name}\n`);
      }
    });
}
