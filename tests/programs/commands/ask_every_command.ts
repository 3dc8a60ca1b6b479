import { terminalPrompter } from "../../../src/adapters/terminal_prompter.ts";
import { openUserTerminal, screenOf } from "../../../src/adapters/user_terminal.ts";
import { processTerminal } from "../../../src/cli/output/terminal.ts";
import { changingCommands, prepareCommand } from "../../support/in_process/changing_commands.ts";

/** Runs each command that changes machines with the real terminal and simulated nodes, and writes down how it ended. */

const terminal = openUserTerminal();
const environment = {
  prompter: terminalPrompter(terminal),
  screen: screenOf(terminal),
  openTerminal: processTerminal,
};
const shared = new Map();
const results = [];
for (const command of changingCommands) {
  const { run, cluster, line } = await prepareCommand(command, shared);
  results.push({ line, code: (await run([], environment)).code, runs: [...cluster.runs] });
}
await Deno.writeTextFile("results.json", JSON.stringify(results));
Deno.exit(0);
