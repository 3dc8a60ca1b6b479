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

/** `hakube help [COMMAND | TOPIC | definition KEY]` */
export function addHelpCommand(program: Program, { terminal }: CommandContext): void {
  const topics = Object.entries(helpTopics).map(([name, summary]) =>
    `  ${name.padEnd(13)}${summary}\n`
  );
  program
    .helpCommand(false)
    .command("help")
    .summary("show help for a command or topic")
    .description(
      "Show help for a command or topic. After the topic definition, you can name one key.",
    )
    .addArgument(new Argument("[topic...]", "name of a command or of a topic below"))
    .addHelpText("after", `\n${styledTitle("Topics:")}\n${topics.join("").trimEnd()}`)
    .addHelpText(
      "after",
      example(
        "hakube help install",
        "hakube help definition | less",
        "hakube help definition etcd.quotaBytes",
      ),
    )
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
  const [name = "", ...keyParts] = names;
  const isTopic = Object.hasOwn(helpTopics, name);
  // `assets` is a topic and a command. Further words name one of its subcommands.
  if (isTopic && (keyParts.length === 0 || findCommand(program, name) === undefined)) {
    return await topicText(name, keyParts, { ...program.configureOutput(), ...overrides });
  }
  let command: CommandUnknownOpts = program;
  for (const name of names) {
    const below = findCommand(command, name);
    if (below === undefined) throw await unknownNameError(command, names, name, program);
    command = below;
  }
  return captureHelp(command, overrides);
}

/** @param name the first of the names that is unknown */
async function unknownNameError(
  parent: CommandUnknownOpts,
  names: readonly string[],
  name: string,
  program: Program,
): Promise<UsageError> {
  const { keyNames } = await import("../../reference/pages/key_page.ts");
  const commands = parent.createHelp().visibleCommands(parent).map((each) => each.name());
  const known = parent === program ? [...commands, ...Object.keys(helpTopics)] : commands;
  const key = names.join(".");
  const keyHint = keyNames().includes(key)
    ? `for the key of a definition: hakube help definition ${key}`
    : undefined;
  return new UsageError(`there is no command or topic "${name}"`, [
    keyHint ?? otherCommandHint(name) ?? didYouMean(name, [...new Set(known)]),
  ]);
}

/** @param keyParts the words after the topic, which name a key of the definition */
async function topicText(
  topic: string,
  keyParts: readonly string[],
  { getOutHelpWidth, getOutHasColors }: OutputConfiguration,
): Promise<string> {
  if (keyParts.length > 0 && topic !== "definition") {
    throw new UsageError(`the topic "${topic}" is one page, and takes no further word`, [
      `to read it: hakube help ${topic}`,
    ]);
  }
  const [{ topicPages }, { keyPage }, { terminalPage }] = await Promise.all([
    import("../../reference/pages/topic_pages.ts"),
    import("../../reference/pages/key_page.ts"),
    import("../../reference/terminal_page.ts"),
  ]);
  const page = keyParts.length > 0
    ? keyPage(keyParts.join("."))
    : topicPages().find(({ name }) => name === topic);
  if (page === undefined) throw new Error(`the topic ${topic} has no page`);
  return terminalPage(page, {
    width: getOutHelpWidth?.() ?? 80,
    color: getOutHasColors?.() ?? false,
  });
}
