import { exitCodes, InterruptedError } from "../../errors.ts";
import type { Choice } from "../../ports.ts";
import { safe } from "../../safe_text.ts";
import type { CommandContext, EndingSignal } from "../cli_context.ts";
import { styled } from "../output/terminal.ts";
import type { RunView } from "./run_view.ts";

export interface Interruptible {
  /** Stops each run before its next step. */
  stopAfterStep(): void;
}

type Answer = "continue" | "detach" | "stop";

const keepWatching: Choice<Answer> = { value: "continue", name: "keep watching" };
const detach: Choice<Answer> = {
  value: "detach",
  name: "detach (the nodes continue; run the same command to reattach)",
};
const stop: Choice<Answer> = {
  value: "stop",
  name: "stop each node after its current step",
};

/**
 * Handles Ctrl-C and other signals while scripts are running. At a terminal, the first Ctrl-C asks what to do and a
 * second one detaches. Without a terminal, and for other signals, hakube detaches at once. The scripts keep running.
 */
export class InterruptHandler {
  readonly #stop = new AbortController();
  readonly #leave = new AbortController();
  readonly #context: CommandContext;
  readonly #view: Pick<RunView, "pause" | "resume">;
  readonly #definition: string;
  #remove: (() => void) | undefined;
  /** The open question, and how to cancel it. */
  #question: { readonly answered: Promise<void>; readonly cancel: AbortController } | undefined;

  /** @param definition the words that name the cluster in a command line */
  constructor(
    context: CommandContext,
    view: Pick<RunView, "pause" | "resume">,
    definition: string,
  ) {
    this.#definition = definition;
    this.#context = context;
    this.#view = view;
  }

  /** Aborted: start nothing new. */
  get stop(): AbortSignal {
    return this.#stop.signal;
  }

  /** Aborted: disconnect now. */
  get leave(): AbortSignal {
    return this.#leave.signal;
  }

  /** Starts to handle signals. */
  listen(runs: Interruptible): void {
    this.#remove = this.#context.onInterrupt((signal) => this.#interrupted(signal, runs));
  }

  /** Stops handling signals, and cancels an open question. */
  async ignore(): Promise<void> {
    this.#remove?.();
    this.#remove = undefined;
    this.#question?.cancel.abort();
    await this.#question?.answered;
  }

  #interrupted(signal: EndingSignal, runs: Interruptible): void {
    // On another signal, exit without closing the connections cleanly.
    if (this.#leave.signal.aborted) return this.#context.exit(exitCodes.unfinished);
    const asks = signal === "SIGINT" && this.#context.ports.prompter.interactive;
    if (!asks || this.#question !== undefined) return void this.#detach();
    const cancel = new AbortController();
    this.#question = { answered: this.#ask(runs, cancel.signal), cancel };
  }

  async #ask(runs: Interruptible, canceled: AbortSignal): Promise<void> {
    this.#view.pause();
    const answer = await this.#answer(canceled);
    this.#question = undefined;
    if (answer === undefined) return;
    if (answer === "detach") return await this.#detach();
    if (answer === "stop") {
      this.#stop.abort();
      runs.stopAfterStep();
      this.#print("stopping each node after its current step");
    }
    this.#view.resume();
  }

  /** @returns undefined when the question was canceled */
  async #answer(canceled: AbortSignal): Promise<Answer | undefined> {
    const choices = this.#stop.signal.aborted
      ? [keepWatching, detach]
      : [keepWatching, detach, stop];
    try {
      const { prompter } = this.#context.ports;
      return await prompter.choose(
        "Interrupted. What do you want to do? (Ctrl-C again detaches)",
        choices,
        canceled,
      );
    } catch (error) {
      if (canceled.aborted) return undefined;
      if (error instanceof InterruptedError) return "detach";
      throw error;
    }
  }

  async #detach(): Promise<void> {
    this.#stop.abort();
    this.#leave.abort();
    this.#view.pause();
    this.#question?.cancel.abort();
    await this.#question?.answered;
    const cancel = `to stop them: hakube cancel ${this.#definition}`;
    this.#print(`running scripts continue, nothing new is started; ${cancel}`);
  }

  #print(text: string): void {
    const label = styled(this.#context.terminal, "yellow", "interrupted");
    this.#context.terminal.err(safe`${label}: ${text}\n`);
  }
}
