import assert from "node:assert/strict";
import { evidence } from "./lab.ts";

/** Records how long the stages of a test take, and prints them as a table. */
export class Timeline {
  readonly #stages: { name: string; seconds: number }[] = [];

  /** Runs a stage and records its duration. */
  async stage<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    const start = performance.now();
    try {
      return await work();
    } finally {
      this.note(name, (performance.now() - start) / 1000);
    }
  }

  /**
   * Runs stages as steps of a test until one fails, and prints their durations.
   * @throws AssertionError when one has failed
   */
  async steps(
    t: Deno.TestContext,
    stages: readonly (readonly [name: string, work: () => Promise<void>])[],
  ): Promise<void> {
    let ok = true;
    for (const [name, work] of stages) {
      ok &&= await t.step(name, () => this.stage(name, work));
    }
    // deno-lint-ignore no-console -- the durations are a result of these tests
    console.log(`${this}`);
    if (ok) return;
    const where = evidence.keep(`${t.name}: a step failed\n${this}`);
    assert.fail(`a step failed\n${where}`);
  }

  note(name: string, seconds: number): void {
    this.#stages.push({ name, seconds });
  }

  /** The stages, one per line. */
  toString(): string {
    const width = Math.max(...this.#stages.map(({ name }) => name.length));
    return this.#stages
      .map(({ name, seconds }) => `stage ${name.padEnd(width)} ${seconds.toFixed(1).padStart(6)} s`)
      .join("\n");
  }
}

/** Milliseconds. Each check starts programs, and takes processor time from the cluster that it waits for. */
const maxPause = 1000;

/**
 * Repeats a check until it finds no problem.
 * @param description of the expected state, for the error
 * @param findProblem returns the current problem, or undefined
 * @returns the duration in seconds
 * @throws Error with the last problem after the timeout
 */
export async function until(
  seconds: number,
  description: string,
  findProblem: () => Promise<string | undefined>,
): Promise<number> {
  const start = performance.now();
  for (let pause = 250;; pause = Math.min(2 * pause, maxPause)) {
    const problem = await findProblem();
    const passed = (performance.now() - start) / 1000;
    if (problem === undefined) return passed;
    if (passed > seconds) throw new Error(`${description}: not within ${seconds} s: ${problem}`);
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}
