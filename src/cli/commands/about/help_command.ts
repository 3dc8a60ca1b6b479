/**
 * This folder has the commands about hakube itself: its help, its version and the completion for shells.
 */

import {
  Argument,
  type CommandUnknownOpts,
  type OutputConfiguration,
} from "@commander-js/extra-typings";
import { didYouMean } from "../../../definition/suggest.ts";
import { UsageError } from "../../../errors.ts";
import { safeDocument } from "../../../safe_text.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { otherCommandHint } from "../../output/command_hints.ts";
import { captureHelp, example, plainOutput, styledTitle } from "../../output/help_configuration.ts";
import { printDocument } from "../../output/terminal.ts";
import { helpTopics } from "../../reference/help_topics.ts";
import type { helpDocument } from "./about_documents.ts";
import { findCommand } from "./complete.ts";

/** `hakube help [COMMAND | TOPIC]` */
export function addHelpCommand(program: Program, { terminal }: CommandContext): void {
  const topics = Object.entries(helpTopics).map(([name, summary]) =>
    `  ${name.padEnd(13)}${summary}\n`
  );
  program
    .helpCommand(false)
    .command("help")
    .summary("show help for a command or topic")
    .description("Show help for a command or topic.")
    .addArgument(new Argument("[topic...]", "name of a command or of a topic below"))
    .addHelpText("after", `\n${styledTitle("Topics:")}\n${topics.join("").trimEnd()}`)
    .addHelpText("after", example("hakube help install", "hakube help definition | less"))
    .action(async (names, _options, command) => {
      const { json } = command.optsWithGlobals();
      const text = await helpText(program, names, json ? plainOutput : {});
      if (!json) return terminal.out(safeDocument(text));
      printDocument<typeof helpDocument>(terminal, { kind: "Help", name: names.join(" "), text });
    });
}

/** @throws UsageError when there is neither such a command nor such a topic */
async function helpText(
  program: Program,
  names: readonly string[],
  overrides: OutputConfiguration,
): Promise<string> {
  const [name = ""] = names;
  if (names.length === 1 && Object.hasOwn(helpTopics, name)) {
    return await topicText(name, { ...program.configureOutput(), ...overrides });
  }
  let command: CommandUnknownOpts = program;
  for (const name of names) {
    const below = findCommand(command, name);
    if (below === undefined) throw unknownNameError(command, name, program);
    command = below;
  }
  return captureHelp(command, overrides);
}

function unknownNameError(parent: CommandUnknownOpts, name: string, program: Program): UsageError {
  const commands = parent.createHelp().visibleCommands(parent).map((each) => each.name());
  const known = parent === program ? [...commands, ...Object.keys(helpTopics)] : commands;
  return new UsageError(`there is no command or topic "${name}"`, [
    otherCommandHint(name) ?? didYouMean(name, [...new Set(known)]),
  ]);
}

async function topicText(
  topic: string,
  { getOutHelpWidth, getOutHasColors }: OutputConfiguration,
): Promise<string> {
  const [{ topicPages }, { terminalPage }] = await Promise.all([
    import("../../reference/pages/topic_pages.ts"),
    import("../../reference/terminal_page.ts"),
  ]);
  const page = topicPages().find(({ name }) => name === topic);
  if (page === undefined) throw new Error(`the topic ${topic} has no page`);
  return terminalPage(page, {
    width: getOutHelpWidth?.() ?? 80,
    color: getOutHasColors?.() ?? false,
  });
}
