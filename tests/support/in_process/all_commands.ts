import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import type { CommandContext } from "../../../src/cli/cli_context.ts";
import { buildProgram } from "../../../src/cli/program.ts";
import { FakeTerminal } from "../fakes/fake_terminal.ts";

/** Every command that does something, by its words. Tables of tests take their rows from here. */
export function allCommands(): Map<string, CommandUnknownOpts> {
  const below = (parent: CommandUnknownOpts, start: string): [string, CommandUnknownOpts][] =>
    parent.commands.flatMap((command) =>
      command.commands.length > 0
        ? below(command, `${start}${command.name()} `)
        : [[start + command.name(), command]]
    );
  const context = { terminal: new FakeTerminal() } as unknown as CommandContext;
  return new Map(below(buildProgram(context), ""));
}
