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
