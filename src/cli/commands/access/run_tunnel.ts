import { builtInPrograms } from "../../../assets/scripts/library.ts";
import { RemovedNodes } from "../../../cluster/removed_nodes.ts";
import { Tunnel, type TunnelObserver } from "../../../cluster/tunnel/tunnel.ts";
import { PreconditionError } from "../../../errors.ts";
import { asFinding } from "../../../finding.ts";
import { safeLines } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import { clusterArguments, printWarning, withDefinition } from "../../output/error_report.ts";
import { printDocument } from "../../output/terminal.ts";
import { openFiles } from "../../session/open_files.ts";
import { assertReachedCluster, reachNodes, type ReadOptions } from "../../session/reach_nodes.ts";
import { tunnelDocument } from "./access_documents.ts";

type TunnelFlags = ReadOptions & { readonly port: number };

/** Forwards connections until a signal ends that. */
export async function runTunnel(
  path: string,
  options: TunnelFlags,
  context: CommandContext,
): Promise<void> {
  const { files, clock, listen } = context.ports;
  const { spec } = await openFiles(path, options, context);
  const { masters } = spec.definition;
  await using reached = await reachNodes(spec, masters, options, context);
  const ended = new AbortController();
  using resources = new DisposableStack();
  resources.defer(() => ended.abort());
  const access = {
    connect: new RemovedNodes(reached.assets?.clusterRecord).guard(reached.connect),
    program: await builtInPrograms(files).program("state"),
    clock,
    stop: ended.signal,
  };
  const tunnel = new Tunnel(
    masters,
    access,
    reporter(clusterArguments(path, options.assetsDir), options, context),
  );
  resources.use(await listen(options.port, (client) => tunnel.accept(client)));
  resources.defer(context.onInterrupt(() => ended.abort()));
  await tunnel.run().catch(async (error: unknown) => {
    if (error instanceof PreconditionError) await assertReachedCluster(reached, masters);
    throw error;
  });
}

function reporter(
  definition: string,
  { port, json, quiet }: TunnelFlags,
  { terminal }: CommandContext,
): TunnelObserver {
  const server = `https://127.0.0.1:${port}`;
  let introduction = withDefinition([
    `for a kubeconfig: hakube kubeconfig DEFINITION --server ${server} --merge`,
    "to stop: Ctrl-C",
  ], definition);
  let lastError = "";
  return {
    onSwitch(master, reason) {
      const state = master === undefined
        ? "no master is ready; hakube keeps trying"
        : `${server} leads to ${master}`;
      if (json) {
        printDocument<typeof tunnelDocument>(terminal, { kind: "Tunnel", server, master, reason });
      } else if (!quiet) {
        terminal.err(safeLines([...reason === undefined ? [] : [reason], state, ...introduction]));
      }
      [introduction, lastError] = [[], ""];
    },
    onError(error) {
      // kubectl repeats each request several times.
      if (error.message !== lastError) printWarning(asFinding(error), terminal, definition);
      lastError = error.message;
    },
  };
}
