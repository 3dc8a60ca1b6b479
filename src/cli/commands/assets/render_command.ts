/** This folder has the commands that render, export and import the assets. */

import { type CommandUnknownOpts, Option } from "@commander-js/extra-typings";
import { join } from "node:path";
import type { RenderReport } from "../../../assets/render_assets.ts";
import { safe, safeLines } from "../../../safe_text.ts";
import { assetPaths } from "../../../spec/spec.ts";
import { formatCount } from "../../../text.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand } from "../../options.ts";
import { clusterArguments } from "../../output/error_report.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument, type Terminal, warn } from "../../output/terminal.ts";
import type { RenderFlags } from "../../session/prepare_render.ts";
import type { renderReportDocument } from "./assets_documents.ts";
import {
  approveRecipients,
  type RecipientFlags,
  showRecipients,
} from "../../session/approve_recipients.ts";

/** Longer lists of files are cut. */
const maxListedFiles = 40;

/** `hakube render DEFINITION` */
export function addRenderCommand(program: Program, context: CommandContext): void {
  const render = clusterCommand(program, "render", needs.render)
    .summary("generate the secrets and a boot script for each node")
    .description(
      "Generate the assets of a cluster: certificates, SSH keys, and a boot script for " +
        "each node.\n\n" +
        "Run this command again whenever you change the definition. It updates the scripts and keeps " +
        "existing secrets.",
    )
    .option(
      "--overwrite-secrets",
      "replace all secrets; if a cluster uses them, add --destroy-cluster",
    )
    .option(
      "--destroy-cluster <name>",
      "with --overwrite-secrets: name of the cluster, to confirm that you will lose access to it",
    )
    .option("--no-overwrite-scripts", "do not update existing boot scripts")
    .option("--prune", "delete files that the definition no longer needs")
    .option(
      "--allow-outside-files",
      "allow files that are not in the definition's directory",
    )
    .addHelpText("after", example("hakube render", "less assets/scripts/master0.sh"))
    .action(async (path, _options, command) => {
      await runRender(path, command.optsWithGlobals(), context);
    });
  addTeamOptions(render);
}

function addTeamOptions(render: CommandUnknownOpts): void {
  render
    .option(
      "--merge-secrets",
      "if you and a colleague have both changed keys in secrets.age, keep the changes of both",
    )
    .addOption(
      new Option(
        "--prefer <side>",
        "with --merge-secrets: whose key stays if you both changed the same one",
      ).choices([
        "mine",
        "theirs",
      ]).implies({ mergeSecrets: true }),
    )
    .addOption(
      new Option(
        "--take-secrets",
        "use the keys in the checked-out secrets.age, and keep a copy of this computer's",
      ).conflicts(["mergeSecrets", "prefer"]),
    )
    .option(
      "--remove-recipients",
      "confirm that secrets.age is deleted, because the definition has no recipients",
    );
}

type RenderCommandOptions = RenderFlags & RecipientFlags & {
  readonly destroyCluster?: string | undefined;
  readonly overwriteScripts: boolean;
  readonly prune?: true | undefined;
};

async function runRender(
  path: string,
  options: RenderCommandOptions,
  context: CommandContext,
): Promise<void> {
  const { ports, terminal } = context;
  const { prepareRender } = await import("../../session/prepare_render.ts");
  const { workspace: { definition: { recipients } }, write } = await prepareRender(
    path,
    options,
    context,
  );
  const where = clusterArguments(path, options.assetsDir);
  await showRecipients(recipients, where, context);
  // The first render has no keys yet that it could give away.
  const isFirst = (await ports.files.list(options.assetsDir).catch(() => [])).every((name) =>
    name === assetPaths.knownHosts || name === assetPaths.lock
  );
  await approveRecipients(recipients, options, isFirst, context);
  const report = await write({
    overwriteSecrets: options.overwriteSecrets ?? false,
    destroyCluster: options.destroyCluster,
    overwriteScripts: options.overwriteScripts,
    prune: options.prune ?? false,
  });
  await context.secrets.seal();

  const document = { kind: "RenderReport", ...report } as const;
  if (options.json) return printDocument<typeof renderReportDocument>(terminal, document);
  for (const warning of report.warnings) warn(terminal, warning);
  if (options.quiet) return;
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
  const { directory, written, unchanged, pruned, orphans, removedNodes, restricted } = report;
  for (const { path, mode } of restricted) {
    warn(terminal, `other users could read ${path}; changed its mode from ${mode} to 700`);
  }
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
  const count = formatCount(written.length, "file");
  terminal.err(safe`wrote ${count} to ${directory}, ${unchanged} unchanged\n`);
}
