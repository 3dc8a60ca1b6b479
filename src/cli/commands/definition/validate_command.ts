/**
 * This folder has the commands that need only a definition: they check it, or show it.
 */

import type { CheckedDefinition } from "../../../definition/check_definition.ts";
import { formatCount } from "../../../text.ts";
import { HakubeError } from "../../../errors.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";
import { safeLines } from "../../../safe_text.ts";
import { defaultDirectory, definitionName } from "../../../workspace/context.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { exitCodeOf, reportError, reportProblems } from "../../output/error_report.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument, type Terminal } from "../../output/terminal.ts";
import type { validationDocument } from "./definition_documents.ts";

/** `hakube validate DEFINITION...` */
export function addValidateCommand(program: Program, context: CommandContext): void {
  const { terminal } = context;
  program
    .command("validate")
    .summary("check a cluster definition and list all problems")
    .description("Check cluster definitions and list all problems with line and column.")
    .argument("<definition...>", "cluster definitions, or - for standard input")
    .option("--allow-two-masters", "allow two masters (less reliable than one)")
    .addHelpText("after", example("hakube validate", "hakube validate prod.yaml test.yaml"))
    .action(async (paths, { allowTwoMasters = false }, command) => {
      const { openWorkspace } = await import("../../../workspace/open.ts");
      const { json = false, quiet } = command.optsWithGlobals();
      const codes = [0];
      for (const path of paths) {
        const file = definitionName(path);
        try {
          const options = { allowTwoMasters, assetsDir: defaultDirectory(path, "assets") };
          const checked = await openWorkspace(path, needs.validate, options, context);
          if (json) printJson(file, checked, terminal);
          else if (!quiet) printText(file, checked, terminal);
        } catch (error) {
          // The next definition is checked too.
          if (!(error instanceof HakubeError)) throw error;
          reportError(error, terminal, { json, definition: quoteForShell(path) });
          codes.push(exitCodeOf(error));
        }
      }
      context.setExitCode(Math.max(...codes));
    });
}

function printText(file: string, checked: CheckedDefinition, terminal: Terminal): void {
  const { definition, warnings } = checked;
  reportProblems(file, warnings, terminal);
  const { clusterName, masters, workers, kubernetesVersion, etcdVersion } = definition;
  const nodes = `${formatCount(masters.length, "master")} and ${
    formatCount(workers.length, "worker")
  }`;
  terminal.err(safeLines([
    `${file} is valid: cluster "${clusterName}" with ${nodes}, Kubernetes ${kubernetesVersion}, ` +
    `etcd ${etcdVersion}`,
  ]));
}

function printJson(
  file: string,
  { definition, warnings }: CheckedDefinition,
  terminal: Terminal,
): void {
  const { clusterName, kubernetesVersion } = definition;
  printDocument<typeof validationDocument>(terminal, {
    kind: "Validation",
    file,
    valid: true,
    clusterName,
    kubernetesVersion,
    problems: warnings,
  });
}
