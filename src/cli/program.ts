/**
 * This folder is the command line. It parses arguments, prints and asks, and leaves decisions about a cluster to the
 * folders below it.
 */

import { CommanderError, type CommandUnknownOpts } from "@commander-js/extra-typings";
import { quote } from "../text.ts";
import { exitCodes, UsageError } from "../errors.ts";
import { addAdoptCommand } from "../features/adopt/cli/adopt_command.ts";
import { addDrillCommand } from "../features/drill/cli/drill_command.ts";
import { addInitCommand } from "../features/init/cli/init_command.ts";
import { addInspectCommand } from "../features/inspect/cli/inspect_command.ts";
import { addMigrateCommand } from "../features/migrate/cli/migrate_command.ts";
import { addRecoverCommand } from "../features/recover/cli/recover_command.ts";
import { addSupportCommand } from "../features/support/cli/support_command.ts";
import { safeDocument, safeLines } from "../safe_text.ts";
import { hakubeVersion } from "../version.ts";
import { hidePrivateKey } from "../workspace/secrets/hidden_keys.ts";
import { type CliContext, type CommandContext, commandLine, type Program } from "./cli_context.ts";
import { addCompletionsCommand } from "./commands/about/completions_command.ts";
import { withDefaultDefinition } from "./commands/about/default_definition.ts";
import { addHelpCommand } from "./commands/about/help_command.ts";
import { addManCommand } from "./commands/about/man_command.ts";
import { addVersionCommand } from "./commands/about/version_command.ts";
import { addKnownHostsCommand } from "./commands/access/known_hosts_command.ts";
import { addKubeconfigCommand } from "./commands/access/kubeconfig_command.ts";
import { addSshCommand } from "./commands/access/ssh_command.ts";
import { addTunnelCommand } from "./commands/access/tunnel_command.ts";
import { addUserDataCommand } from "./commands/access/user_data_command.ts";
import { addAddonsCommand } from "./commands/addons/addons_command.ts";
import { addApplyCommand } from "./commands/apply_command.ts";
import { addAssetsCommand } from "./commands/assets/assets_command.ts";
import { addRenderCommand } from "./commands/assets/render_command.ts";
import { addCancelCommand } from "./commands/cancel/cancel_command.ts";
import { addCertsCommand } from "./commands/certs/certs_command.ts";
import { addSchemaCommand } from "./commands/definition/schema_command.ts";
import { addShowCommand } from "./commands/definition/show_command.ts";
import { addValidateCommand } from "./commands/definition/validate_command.ts";
import { addDiffCommand } from "./commands/diff/diff_command.ts";
import { addEtcdCommand } from "./commands/etcd/etcd_command.ts";
import { addImagesCommand } from "./commands/images/images_command.ts";
import { addInstallCommand } from "./commands/install_command.ts";
import { addLogsCommand } from "./commands/logs/logs_command.ts";
import { addPackCommand } from "./commands/pack/pack_command.ts";
import { addPreflightCommand } from "./commands/preflight/preflight_command.ts";
import { addRebootCommand } from "./commands/reboot_command.ts";
import { addResetCommand } from "./commands/reset_command.ts";
import { addRollbackCommand } from "./commands/rollback/rollback_command.ts";
import { addRotateCommand } from "./commands/rotate_command.ts";
import { addStatusCommand, statusReport } from "./commands/status/status_command.ts";
import { addUpgradeCommand } from "./commands/upgrade_command.ts";
import { addVerifyCommand } from "./commands/verify/verify_command.ts";
import {
  addFileOptions,
  addNeededOptions,
  ConfigurableCommand,
  needsOf,
  runsProgram,
} from "./options.ts";
import {
  clusterArguments,
  type ErrorReportOptions,
  exitCodeOf,
  printWarning,
  reportError,
} from "./output/error_report.ts";
import { example, helpConfiguration } from "./output/help_configuration.ts";
import { assertJsonNames, selectedJsonNames } from "./output/json_names.ts";
import { convertDocuments, type Terminal, withJsonNames } from "./output/terminal.ts";
import { helpTopics } from "./reference/help_topics.ts";
import {
  definitionOfAssets,
  setDefaultDirectories,
  workingDirectories,
} from "./session/cluster_directories.ts";
import { parseWords } from "./commands/about/complete.ts";
import { CommandSecrets } from "../workspace/secrets/command_secrets.ts";
import { Questions } from "./session/questions.ts";

/**
 * Runs hakube's command line.
 * @param args without the program's name
 * @returns the exit code, see `src/errors.ts`
 */
