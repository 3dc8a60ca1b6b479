import {
  type CommandUnknownOpts,
  Help,
  Option,
  type OutputConfiguration,
} from "@commander-js/extra-typings";
import picocolors from "picocolors";

const { bold, cyan } = picocolors.createColors(true);

/** Longer lines are hard to read, even in a wide window. */
const maxWidth = 100;

/** If fewer columns are left for descriptions, they go below the options. */
const minDescriptionWidth = 20;

/** {@link helpConfiguration} lists it with the global options. */
export const helpOption = new Option("-h, --help", "show this help");

/** The heading of options without a group. */
const ungrouped = "Options:";

/** Formats a heading in help texts. */
export function styledTitle(title: string): string {
  return bold(title);
}

type Section = readonly [heading: string, items: readonly string[]];

/** The layout of help texts. Commander removes the colors if necessary, and sets the width of the window. */
export const helpConfiguration: Partial<Help> = {
  showGlobalOptions: true,
  minWidthToWrap: minDescriptionWidth,
  formatItem(this: Help, term, termWidth, description, helper) {
    const width = this.helpWidth ?? 80;
    const fits = width - termWidth - 4 >= minDescriptionWidth;
    if (fits || !description) {
      return Help.prototype.formatItem.call(this, term, termWidth, description, helper);
    }
    // In a narrow window, the description goes below the term.
    const lines = helper.boxWrap(description, width - 6).replaceAll("\n", "\n      ");
    return `  ${term}\n      ${lines}`;
  },
  prepareContext(this: Help, { helpWidth = 80 }) {
    this.helpWidth = Math.min(helpWidth, maxWidth);
  },
  // No arguments in the list of commands. The help of each command has them.
  subcommandTerm: (command) => command.name(),
  visibleOptions: (command) =>
    command.parent === null ? [...visibleOptions(command), helpOption] : visibleOptions(command),
  visibleGlobalOptions: globalOptions,
  // Commands get the definition in the current directory if none is named. Other names of a command are not shown.
  commandUsage(this: Help, command) {
    return Help.prototype.commandUsage.call(this, command)
      .replace(/<(definition(?:\.\.\.)?)>/, "[$1]").replace(/\|\S+/, "");
  },
  argumentDescription(this: Help, argument) {
    const description = Help.prototype.argumentDescription.call(this, argument);
    return argument.name() === "definition"
      ? `${description} (default: cluster.yaml or cluster.json)`
      : description;
  },
  styleTitle: styledTitle,
  styleOptionText: (option) => cyan(option),
  styleSubcommandText: (command) => cyan(command),
  styleArgumentText: (argument) => cyan(argument),
  formatHelp: helpText,
};

/** Lists the most specific parts first: commands, arguments, own options, shared options, global options. */
function helpText(command: CommandUnknownOpts, helper: Help): string {
  const usage = `${helper.styleTitle("Usage:")} ${helper.styleUsage(helper.commandUsage(command))}`;
  const description = helper.boxWrap(helper.commandDescription(command), helper.helpWidth ?? 80);
  const sections = [
    ...commandSections(command, helper),
    argumentSection(command, helper),
    ...optionSections(command, helper),
    optionSection(
      "Global options:",
      helper.visibleGlobalOptions(command),
      command,
      helper,
    ),
  ];
  const lists = sections.flatMap(([heading, items]) =>
    helper.formatItemList(heading, [...items], helper)
  );
  return [usage, "", description, "", ...lists].join("\n");
}

function commandSections(command: CommandUnknownOpts, helper: Help): Section[] {
  const width = helper.padWidth(command, helper);
  const groups = Map.groupBy(
    helper.visibleCommands(command),
    (subcommand) => subcommand.helpGroup() || "Commands:",
  );
  return [...groups].map(([heading, commands]) => [
    heading,
    commands.map((subcommand) => {
      const term = helper.styleSubcommandTerm(helper.subcommandTerm(subcommand));
      return helper.formatItem(term, width, helper.subcommandDescription(subcommand), helper);
    }),
  ]);
}

function argumentSection(command: CommandUnknownOpts, helper: Help): Section {
  const width = helper.padWidth(command, helper);
  return [
    "Arguments:",
    helper.visibleArguments(command).map((argument) => {
      const term = helper.styleArgumentTerm(helper.argumentTerm(argument));
      return helper.formatItem(term, width, helper.argumentDescription(argument), helper);
    }),
  ];
}

function optionSections(command: CommandUnknownOpts, helper: Help): Section[] {
  const groups = Map.groupBy(
    helper.visibleOptions(command),
    ({ helpGroupHeading }) => helpGroupHeading ?? ungrouped,
  );
  const isShared = ([heading]: readonly [string, unknown]) => heading === ungrouped ? 0 : 1;
  return [...groups].toSorted((one, other) => isShared(one) - isShared(other))
    .map(([heading, options]) => optionSection(heading, options, command, helper));
}

function optionSection(
  heading: string,
  options: readonly Option[],
  command: CommandUnknownOpts,
  helper: Help,
): Section {
  const width = helper.padWidth(command, helper);
  return [
    heading,
    options.map((option) => {
      const term = helper.styleOptionTerm(helper.optionTerm(option));
      return helper.formatItem(term, width, helper.optionDescription(option), helper);
    }),
  ];
}

function visibleOptions(command: CommandUnknownOpts): Option[] {
  return command.options.filter(({ hidden }) => !hidden);
}

/**
 * Returns the options that all commands have. `--version` belongs to hakube itself. A command can describe an option in
 * its own way.
 */
function globalOptions(command: CommandUnknownOpts): Option[] {
  const { parent } = command;
  if (parent === null) return [];
  const own = ["--version", ...command.options.map(({ long }) => long)];
  const shared = parent.parent === null
    ? [...visibleOptions(parent), helpOption]
    : globalOptions(parent);
  return shared.filter(({ long }) => !own.includes(long));
}

/** Formats the examples at the end of a help text. */
export function example(...lines: string[]): string {
  return [`\n${styledTitle("Example:")}`, ...lines.map((line) => `  ${line}`)].join("\n");
}

/** For text that is not shown in this terminal. */
export const plainOutput: OutputConfiguration = {
  getOutHelpWidth: () => 80,
  getOutHasColors: () => false,
};

/** Returns the complete output of `--help`. */
export function captureHelp(command: CommandUnknownOpts, overrides: OutputConfiguration): string {
  let text = "";
  const output = command.configureOutput();
  command.configureOutput({ ...overrides, writeOut: (part) => text += part }).outputHelp();
  command.configureOutput(output);
  return text;
}
