import assert from "node:assert/strict";
import { noTerminal } from "../../../tests/support/fakes/typing_prompter.ts";
import { InterruptedError, UsageError } from "../../errors.ts";
import { confirmName } from "./confirm.ts";

const consequence = 'this resets "prod"';

function typing(answer: string) {
  return { interactive: true, text: () => Promise.resolve(answer) };
}

Deno.test("confirmName() accepts the name from the option or from the terminal", async () => {
  await confirmName("prod", "prod", { consequence, prompter: noTerminal });
  await confirmName("prod", undefined, { consequence, prompter: typing("prod ") });
});

Deno.test("confirmName() rejects another name, and no name", async () => {
  const flag = confirmName("prod", "lab", { consequence, prompter: typing("prod") });
  await assert.rejects(flag, UsageError);
  const typed = confirmName("prod", undefined, { consequence, prompter: typing("y") });
  await assert.rejects(typed, InterruptedError);
  const missing = confirmName("prod", undefined, { consequence, prompter: noTerminal });
  await assert.rejects(
    missing,
    (error) =>
      error instanceof UsageError && /this resets "prod"/.test(error.message) &&
      error.hints[0] === "to confirm, add --confirm prod",
  );
});