export async function runProgram(args: readonly string[], context: CliContext): Promise<number> {
  const noColor = args.includes("--no-color") || Boolean(context.environment("NO_COLOR"));
  const terminal = withJsonNames(
    context.openTerminal(noColor),
    selectedJsonNames(context.environment),
  );
  const environment = (name: string): string | undefined => {
    const value = context.environment(name);
    return value && hidePrivateKey(value);
  };
  const own = args.includes("--") ? args.indexOf("--") : args.length;
  const words = args.map((word, index) => index < own ? hidePrivateKey(word) : word);
  const code = await runCommand(words.length === 0 ? ["--help"] : words, {
    ...context,
    environment,
  }, terminal);
  const { failure } = terminal;
  if (failure === undefined) return code;
  // Always as text: with --json, the JSON document is what could not be written.
  reportError(failure, terminal, { json: false });
  return code === 0 ? exitCodeOf(failure) : code;
}

async function runCommand(
  args: readonly string[],
  cliContext: CliContext,
  plainTerminal: Terminal,
): Promise<number> {
  const format = documentFormat(args);
  const json = format !== undefined;
  const questions = new Questions(cliContext);
  const formatted = format === "yaml" ? await yamlTerminal(plainTerminal) : plainTerminal;
  const terminal = questions.watch(formatted);
  let code = 0;
  let definition: string | undefined;
  let directories = workingDirectories;
  const lastWords = new Map<string, () => void>();
  const secrets = new CommandSecrets(cliContext, (one) => printWarning(one, terminal, definition));
  const context: CommandContext = {
    ...cliContext,
    ports: { ...cliContext.ports, files: secrets.files, prompter: questions.prompter },
    terminal,
    questions,
    secrets,
    needs: () => secrets.needs,
    identityFile: () => secrets.identityFile,
    commandLine: commandLine(args),
    directories: () => directories,
    atEnd: (subject, print) => lastWords.set(subject, print),
    setExitCode: (value) => code = value,
  };
  const program = buildProgram(context, json ? () => {} : undefined)
    .hook("preAction", async (program, command) => {
      questions.configure(program.opts());
      applyOutput(program, command, json);
      const path = definitionArgument(command) ?? await definitionOfAssets(command, context);
      if (path === undefined) return;
      directories = await setDefaultDirectories(command, path, context);
      const assetsDir = command.getOptionValue("assetsDir") as string | undefined;
      definition = clusterArguments(path, assetsDir);
    })
    .hook("preAction", (_, command) => secrets.open(needsOf(command), command.optsWithGlobals()));
  try {
    await parseAndRun(program, args, json, context);
    return code;
  } catch (error) {
    await secrets.explain(error);
    return reportFailure(error, terminal, { json, definition });
  } finally {
    for (const print of lastWords.values()) print();
    for (const line of await secrets.close(directories.definition)) terminal.err(safeLines([line]));
  }
}

async function parseAndRun(
  program: Program,
  args: readonly string[],
  json: boolean,
  context: CommandContext,
): Promise<void> {
  if (json) assertJsonNames(context.environment);
  const words = await withDefaultDefinition(program, withVersionValue(program, args), context);
  await program.parseAsync(words, { from: "user" });
}

/** @returns the exit code */
function reportFailure(error: unknown, terminal: Terminal, options: ErrorReportOptions): number {
  const { json } = options;
  // On a full disk, the seal fails after the write. The first error says more.
  if (error instanceof Error && "suppressed" in error) {
    return reportFailure(error.suppressed, terminal, options);
  }
  if (!(error instanceof CommanderError)) {
    reportError(error, terminal, options);
    return exitCodeOf(error);
  }
  // commander throws for --help and --version too. If a subcommand is missing, it has printed the help, except with --json.
  if (error.exitCode === 0) return 0;
  if (json) reportError(new UsageError("no command was given"), terminal, { json });
  return exitCodes.usage;
}

/** commander takes `--version` for that of hakube wherever it stands, but leaves `--version=V` to the command. */
function withVersionValue(program: CommandUnknownOpts, args: readonly string[]): readonly string[] {
  const index = args.indexOf("--version");
  if (index < 0) return args;
  const { command } = parseWords(program, [...args.slice(0, index), ""]);
  const takesValue = command.options.some(({ long, required }) => long === "--version" && required);
  return takesValue ? args.toSpliced(index, 2, `--version=${args[index + 1] ?? ""}`) : args;
}

/** The cluster definition that the user named, if the command takes one. */
function definitionArgument(
  { registeredArguments, processedArgs }: CommandUnknownOpts,
): string | undefined {
  const index = registeredArguments.findIndex((argument) => argument.name() === "definition");
  const path: unknown = processedArgs[index];
  return typeof path === "string" ? path : undefined;
}

/**
 * Finds `--json`, `--output json` and `--output yaml` before the command line is parsed, because errors in it have the
 * same format. Arguments after `--` belong to another program.
 */
function documentFormat(args: readonly string[]): "json" | "yaml" | undefined {
  const end = args.indexOf("--");
  const own = end < 0 ? args : args.slice(0, end);
  const [, format] = /(?:^|\0)(?:-[a-z]*o\0?|--output[=\0])(json|yaml)(?:\0|$)/
    .exec(own.join("\0")) ?? [];
  if (format === "yaml") return format;
  return format === "json" || own.includes("--json") ? "json" : undefined;
}

