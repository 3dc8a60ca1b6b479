import assert from "node:assert/strict";
import { typingPrompter } from "../../tests/support/fakes/typing_prompter.ts";
import { InterruptedError } from "../errors.ts";
import type { QuestionText } from "../ports.ts";
import { askInTurn } from "./prompt_queue.ts";

Deno.test("askInTurn() asks one question at a time", async () => {
  const open: QuestionText[] = [];
  let most = 0;
  const answer = async (question: QuestionText): Promise<string> => {
    most = Math.max(most, open.push(question));
    await Promise.resolve();
    open.pop();
    return String(question);
  };
  const prompter = askInTurn({ ...typingPrompter([]), secret: answer, text: answer });
  const asked = ["a", "b", "c"].map((question, index) =>
    index === 1 ? prompter.text(question) : prompter.secret(question)
  );
  assert.deepEqual(await Promise.all(asked), ["a", "b", "c"]);
  assert.equal(most, 1);
});

Deno.test("askInTurn() asks nothing more after Ctrl-C", async () => {
  let asked = 0;
  const secret = (): Promise<string> => {
    asked++;
    return Promise.reject(new InterruptedError("interrupted"));
  };
  const prompter = askInTurn({ ...typingPrompter([]), secret });
  const [first, second] = [prompter.secret("a"), prompter.text("b")];
  await assert.rejects(first, InterruptedError);
  await assert.rejects(second, InterruptedError);
  assert.equal(asked, 1);
});
