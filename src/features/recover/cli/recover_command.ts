/** This folder has the command `hakube assets recover`. */

import type { CommandContext, ParentCommand } from "../../../cli/cli_context.ts";
import { operationCommand } from "../../../cli/options.ts";
import { example } from "../../../cli/output/help_configuration.ts";
import { needs } from "../../../workspace/needs.ts";

/** `hakube assets recover` */
export function addRecoverCommand(assets: ParentCommand, context: CommandContext): void {
  operationCommand(assets, "recover", needs.recoverAssets, "cluster definition")
    .summary("rebuild lost assets from the running cluster")
    .description(
      "Rebuild lost assets from the running cluster. You need the definition, and your own SSH login.\n\n" +
        "The command copies the keys that the masters have. Some private keys were only in the lost " +
        "assets, so it replaces them: the cluster's SSH keys, and the CAs of etcd and the front " +
        "proxy. With three or more masters there is no " +
        "downtime. If the command is interrupted, run it again to continue.",
    )
    .option(
      "--keys-only",
      "write the assets, but do not change the cluster; use it if you must repair the cluster first",
    )
    .option(
      "--allow-outside-files",
      "allow hooks and secrets that are not in the definition's directory",
    )
    .addHelpText("after", example("hakube assets recover --dry-run", "hakube assets recover"))
    .action(async (path, _options, command) => {
      const { runRecover } = await import("../../../features/recover/cli/run_recover.ts");
      context.setExitCode(await runRecover(path, command.optsWithGlobals(), context));
    });
}
