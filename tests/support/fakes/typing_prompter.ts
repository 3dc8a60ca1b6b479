import type { Prompter, QuestionText } from "../../../src/ports.ts";
import { safe } from "../../../src/safe_text.ts";

/** A user who types prepared answers, one per question. */
export interface TypingPrompter extends Prompter {
  /** The questions so far, as a terminal shows them. */
  readonly questions: readonly string[];
}

/**
 * Creates a user who types these answers. Further questions fail.
 * @param answers the value of a choice, `yes` or `no`, or a text; empty accepts the default
 */
export function typingPrompter(answers: readonly string[]): TypingPrompter {
  const questions: string[] = [];
  const type = async (question: QuestionText): Promise<string> => {
    questions.push(String(safe`${question}`));
    const answer = answers[questions.length - 1];
    if (answer === undefined) throw new Error(`unexpected question: ${question}`);
    // A real user never answers immediately.
    await Promise.resolve();
    return answer;
  };
  return {
    interactive: true,
    questions,
    async text(question, { initial = "", check } = {}) {
      const answer = await type(question) || initial;
      const problem = await check?.(answer);
      // A real prompt also shows the problem, and asks again.
      return problem === undefined ? answer : await this.text(problem, { initial, check });
    },
    secret: type,
    async confirm(question, initial = false) {
      const answer = await type(question);
      return answer === "" ? initial : answer === "yes";
    },
    async choose(question, choices) {
      const answer = await type(question);
      const chosen = answer === "" ? choices[0] : choices.find(({ value }) => value === answer);
      if (chosen === undefined) throw new Error(`"${answer}" is not a choice for: ${question}`);
      return chosen.value;
    },
  };
}

/** No terminal: every question fails. */
export const noTerminal: Prompter = { ...typingPrompter([]), interactive: false };
