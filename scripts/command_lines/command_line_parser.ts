import { CommanderError, type CommandUnknownOpts } from "@commander-js/extra-typings";
import { parseWords } from "../../src/cli/commands/about/complete.ts";
import { buildProgram } from "../../src/cli/program.ts";
import { hasDefinitionName } from "../../src/definition/file_format.ts";
import { UsageError } from "../../src/errors.ts";
import { stubContext } from "../reference/commands_reference.ts";

/** Errors to ignore in prose, where a command may lack arguments: `hakube etcd snapshot`. */
const incomplete = /^missing required argument |argument missing$|is invalid/;

/** Parses command lines with hakube's own parser, without running them. */
export class CommandLineParser {
  readonly #program = buildProgram(stubContext(() => {}), () => {});

  constructor() {
    disableActions(this.#program);
  }

  /**
   * Returns hakube's error message for a command line, or undefined if it is valid.
   * @param args without the program's name
   * @param isPartial arguments may be missing, or be placeholders such as `SHELL`
   */
  findError(args: readonly string[], isPartial = false): string | undefined {
    try {
      this.#program.parse(args, { from: "user" });
      return undefined;
    } catch (error) {
      // Only help and version end in this way.
      if (error instanceof CommanderError) return undefined;
      if (!(error instanceof UsageError)) throw error;
      // Without a definition, a command uses the one in the current directory.
      if (error.message.startsWith("missing required argument") && this.#lacksDefinition(args)) {
        return this.findError([...args, "cluster.json"], isPartial);
      }
      return isPartial && incomplete.test(error.message) ? undefined : error.message;
    }
  }

  #lacksDefinition(args: readonly string[]): boolean {
    const { command, positionals } = parseWords(this.#program, [...args, ""]);
    return command.registeredArguments[0]?.name() === "definition" &&
      !positionals.some(hasDefinitionName);
  }
}

function disableActions({ commands }: CommandUnknownOpts): void {
  for (const command of commands) {
    if (command.commands.length === 0) command.action(() => {});
    disableActions(command);
  }
}
