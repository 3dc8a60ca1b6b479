/** This folder has `hakube verify`, which tests a cluster with real pods. */

import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { operationCommand } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube verify DEFINITION` */
export function addVerifyCommand(program: Program, context: CommandContext): void {
  operationCommand(program, "verify", needs.operate)
    .summary("test that the cluster works and is highly available")
    .description(
      "Test that the cluster works and is highly available.\n\n" +
        "Writes test data to etcd, starts a pod on every node, and removes everything afterwards. It " +
        "downloads no images. The exit code is 7 if a check fails, or if the cluster has fewer than " +
        "three masters.",
    )
    .addHelpText("after", example("hakube verify"))
    .action(async (path, _options, command) => {
      const { runVerify } = await import("./run_verify.ts");
      context.setExitCode(await runVerify(path, command.optsWithGlobals(), context));
    });
}
