import { basename, dirname, join } from "node:path";
import { isObject } from "../../../json.ts";
import { parseJson } from "../../../formats/read_json.ts";
import type { Files, Prompter } from "../../../ports.ts";

/**
 * Keeps what a person answers in a file next to the definition, until the definition is written. The next `hakube init`
 * offers these answers as defaults, also after a closed terminal or a power cut. Passwords are never stored.
 */
export class RememberedAnswers {
  readonly #files: Files;
  readonly #path: string;
  /** By question. */
  readonly #answers: Map<string, unknown>;

  private constructor(files: Files, path: string, answers: Map<string, unknown>) {
    this.#files = files;
    this.#path = path;
    this.#answers = answers;
  }

  /** Loads the answers of an interrupted `hakube init`, if there are any. */
  static async load(files: Files, definition: string): Promise<RememberedAnswers> {
    const path = join(dirname(definition), `.${basename(definition)}.answers`);
    const saved = parseJson(await files.read(path) ?? "");
    return new RememberedAnswers(
      files,
      path,
      new Map(isObject(saved) ? Object.entries(saved) : []),
    );
  }

  get isEmpty(): boolean {
    return this.#answers.size === 0;
  }

  /** Returns a prompter that offers the earlier answers, and remembers the new ones. */
  watch(prompter: Prompter): Prompter {
    return {
      interactive: prompter.interactive,
      confirm: (question, initial) => prompter.confirm(question, initial),
      secret: (question) => prompter.secret(question),
      text: async (question, options) => {
        const earlier = this.#answers.get(`${question}`);
        const initial = typeof earlier === "string" ? earlier : options?.initial;
        return await this.#remember(
          question,
          await prompter.text(question, { ...options, initial }),
        );
      },
      choose: async (question, choices, signal) => {
        const earlier = this.#answers.get(`${question}`);
        const isEarlier = ({ value }: { readonly value: string }) => Number(value === earlier);
        const sorted = choices.toSorted((one, other) => isEarlier(other) - isEarlier(one));
        return await this.#remember(question, await prompter.choose(question, sorted, signal));
      },
    };
  }

  async #remember<Answer extends string>(question: unknown, answer: Answer): Promise<Answer> {
    this.#answers.set(`${question}`, answer);
    const text = JSON.stringify(Object.fromEntries(this.#answers), undefined, 2);
    await this.#files.writeAtomically(this.#path, new TextEncoder().encode(`${text}\n`), 0o600);
    return answer;
  }

  /** Deletes the file, because the definition contains the answers. */
  async forget(): Promise<void> {
    await this.#files.remove(this.#path);
  }
}
