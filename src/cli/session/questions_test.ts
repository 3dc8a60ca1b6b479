import assert from "node:assert/strict";
import { FakeTerminal } from "../../../tests/support/fakes/fake_terminal.ts";
import { typingPrompter } from "../../../tests/support/fakes/typing_prompter.ts";
import type { Screen } from "../../ports.ts";
import { safe } from "../../safe_text.ts";
import type { CliContext } from "../cli_context.ts";
import { Questions } from "./questions.ts";

Deno.test("Questions repeats redirected messages in lines that fit, and leaves the file's lines whole", async () => {
  let shown = "";
  const screen: Screen = {
    hasInput: true,
    hasMessages: false,
    columns: () => 44,
    show: (text) => Promise.resolve(void (shown += text)),
  };
  const ports = { prompter: typingPrompter(["yes"]) };
  const context = { ports, screen } as unknown as CliContext;
  const [questions, file] = [new Questions(context), new FakeTerminal()];
  const line = "Each node is drained first. Its pods lose their emptyDir volumes.";
  questions.watch(file).err(safe`${line}\n`);
  await questions.prompter.confirm("Reboot these nodes?");
  assert.equal(file.stderr, `${line}\n`);
  assert.deepEqual(shown.split("\n"), [
    "",
    "The output is redirected. These are the",
    "  messages before the question:",
    "Each node is drained first. Its pods lose",
    "  their emptyDir volumes.",
    "",
  ]);
});
