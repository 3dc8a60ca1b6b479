import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import type { CommandContext } from "../../src/cli/cli_context.ts";
import { buildProgram } from "../../src/cli/program.ts";
import { type SafeText } from "../../src/safe_text.ts";
import { generatedNote, table } from "./markdown.ts";
import { definitionMeaning, findSharedOptions, optionsOf, shortenHelp } from "./shared_options.ts";

/** Width of the help texts, independent of the terminal. */
const helpWidth = 100;

/** Creates `docs/reference/commands.md`, which contains the help of all commands. */
export function commandsReference(): string {
  let output = "";
  const program = buildProgram(stubContext((text) => output += text));
  const helpOf = (command: CommandUnknownOpts): string => {
    output = "";
    command.configureOutput({ getOutHelpWidth: () => helpWidth }).outputHelp();
    return output.trim();
  };
  const global = optionsOf(helpOf(program));
  const commands = sections(program).map(({ title, command }) => ({
    title,
    help: helpOf(command),
  }));
  const shared = findSharedOptions(commands.map(({ help }) => help), global);
  const definition = commands.map(({ help }) => definitionMeaning(help)).find(Boolean);
  return [
    "# Commands",
    generatedNote("src/cli/"),
    "This page contains the `--help` text of every command. Commands print data to standard output, " +
    "and messages to standard error. See also the [exit codes](exit-codes.md) and the " +
    "[cluster definition](definition.md).",
    fenced(helpOf(program)),
    "## Shared options",
    `Unless a command describes it, the argument \`definition\` is the ${definition}.`,
    "Commands accept the options above, unless they have their own with the same name. " +
    "Each command below lists which of these options it also has:",
    table(["option", "meaning"], shared.map(({ flags, meaning }) => [`\`${flags}\``, meaning])),
    ...commands.flatMap(({ title, help }) => {
      const { text, sharedNames } = shortenHelp(help, global, shared);
      const names = sharedNames.length === shared.length
        ? "[all](#shared-options)"
        : sharedNames.map((name) => `\`${name}\``).join(", ");
      // Subcommands have their own sections.
      const own = text.replace(/^Commands:\n(?: .*\n)+\n/m, "");
      return [title, fenced(own), ...names === "" ? [] : [`Shared options: ${names}`]];
    }),
  ].join("\n\n") + "\n";
}

interface Section {
  readonly title: string;
  readonly command: CommandUnknownOpts;
}

/** Returns the subcommands of a command, sorted by name, each followed by its own subcommands. */
function sections(parent: CommandUnknownOpts, name = "hakube", level = "##"): Section[] {
  return parent.createHelp().visibleCommands(parent)
    .toSorted((one, other) => one.name() < other.name() ? -1 : 1)
    .flatMap((command) => {
      const fullName = `${name} ${command.name()}`;
      const title = `${level} ${fullName}`;
      return [{ title, command }, ...sections(command, fullName, `${level}#`)];
    });
}

/**
 * Creates a context for reading the program's help and options. It cannot run commands.
 * @param out receives standard output
 */
export function stubContext(out: (text: string) => void): CommandContext {
  const terminal = {
    out: (text: SafeText) => out(String(text)),
    err: () => {},
    color: false,
    outColor: false,
    window: () => undefined,
    setCursor: () => {},
    isOutOpen: true,
    failure: undefined,
  };
  const context = new Proxy({}, {
    get: (_target, name) => {
      throw new Error(`help must not use the context, but it reads ${String(name)}`);
    },
  });
  return {
    ...context as CommandContext,
    terminal,
    commandLine: "",
    directories: () => ({ definition: ".", snapshots: "snapshots" }),
    setExitCode: () => {},
  };
}

function fenced(text: string): string {
  return `\`\`\`text\n${text}\n\`\`\``;
}
