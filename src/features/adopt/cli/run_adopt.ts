import { readClusterRecord } from "../../../assets/cluster_record.ts";
import { OverlayFiles } from "../../../assets/overlay_files.ts";
import { runPlan } from "../../../cli/session/run_plan.ts";
import { UsageError } from "../../../errors.ts";
import { adopt } from "../adopt.ts";
import { importCluster } from "../import_cluster.ts";
import { parseIgnoredChecks } from "../../../preflight/preflight_report.ts";
import { safe, safeLines } from "../../../safe_text.ts";
import { guardInputs } from "../../../workspace/inputs/guard_inputs.ts";
import type { CommandContext } from "../../../cli/cli_context.ts";
import type { OperationOptions } from "../../../cli/options.ts";
import { checkDefinitionText, readDefinitionText } from "../../../workspace/load_definition.ts";
import { printWarning } from "../../../cli/output/error_report.ts";
import { type PrepareLogin, shareLogins } from "../../../cli/session/prepare_login.ts";
import { reachNodes } from "../../../cli/session/reach_nodes.ts";

/**
 * `hakube adopt`: reads the cluster, and writes its definition and its assets. Then it takes over the nodes.
 * @returns the exit code
 */
export async function runAdopt(
  path: string,
  options: OperationOptions & { readonly ignorePreflight?: string | undefined },
  commandContext: CommandContext,
): Promise<number> {
  if (path === "-") {
    throw new UsageError("hakube adopt writes the definition, so it cannot be standard input", [
      "name a file: hakube adopt cluster.json",
    ]);
  }
  const ignored = parseIgnoredChecks(options.ignorePreflight);
  const context = options.dryRun ? withoutWriting(commandContext) : commandContext;
  const { ports: { files }, terminal } = context;
  const logins = await shareLogins(options, context);
  if ((await readClusterRecord(files, options.assetsDir))?.settings === undefined) {
    const copy = await importDefinition(path, options, logins, context);
    if (!options.dryRun && !options.json && !options.quiet) {
      terminal.err(safe`wrote ${path} and ${options.assetsDir}; your own text is in ${copy}\n`);
    }
  }
  const definition = new TextDecoder().decode(await files.read(path));
  if (options.dryRun && !options.json) {
    terminal.err(
      safeLines(["The definition of this cluster:", ...definition.trimEnd().split("\n")]),
    );
  }
  return await runPlan(path, adopt({ definition, ignored }), options, context, { logins });
}

/** Keeps all files that a dry run would write in memory. */
function withoutWriting(context: CommandContext): CommandContext {
  return { ...context, ports: { ...context.ports, files: new OverlayFiles(context.ports.files) } };
}

/** @returns the path of a copy of the user's own definition */
async function importDefinition(
  path: string,
  options: OperationOptions,
  logins: PrepareLogin,
  context: CommandContext,
): Promise<string> {
  const { ports, readInput, startedBy, terminal } = context;
  const { assetsDir } = options;
  const written = await readDefinitionText(path, ports.files, readInput);
  await using resources = new AsyncDisposableStack();
  return await importCluster({
    path,
    text: written.text,
    assetsDir,
    async check(text, changesSettings) {
      const loaded = await checkDefinitionText({ ...written, text }, ports, {
        allowTwoMasters: true,
        changesSettings,
      });
      // Only the complete definition is rendered.
      for (
        const warning of changesSettings
          ? (await guardInputs({ ...loaded, path, assetsDir }, context)).warnings
          : []
      ) printWarning(warning, terminal);
      return loaded;
    },
    reach: async (spec, master) =>
      resources.use(
        await reachNodes(spec, [master], options, context, { assets: undefined, logins }),
      ),
    startedBy: startedBy(),
    ports,
  });
}