async function yamlTerminal(terminal: Terminal): Promise<Terminal> {
  const { jsoncToYaml } = await import("../definition/jsonc_to_yaml.ts");
  return convertDocuments(terminal, jsoncToYaml);
}

/** `--output` names a format, or the file that a command writes. @throws UsageError for anything else */
function applyOutput(program: Program, command: CommandUnknownOpts, json: boolean): void {
  const { output } = program.opts();
  if (output !== undefined && runsProgram(command)) {
    throw new UsageError(`hakube ${command.name()} has no option --output`, [
      "if it belongs to the command on the node, write -- before that command",
    ]);
  }
  if (json) program.setOptionValue("json", true);
  if (output === "json" || output === "yaml") program.setOptionValue("output", undefined);
  else if (output !== undefined && !command.options.some(({ long }) => long === "--output")) {
    throw new UsageError(`--output ${quote(output)} is not a valid format`, [
      "use json or yaml; to write a file, add >FILE",
    ]);
  }
}

/**
 * Builds the program with all its commands. Their code is loaded only when they run.
 * @param printError prints the help of a command whose subcommand is missing
 */
export function buildProgram(
  context: CommandContext,
  printError: (text: string) => void = (text) => context.terminal.err(safeDocument(text)),
): Program {
  const { terminal } = context;
  const program: Program = new ConfigurableCommand("hakube")
    .description(
      "Install highly available Kubernetes clusters on your own machines over SSH. You can review " +
        "every script before it runs.",
    )
    .version(hakubeVersion, "-V, --version", "show the version")
    .option("-o, --output <format>", "print json or yaml")
    .option("--json", "the same as --output json (long-running commands print one event per line)")
    .option("-q, --quiet", "print errors only")
    .option("-v, --verbose", "print more details, such as the output of every step")
    .option("--no-color", "disable colors (or set NO_COLOR)")
    .option("--no-input", "never ask questions, as without a terminal")
    .option(
      "-i, --interactive",
      "ask even before a first installation, and stop without a terminal",
    )
    .exitOverride()
    .showSuggestionAfterError()
    .configureOutput({
      writeOut: (text) => terminal.out(safeDocument(text)),
      writeErr: printError,
      getOutHasColors: () => terminal.outColor,
      getErrHasColors: () => terminal.color,
    })
    .configureHelp(helpConfiguration)
    .helpOption("-h, --help", "show this help")
    .addHelpText(
      "after",
      example("hakube init", "hakube render", "hakube install") +
        "\n\nFor details, run hakube help <command> or hakube help <topic>.\n" +
        `Topics: ${Object.keys(helpTopics).join(", ")}`,
    );
  addCommands(program, context);
  addFileOptions(program);
  addNeededOptions(program);
  return program;
}

/** Adds the commands in the order in which the help lists them. */
function addCommands(program: Program, context: CommandContext): void {
  program.commandsGroup("Installation:");
  addInitCommand(program, context);
  addAddonsCommand(program, context);
  addValidateCommand(program, context);
  addShowCommand(program, context);
  addRenderCommand(program, context);
  addDiffCommand(program, context);
  addInspectCommand(program, context);
  addImagesCommand(program, context);
  addPackCommand(program, context);
  addPreflightCommand(program, context);
  addInstallCommand(program, context);
  addUserDataCommand(program, context);
  addAdoptCommand(program, context);
  addMigrateCommand(program, context);
  program.commandsGroup("Access:");
  addKubeconfigCommand(program, context);
  addTunnelCommand(program, context);
  addSshCommand(program, context);
  addKnownHostsCommand(program, context);
  program.commandsGroup("Monitoring and tests:");
  addStatusCommand(program, context);
  addVerifyCommand(program, context);
  addDrillCommand(program, context);
  addLogsCommand(program, context);
  addSupportCommand(program, context, statusReport);
  program.commandsGroup("Maintenance:");
  addApplyCommand(program, context);
  addUpgradeCommand(program, context);
  addRollbackCommand(program, context);
  addRebootCommand(program, context);
  addCertsCommand(program, context);
  addRotateCommand(program, context);
  addResetCommand(program, context);
  addCancelCommand(program, context);
  program.commandsGroup("Backup and restore:");
  addEtcdCommand(program, context);
  addRecoverCommand(addAssetsCommand(program, context), context);
  program.commandsGroup("Other commands:");
  addHelpCommand(program, context);
  addCompletionsCommand(program, context);
  addManCommand(program, context);
  addSchemaCommand(program, context);
  addVersionCommand(program, context);
  // `hakube help COMMAND SUBCOMMAND` replaces the help commands that commander adds to each command.
  for (const command of program.commands) command.helpCommand(false);
}
