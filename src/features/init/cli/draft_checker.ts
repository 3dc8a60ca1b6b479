import { dirname } from "node:path";
import type { CheckedDefinition } from "../../../definition/check_definition.ts";
import { DefinitionError, type Problem } from "../../../errors.ts";
import { type Draft, shortenWorkers } from "../../../definition/edit/new_definition.ts";
import { withFreeRanges } from "../free_ranges.ts";
import type { Ports } from "../../../ports.ts";
import { checkDefinitionText } from "../../../workspace/load_definition.ts";

/** Checks drafts in the same way as complete definitions. */
export class DraftChecker {
  readonly #ports: Pick<Ports, "files" | "clock">;
  readonly #file: string;
  readonly #allowTwoMasters: boolean;
  /** With thousands of nodes, each check takes a second. */
  readonly #known = new WeakMap<Draft, Promise<readonly Problem[]>>();

  /** @param file path of the future definition; paths in the definition are relative to it */
  constructor(
    ports: Pick<Ports, "files" | "clock">,
    file: string,
    allowTwoMasters: boolean,
  ) {
    this.#ports = ports;
    this.#file = file;
    this.#allowTwoMasters = allowTwoMasters;
  }

  /** Returns all errors and warnings, including those for missing answers. */
  async problems(draft: Draft): Promise<readonly Problem[]> {
    const problems = this.#known.get(draft) ?? this.#findProblems(draft);
    this.#known.set(draft, problems);
    return await problems;
  }

  async #findProblems(draft: Draft): Promise<readonly Problem[]> {
    try {
      const complete = { ...withFreeRanges(draft), workers: shortenWorkers(draft.workers) };
      return (await this.check(JSON.stringify(complete))).warnings;
    } catch (error) {
      if (error instanceof DefinitionError) return error.problems;
      throw error;
    }
  }

  /** Returns the errors that an answer has caused. */
  async newErrors(before: Draft, after: Draft): Promise<readonly Problem[]> {
    const known = new Set((await this.problems(before)).map(problemKey));
    const errors = (await this.problems(after)).filter(({ severity }) => severity === "error");
    return errors.filter((problem) => !known.has(problemKey(problem)));
  }

  /** Checks the text of the definition. @throws DefinitionError */
  async check(text: string): Promise<CheckedDefinition> {
    const definition = { text, file: this.#file, directory: dirname(this.#file) };
    const options = { allowTwoMasters: this.#allowTwoMasters, changesSettings: true };
    return await checkDefinitionText(definition, this.#ports, options);
  }
}

function problemKey({ rule, path, message }: Problem): string {
  return JSON.stringify([rule, path, message]);
}
