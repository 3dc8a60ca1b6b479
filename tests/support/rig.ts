import assert from "node:assert/strict";
import type { ProgramResult } from "./run_program.ts";

/**
 * Runs whole commands of hakube for a test. Each level of tests has one kind of rig, and docs/development/tests.md
 * lists them. A rig only says how it starts hakube, so tests read the same on every level.
 */
export abstract class Rig {
  /** Runs a command, whatever its exit code is. */
  abstract hakube(...words: string[]): Promise<ProgramResult>;

  /** Runs a command that must exit with 0. */
  succeed(...words: string[]): Promise<ProgramResult> {
    return this.#expectCode(0, words);
  }

  /** Runs a command that must exit with exactly this code. */
  fail(code: number, ...words: string[]): Promise<ProgramResult> {
    return this.#expectCode(code, words);
  }

  async #expectCode(expected: number, words: readonly string[]): Promise<ProgramResult> {
    const result = await this.hakube(...words);
    const { code, stdout, stderr } = result;
    const summary = `hakube ${words.join(" ")}: exit code ${code}, expected ${expected}`;
    assert.equal(code, expected, `${summary}\n${stdout}${stderr}`);
    return result;
  }
}
