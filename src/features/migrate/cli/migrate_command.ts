/** This folder has the command `hakube migrate`, and prints its changes. */

import { dirname } from "node:path";
import { hasYamlName } from "../../../definition/file_format.ts";
import type { MigrationEdit } from "../migrate_definition.ts";
import { DefinitionError, type Problem } from "../../../errors.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";
import { safe, safeDocument } from "../../../safe_text.ts";
import type { CommandContext, GlobalOptions, Program } from "../../../cli/cli_context.ts";
import { reportProblems } from "../../../cli/output/error_report.ts";
import { example } from "../../../cli/output/help_configuration.ts";
import { printDocument, styled, type Terminal } from "../../../cli/output/terminal.ts";
import { parseOutputPath, writeOutput } from "../../../cli/output/write_output.ts";
import type { migrationDocument } from "./migrate_documents.ts";

/** `hakube migrate OLD` */
export function addMigrateCommand(program: Program, context: CommandContext): void {
  program
    .command("migrate")
    .summary("convert a hakube-installer definition to the current format")
    .description(
      "Convert a hakube-installer definition to the current format.\n\n" +
        "It lists all changes with their reasons. Comments, layout and the order of keys are " +
        "kept where possible.",
    )
    .argument("<old>", "old definition, or - for standard input")
    .option("-o, --output <file>", "write to this file instead of standard output")
    .option("--force", "with --output: replace the file if it exists")
    .addHelpText(
      "after",
      example(
        "hakube migrate old.json --output cluster.json",
        "hakube validate cluster.json",
      ),
    )
    .action(async (path, _options, command) => {
      await runMigrate(path, command.optsWithGlobals(), context);
    });
}

interface MigrateOptions extends GlobalOptions {
  readonly output?: string | undefined;
  readonly force?: true | undefined;
}

interface MigrationResult {
  readonly text: string;
  readonly changes: readonly MigrationEdit[];
  /** Errors in the new text that the user has to fix. */
  readonly remaining: readonly Problem[];
  /** Name of the new file, for error messages. */
  readonly file: string;
}

async function runMigrate(
  path: string,
  options: MigrateOptions,
  context: CommandContext,
): Promise<void> {
  const { ports, readInput, terminal } = context;
  const output = options.output === undefined ? undefined : parseOutputPath(options.output);
  const [load, { migrateDefinition }, { jsoncToYaml }, { releaseCatalog }, { bundledHooks }] =
    await Promise.all([
      import("../../../workspace/load_definition.ts"),
      import("../migrate_definition.ts"),
      import("../../../definition/jsonc_to_yaml.ts"),
      import("../../../spec/release_catalog.ts"),
      import("../../../assets/templates.ts"),
    ]);
  const old = await load.readDefinitionText(path, ports.files, readInput);
  const deps = { releases: releaseCatalog, bundledHooks };
  const migration = migrateDefinition(old.text, old.file, deps);
  const file = output ?? "standard output";
  const toYaml = hasYamlName(file) && !hasYamlName(old.file);
  const text = toYaml ? jsoncToYaml(migration.text) : migration.text;
  // YAML comments start with # too.
  const changes = migration.changes.filter(({ subject }) => !toYaml || subject !== "comments");
  const directory = output === undefined ? old.directory : dirname(output);
  const remaining = await findErrors(() =>
    load.checkDefinitionText({ text, file, directory }, ports, {
      allowTwoMasters: false,
      changesSettings: true,
    })
  );
  const result: MigrationResult = { text, changes, remaining, file };
  if (output !== undefined) {
    await writeOutput(ports.files, output, text, { mode: 0o644, force: options.force ?? false });
  }
  if (options.json) printJson(result, output, terminal);
  else if (output === undefined) terminal.out(safeDocument(text));
  if (!options.json && !options.quiet) printText(result, old.file, output, terminal);
}

/** Returns the errors of a check, without warnings. */
async function findErrors(check: () => Promise<unknown>): Promise<Problem[]> {
  try {
    await check();
    return [];
  } catch (error) {
    if (!(error instanceof DefinitionError)) throw error;
    return error.problems.filter(({ severity }) => severity === "error");
  }
}

function printText(
  { changes, remaining, file }: MigrationResult,
  old: string,
  output: string | undefined,
  terminal: Terminal,
): void {
  const isCurrent = changes.every(({ kind }) => kind === "note");
  terminal.err(
    isCurrent
      ? remaining.length === 0
        ? safe`${old} is already in the current format\n`
        : safe`found nothing to convert in ${old}\n`
      : safe`${old} was converted. Changes, most important first:\n`,
  );
  for (const { subject, what, why } of changes) {
    terminal.err(safe`${styled(terminal, "bold", `${subject}:`)} ${what}\n  why: ${why}\n`);
  }
  if (remaining.length > 0) terminal.err(safe`You still have to fix:\n`);
  reportProblems(file, remaining, terminal);
  if (output !== undefined) {
    terminal.err(safe`wrote ${output}\nNext: hakube validate ${quoteForShell(output)}\n`);
  }
}

function printJson(
  { text, changes, remaining }: MigrationResult,
  output: string | undefined,
  terminal: Terminal,
): void {
  printDocument<typeof migrationDocument>(terminal, {
    kind: "Migration",
    changes,
    remaining,
    ...(output === undefined ? { text } : { path: output }),
  });
}
