import { InvalidArgumentError } from "@commander-js/extra-typings";
import { apiServerPort } from "../../../definition/endpoint.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube tunnel DEFINITION` */
export function addTunnelCommand(program: Program, context: CommandContext): void {
  withLoginOptions(clusterCommand(program, "tunnel", needs.logIn))
    .summary("reach the Kubernetes API through SSH, also if a master fails")
    .description(
      "Listen on 127.0.0.1, and forward each connection over SSH to a master whose API server is ready. If " +
        "that master fails, hakube moves on to another one. The login is the same as for install, so it also " +
        "works behind a jump host.\n\n" +
        "TLS stays between kubectl and the API server, so clients need a kubeconfig. The tunnel runs until you press Ctrl-C.",
    )
    .option("--port <number>", "port on 127.0.0.1", parsePort, apiServerPort)
    .addHelpText(
      "after",
      example("hakube kubeconfig --server https://127.0.0.1:6443 --merge", "hakube tunnel"),
    )
    .action(async (path, _options, command) => {
      const { runTunnel } = await import("./run_tunnel.ts");
      await runTunnel(path, command.optsWithGlobals(), context);
    });
}

function parsePort(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError("Use a whole number from 1 to 65535.");
}
