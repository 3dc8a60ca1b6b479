import type { SafeText } from "../../../src/safe_text.ts";
import type { Terminal, WindowSize } from "../../../src/cli/output/terminal.ts";

/** A terminal that stores its output. */
export class FakeTerminal implements Terminal {
  stdout = "";
  stderr = "";
  cursor = true;
  readonly outColor = false;
  readonly isOutOpen = true;
  readonly failure = undefined;

  /** @param size of the window; undefined if it is not a terminal */
  constructor(readonly color = false, public size?: WindowSize) {}

  out(text: SafeText): void {
    this.stdout += text;
  }

  err(text: SafeText): void {
    this.stderr += text;
  }

  window(): WindowSize | undefined {
    return this.size;
  }

  setCursor(visible: boolean): void {
    this.cursor = visible;
  }
}
