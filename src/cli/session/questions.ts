import type { Prompter, Screen } from "../../ports.ts";
import { safe, safeLines, type SafeText } from "../../safe_text.ts";
import type { CliContext, GlobalOptions } from "../cli_context.ts";
import { type Terminal, withListener } from "../output/terminal.ts";
import { wrapMessages } from "../output/wrap_words.ts";

/** More messages than these are the progress of a long change, and no plan. */
const maxUnseenMessages = 10_000;

/** The width of a terminal that does not report its size. */
const defaultColumns = 80;

/** Decides whether hakube can ask, and shows the person what each question is about. */
export class Questions {
  /** All questions of a command go through it. */
  readonly prompter: Prompter;
  readonly #screen: Screen;
  #options: Pick<GlobalOptions, "input" | "interactive"> = { input: true };
  /** What the person has not seen since the last question. */
  #unseen: SafeText[] = [];

  constructor({ ports: { prompter }, screen }: CliContext) {
    this.#screen = screen;
    const canAsk = (): boolean =>
      prompter.interactive && (this.#options.interactive ?? this.#options.input);
    const ask = <Answer>(question: () => Promise<Answer>): Promise<Answer> =>
      this.#showUnseen().then(question);
    this.prompter = {
      get interactive() {
        return canAsk();
      },
      confirm: (question, initial) => ask(() => prompter.confirm(question, initial)),
      text: (question, options) => ask(() => prompter.text(question, options)),
      secret: (question) => ask(() => prompter.secret(question)),
      // Choices explain themselves, and after Ctrl-C nobody wants to see all progress again.
      choose: (question, choices, signal) => prompter.choose(question, choices, signal),
    };
  }

  configure(options: Pick<GlobalOptions, "input" | "interactive">): void {
    this.#options = options;
  }

  get areExpected(): boolean {
    const { input, interactive } = this.#options;
    return interactive === true || input && this.#screen.hasInput;
  }

  /** Returns a terminal whose messages are repeated before the next question, if they go to a file. */
  watch(terminal: Terminal): Terminal {
    return this.#screen.hasMessages
      ? terminal
      : withListener(terminal, (text) => this.explain(text));
  }

  explain(text: SafeText): void {
    if (this.prompter.interactive && this.#unseen.push(text) > maxUnseenMessages) {
      this.#unseen.shift();
    }
  }

  #showUnseen(): Promise<void> {
    const isEmpty = this.#unseen.length === 0;
    const unseen = safe`${this.#unseen.splice(0)}`;
    if (this.#screen.hasMessages || isEmpty) return this.#screen.show(unseen);
    // The messages were written for a file, which has no width and no colors.
    const lines = [
      "",
      "The output is redirected. These are the messages before the question:",
      ...String(unseen).replace(/\n$/, "").split("\n"),
    ];
    return this.#screen.show(
      safeLines(wrapMessages(lines, this.#screen.columns?.() || defaultColumns)),
    );
  }
}
