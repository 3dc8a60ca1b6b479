/** This folder has the commands that give people and new machines access to a cluster. */

import { selectNode } from "../../../cluster/select_nodes.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube ssh DEFINITION NODE [-- COMMAND...]` */
export function addSshCommand(program: Program, context: CommandContext): void {
  const { setExitCode } = context;
  withLoginOptions(clusterCommand(program, "ssh", needs.logIn))
    .summary("open a shell on a node, or run a command there")
    .description(
      "Open a shell on a node, or run a command there. The login is the same as for install.",
    )
    .argument("<node>", "name of the node")
    .argument("[command...]", "command to run, after --")
    .addHelpText("after", example("hakube ssh master0 -- sudo journalctl --unit=kubelet"))
    .action(async (path, name, words, _options, command) => {
      const { openFiles } = await import("../../session/open_files.ts");
      const { reachNodes } = await import("../../session/reach_nodes.ts");
      const options = command.optsWithGlobals();
      const { spec } = await openFiles(path, options, context);
      const node = selectNode(spec, name);
      await using access = await reachNodes(spec, [node], options, context);
      await using connection = await access.connect(node);
      // Like ssh, join the words and let the shell on the node split them.
      const exit = await connection.interactive(words.length === 0 ? undefined : words.join(" "));
      setExitCode(exit.code ?? 255);
    });
}
