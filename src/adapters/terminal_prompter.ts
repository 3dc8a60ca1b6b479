import { wrapAnsi } from "fast-wrap-ansi";
import picocolors from "picocolors";
import { InterruptedError } from "../errors.ts";
import type { Prompter, QuestionText } from "../ports.ts";
import { cleanLine, safe } from "../safe_text.ts";
import type { UserTerminal } from "./user_terminal.ts";

/** Asks questions at the user's terminal, wherever the output goes. */
export function terminalPrompter(terminal: UserTerminal | undefined): Prompter {
  const ask = <Answer>(question: QuestionText, prompt: Prompt<Answer>): Promise<Answer> =>
    interruptible(askAt(terminal, question, prompt));
  return {
    interactive: terminal !== undefined,
    async confirm(question, initial = false) {
      const { default: confirm } = await import("@inquirer/confirm");
      return await ask(
        question,
        (config, streams) => confirm({ ...config, default: initial }, streams),
      );
    },
    async text(question, { initial, check } = {}) {
      const { default: input } = await import("@inquirer/input");
      const validate = async (answer: string) => await check?.(answer) ?? true;
      return await ask(
        question,
        (config, streams) =>
          input({ ...config, validate, ...(initial && { default: initial }) }, streams),
      );
    },
    async secret(question) {
      const { default: password } = await import("@inquirer/password");
      return await ask(question, password);
    },
    async choose(question, choices, signal) {
      const { default: select } = await import("@inquirer/select");
      const shown = choices.map(({ value, name }) => ({ value, name: cleanLine(name) }));
      return await ask(
        question,
        (config, streams) =>
          select({ ...config, choices: shown }, { ...streams, ...(signal && { signal }) })
            .catch((error) => {
              throw signal?.aborted ? signal.reason : error;
            }),
      );
    },
  };
}

/** Columns of a terminal that does not report its size. */
const defaultColumns = 80;

/** One of inquirer's prompts. */
type Prompt<Answer> = (
  config: { readonly message: string; readonly theme: PromptTheme },
  streams: { readonly input: NodeJS.ReadableStream; readonly output: NodeJS.WritableStream },
) => Promise<Answer>;

async function askAt<Answer>(
  terminal: UserTerminal | undefined,
  question: QuestionText,
  prompt: Prompt<Answer>,
): Promise<Answer> {
  if (terminal === undefined) throw new Error("there is no terminal for a question");
  const { keyboard, output } = terminal;
  const message = String(safe`${question}`);
  const theme = promptTheme(message, () => output.columns || defaultColumns);
  return await keyboard.during((input) => prompt({ message, theme }, { input, output }));
}

/** Translates Ctrl-C. Inquirer throws an error whose class exists once per package, so only the name identifies it. */
async function interruptible<T>(answer: Promise<T>): Promise<T> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof Error && error.name === "ExitPromptError") {
      throw new InterruptedError("interrupted", [], { cause: error });
    }
    throw error;
  }
}

const { bold, cyan, dim, red } = picocolors;

/** Columns of the mark before a question, and before a validation error. */
const markWidth = 2;

/** The styles that replace inquirer's own. */
export interface PromptTheme {
  readonly style: Readonly<Record<"message" | "answer" | "defaultAnswer" | "error", Style>>;
}

type Style = (text: string) => string;

/**
 * Styles for a question that wrap its lines between words. Inquirer breaks them at the edge of the window.
 * @param columns returns the width of the window, which may change while the question is open
 */
export function promptTheme(question: string, columns: () => number): PromptTheme {
  const wrap = (text: string) => wrapLines(text, columns() - markWidth);
  // Inquirer adds a space before this text, which is lost where a line ends.
  const afterQuestion = (text: string) =>
    wrap(`${question} ${text}`).slice(wrap(question).length).replace(/^ /, "");
  return {
    style: {
      message: (text) => bold(wrap(text)),
      answer: (text) => cyan(afterQuestion(text)),
      defaultAnswer: (text) => dim(afterQuestion(`(${cleanLine(text)})`)),
      error: (text) => red(`> ${wrap(cleanLine(text))}`),
    },
  };
}

/** Wraps text between words. Indented lines, as in a list, stay as they are. */
function wrapLines(text: string, columns: number): string {
  return text.split("\n").map((line) => line.startsWith(" ") ? line : wrapAnsi(line, columns))
    .join("\n");
}
