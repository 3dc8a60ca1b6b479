import type { HakubeEvent } from "../../cluster/hakube_process.ts";
import { lab } from "../../cluster/lab.ts";

/** Cuts a machine's power once in each step, up to a maximum number of times, and starts it again. */
export class PowerCuts {
  count = 0;
  readonly #machine: string;
  readonly #max: number;
  readonly #steps = new Set<string>();
  #last: Promise<void> = Promise.resolve();

  constructor(machine: string, max: number) {
    this.#machine = machine;
    this.#max = max;
  }

  readonly onEvent = ({ event, node, step }: HakubeEvent): void => {
    if (event !== "step-started" || node !== this.#machine || step === undefined) return;
    if (this.count >= this.#max || this.#steps.has(step)) return;
    this.#steps.add(step);
    this.count++;
    this.#last = this.#last.then(async () => {
      await lab("kill", this.#machine);
      await lab("start", this.#machine);
    });
  };

  async done(): Promise<void> {
    await this.#last;
  }
}
