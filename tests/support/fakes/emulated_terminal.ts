import xterm from "@xterm/headless";
import type { Terminal, WindowSize } from "../../../src/cli/output/terminal.ts";
import { type SafeText } from "../../../src/safe_text.ts";

/** A real terminal emulator, which also wraps lines and scrolls. */
export class EmulatedTerminal implements Terminal {
  readonly color = true;
  readonly outColor = false;
  readonly isOutOpen = true;
  readonly failure = undefined;
  /** Whether the cursor is visible. */
  cursor = true;
  /** The complete output, and the number of writes. */
  written = "";
  writes = 0;
  readonly #emulator: xterm.Terminal;

  constructor({ columns, rows }: WindowSize) {
    const options = { cols: columns, rows, scrollback: 1000, allowProposedApi: true };
    // Like a tty: a line feed also returns to the first column.
    this.#emulator = new xterm.Terminal({ ...options, convertEol: true });
  }

  out(): void {}

  err(text: SafeText): void {
    this.write(String(text));
  }

  /** Writes text as it is. */
  write(text: string): void {
    this.written += text;
    this.writes++;
    this.#emulator.write(text);
  }

  window(): WindowSize {
    return { columns: this.#emulator.cols, rows: this.#emulator.rows };
  }

  setCursor(visible: boolean): void {
    this.cursor = visible;
  }

  /** Changes the size of the window, after all earlier output is drawn. */
  async resize({ columns, rows }: WindowSize): Promise<void> {
    await this.#drawn();
    this.#emulator.resize(columns, rows);
  }

  /** Returns the lines in the window and above it, without empty lines at the end. */
  async lines(): Promise<string[]> {
    await this.#drawn();
    const { active } = this.#emulator.buffer;
    const lines = Array.from(
      { length: active.length },
      (_, row) => active.getLine(row)?.translateToString(true) ?? "",
    );
    return lines.slice(0, lines.findLastIndex((line) => line !== "") + 1);
  }

  #drawn(): Promise<void> {
    return new Promise((resolve) => this.#emulator.write("", resolve));
  }
}
