import { join } from "node:path";
import type { RenderReport } from "../../../assets/render_assets.ts";
import { assetPaths } from "../../../plan/plan.ts";
import { safe, safeLines } from "../../../safe_text.ts";
import type { CommandContext, GlobalOptions, Program } from "../../cli_context.ts";
import { assetsDirOption } from "../../options.ts";
import { clusterArguments, reportProblems } from "../../output/error_report.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument, type Terminal } from "../../output/terminal.ts";
import type { renderReportDocument } from "./assets_documents.ts";

/** Longer lists of files are cut. */
const maxListedFiles = 40;

/** `hakube render DEFINITION` */
export function addRenderCommand(program: Program, context: CommandContext): void {
  program
    .command("render")
    .summary("generate the secrets and a boot script for each node")
    .description(
      "Generate the assets of a cluster: certificates, SSH keys, and a boot script for " +
        "each node.\n\n" +
        "Run this command again whenever you change the definition. It updates the scripts and keeps " +
        "existing secrets.",
    )
    .argument("<definition>", "cluster definition, or - for standard input")
    .addOption(assetsDirOption())
    .option(
      "--overwrite-secrets",
      "replace all secrets; if a cluster uses them, add --destroy-cluster",
    )
    .option(
      "--destroy-cluster <name>",
      "with --overwrite-secrets: name of the cluster that you lose access to",
    )
    .option("--no-overwrite-scripts", "do not update existing boot scripts")
    .option("--prune", "delete files that the definition no longer needs")
    .option("--allow-two-masters", "allow two masters (less reliable than one)")
    .option(
      "--allow-outside-files",
      "allow hooks and secrets that are not in the definition's directory",
    )
    .addHelpText(
      "after",
      example("hakube render cluster.json", "less assets/scripts/master0.sh"),
    )
    .action(async (path, options, command) => {
      await runRender(path, { ...options, ...command.optsWithGlobals() }, context);
    });
}

interface RenderCommandOptions extends GlobalOptions {
  readonly assetsDir: string;
  readonly overwriteSecrets?: true | undefined;
  readonly destroyCluster?: string | undefined;
  readonly overwriteScripts: boolean;
  readonly prune?: true | undefined;
  readonly allowTwoMasters?: true | undefined;
  readonly allowOutsideFiles?: true | undefined;
}

async function runRender(
  path: string,
  options: RenderCommandOptions,
  context: CommandContext,
): Promise<void> {
  const { ports, readInput, terminal } = context;
  const [{ loadDefinition }, outside, { planCluster }, assets, scripts, templates] = await Promise
    .all([
      import("../../session/load_cluster.ts"),
      import("../../session/outside_files.ts"),
      import("../../../plan/plan_cluster.ts"),
      import("../../../assets/render_assets.ts"),
      import("../../../assets/render_script.ts"),
      import("../../../assets/templates.ts"),
    ]);
  const { definition, warnings } = await loadDefinition(path, ports, readInput, {
    allowTwoMasters: options.allowTwoMasters ?? false,
    changesSettings: true,
    // New secrets are for a new cluster.
    assets: options.overwriteSecrets
      ? undefined
      : { directory: options.assetsDir, rendersAgain: true },
  });
  if (!options.json && !options.quiet) reportProblems(path, warnings, terminal);
  const target = { definition, path, assetsDir: options.assetsDir };
  const outsideFiles = await outside.confirmOutsideFiles(
    target,
    !!options.allowOutsideFiles,
    context,
  );

  const plan = planCluster(definition);
  const renderScript = scripts.scriptRenderer(plan, await templates.readTemplates(ports.files));
  const report = await assets.renderAssets(plan, renderScript, options.assetsDir, ports, {
    overwriteSecrets: options.overwriteSecrets ?? false,
    destroyCluster: options.destroyCluster,
    overwriteScripts: options.overwriteScripts,
    prune: options.prune ?? false,
    outsideFiles,
  });

  if (options.json) return printJson(report, terminal);
  if (options.quiet) return;
  const where = clusterArguments(path, options.assetsDir);
  printText(report, where, terminal);
  const isRunning =
    await ports.files.stat(join(options.assetsDir, assetPaths.cluster)) !== undefined;
  if (report.written.length > 0) terminal.err(safeLines(nextSteps(where, isRunning)));
}

function nextSteps(definition: string, isRunning: boolean): string[] {
  return [
    "Next:",
    `  hakube inspect ${definition}    # review what will run`,
    ...(isRunning ? [`  hakube apply ${definition}`] : [
      `  hakube preflight ${definition}  # check the machines`,
      `  hakube install ${definition}`,
    ]),
  ];
}

function printText(report: RenderReport, definition: string, terminal: Terminal): void {
  const { directory, written, unchanged, pruned, orphans, removedNodes, restricted, warnings } =
    report;
  for (const { path, mode } of restricted) {
    terminal.err(
      safe`warning: other users could read ${path}; changed its mode from ${mode} to 700\n`,
    );
  }
  for (const warning of warnings) terminal.err(safe`warning: ${warning}\n`);
  const isFirst = unchanged === 0 && written.every(({ change }) => change === "new");
  const byPath = isFirst ? [] : written.toSorted((a, b) => a.path < b.path ? -1 : 1);
  for (const { path, reason } of byPath.slice(0, maxListedFiles)) {
    terminal.err(safe`${directory}/${path}: ${reason}\n`);
  }
  if (byPath.length > maxListedFiles) {
    terminal.err(safe`... and ${byPath.length - maxListedFiles} more\n`);
  }
  for (const path of pruned) terminal.err(safe`${directory}/${path}: deleted\n`);
  for (const path of orphans) {
    terminal.err(safe`${directory}/${path}: no longer needed (to delete it, add --prune)\n`);
  }
  if (removedNodes.length > 0 && orphans.length > 0) {
    const names = removedNodes.join(" ");
    terminal.err(
      safe`  hint: if these nodes are still in the cluster: hakube reset ${definition} ${names}\n`,
    );
  }
  terminal.err(safe`wrote ${written.length} files to ${directory}, ${unchanged} unchanged\n`);
}

function printJson(report: RenderReport, terminal: Terminal): void {
  printDocument<typeof renderReportDocument>(terminal, { kind: "RenderReport", ...report });
}
