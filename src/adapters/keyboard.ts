import { Readable } from "node:stream";

/** Enter, in raw mode and in cooked mode. */
const enter = [0x0d, 0x0a];

/** Turns of the event loop that readline and a prompt need at most to turn keys into an answer. */
const maxTurnsToAnswer = 5;

/**
 * Reads answers to questions from the terminal, and never past the end of an answer. Node's own stream may read
 * further, and those keys would be lost to the next question or to the shell.
 */
export class Keyboard {
  /** Keys that were typed after the last answer. */
  #typed: Uint8Array = new Uint8Array();
  /** A read that was still waiting when its question ended. */
  #reading: Promise<Uint8Array | undefined> | undefined;
  readonly #read: () => Promise<Uint8Array | undefined>;
  readonly #setRaw: (raw: boolean) => void;

  /**
   * @param read returns the next keys; undefined at the end of the input
   * @param setRaw turns raw mode on or off: the terminal then passes on every key as it is pressed
   */
  constructor(read: () => Promise<Uint8Array | undefined>, setRaw: (raw: boolean) => void) {
    this.#read = read;
    this.#setRaw = setRaw;
  }

  /**
   * Asks a question.
   * @param ask gets a stream that Node's readline accepts as a terminal, and resolves with the answer
   */
  async during<Answer>(ask: (input: NodeJS.ReadableStream) => Promise<Answer>): Promise<Answer> {
    const input = Object.assign(new Readable({ read() {} }), {
      isTTY: true,
      setRawMode: this.#setRaw,
    });
    let answered = false;
    const answer = ask(input).finally(() => answered = true);
    const typing = this.#type(input, () => answered);
    try {
      return await Promise.race([answer, typing.then(() => answer)]);
    } finally {
      input.destroy();
    }
  }

  async #type(input: Readable, answered: () => boolean): Promise<void> {
    while (!answered()) {
      if (this.#typed.length === 0) {
        const keys = await (this.#reading ??= this.#read());
        // These keys belong to the next question, which awaits the same read.
        if (answered()) return;
        this.#reading = undefined;
        if (keys === undefined) return void input.push(null);
        this.#typed = keys;
      }
      const end = this.#typed.findIndex((key) => enter.includes(key)) + 1 || this.#typed.length;
      input.push(this.#typed.subarray(0, end));
      this.#typed = this.#typed.subarray(end);
      // Readline processes the keys in the next turns of the event loop.
      for (let turn = 0; turn < maxTurnsToAnswer; turn++) await nextTurn();
    }
  }
}

function nextTurn(): Promise<void> {
  return new Promise((done) => setTimeout(done, 0));
}
