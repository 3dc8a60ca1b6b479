import assert from "node:assert/strict";
import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import type { CommandContext } from "../../src/cli/cli_context.ts";
import { buildProgram } from "../../src/cli/program.ts";
import { runInProcess } from "../support/fakes/cli_context.ts";
import { FakeTerminal } from "../support/fakes/fake_terminal.ts";

Deno.test("help and --help print the same text", async () => {
  for (const command of [[], ["install"], ["known-hosts"], ["known-hosts", "forget"], ["help"]]) {
    const asked = await runInProcess(["help", ...command], {});
    const option = await runInProcess([...command, "--help"], {});
    assert.deepEqual(asked, option);
    assert.equal(asked.code, 0);
  }
});

/** Returns a command and all its subcommands, with their full names. */
function allCommands(command: CommandUnknownOpts, name: string): [string, CommandUnknownOpts][] {
  const below = command.createHelp().visibleCommands(command);
  return [
    [name, command],
    ...below.flatMap((each) => allCommands(each, `${name} ${each.name()}`)),
  ];
}

const program = buildProgram({ terminal: new FakeTerminal() } as unknown as CommandContext);
const commands = allCommands(program, "hakube");

Deno.test("the help of every command fits into 80 columns, and is never wider than 100", () => {
  for (const [name, command] of commands) {
    for (const [columns, most] of [[80, 80], [200, 100]] as const) {
      let text = "";
      command.configureOutput({
        getOutHelpWidth: () => columns,
        writeOut: (part) => text += part,
      }).outputHelp();
      const long = text.split("\n").filter((line) => line.length > most);
      assert.deepEqual(long, [], name);
      assert.match(text, /^Usage: hakube /);
      assert.match(text, /\nExample:\n {2}\S/, name);
    }
  }
});

Deno.test("the help of every command wraps descriptions in a narrow window", () => {
  for (const [name, command] of commands) {
    let text = "";
    command.configureOutput({ getOutHelpWidth: () => 40, writeOut: (part) => text += part })
      .outputHelp();
    const lists = text.slice(text.indexOf("\n"), text.indexOf("Example:"));
    const long = lists.replace(/\n.*Topics:[^]*/, "").split("\n").filter((line) =>
      line.length > 40
    );
    assert.deepEqual(long, [], name);
  }
});

Deno.test("every command has a one-line summary, and a description in sentences", () => {
  // The column of summaries is as wide as the column below it, with the longest option.
  const widest = 80 - "  -v, --verbose  ".length;
  for (const [name, command] of commands) {
    assert.match(command.description(), /^[A-Z][^]+\.$/, name);
    if (command === program) continue;
    assert.match(command.summary(), /^[a-z][^]*[^.]$/, name);
    assert.ok(command.summary().length <= widest, `${name}: ${command.summary()}`);
  }
});

const topics: readonly (readonly [topic: string, says: readonly RegExp[]])[] = [
  ["definition", [
    /\n {2}masters \(required\)\n/,
    /\n {6}default: `kubernetes`\n/,
  ]],
  ["hooks", [
    /\n {2}hooks\.networkProvider\n/,
    /: `flannel`, `calico`/,
    /It installs the\s+pod\s+network\.\n/,
  ]],
  ["assets", [/\n {2}manifest\.json +0644 /, /Back up this directory/]],
  ["environment", [/\n {2}HAKUBE_LOG_DIR +Default of `--log-dir`/]],
  ["exit-codes", [/\n {2}130 +interrupted +You pressed Ctrl-C/]],
];

Deno.test("help --help lists all topics", async () => {
  const { stdout: list } = await runInProcess(["help", "--help"], {});
  const listed = [.../\nTopics:\n((?: {2}.*\n)+)/.exec(list)?.[1]?.matchAll(/^ {2}(\S+)/gm) ?? []];
  assert.deepEqual(listed.map(([, name]) => name), topics.map(([topic]) => topic));
  for (const [topic, says] of topics) {
    const { code, stdout, stderr } = await runInProcess(["help", topic], {});
    assert.deepEqual([code, stderr], [0, ""]);
    for (const pattern of says) assert.match(stdout, pattern);
    // deno-lint-ignore no-control-regex -- checks that there are no colors
    assert.doesNotMatch(stdout, /\x1b|\]\(|\*\*/);
    const long = stdout.split("\n").filter((line) => line.length > 80);
    assert.deepEqual(long, []);
    const json = await runInProcess(["help", topic, "--json"], {});
    const { kind, name, text } = JSON.parse(json.stdout);
    assert.deepEqual({ kind, name, text }, { kind: "Help", name: topic, text: stdout });
  }
});

Deno.test("help for an unknown topic exits with 2 and suggests another one", async () => {
  const wrong = [["hook", "hooks"], ["instal", "install"], [
    "known-hosts forgot",
    "forget",
  ]] as const;
  for (const [words, meant] of wrong) {
    const { code, stdout, stderr } = await runInProcess(["help", ...words.split(" ")], {});
    assert.deepEqual([code, stdout], [2, ""]);
    assert.match(stderr, new RegExp(`\n  hint: did you mean "${meant}"\\?\n$`));
  }
  // A command and a topic have the same name, but it appears only once.
  const { stderr } = await runInProcess(["help", "nosuch"], {});
  assert.equal(stderr.split('"assets"').length, 2, stderr);
});
