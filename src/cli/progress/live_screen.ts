import { cleanLine, type Printable, safe, type SafeText } from "../../safe_text.ts";
import { textWidth } from "../output/table.ts";
import { styled, type Terminal, type WindowSize } from "../output/terminal.ts";

const synchronized = { begin: safe`\x1b[?2026h`, end: safe`\x1b[?2026l` };
const wrapping = { off: safe`\x1b[?7l`, on: safe`\x1b[?7h` };
const clearRight = safe`\x1b[K`;
const clearBelow = safe`\x1b[J`;

/** Used when the window is gone. */
const unlimitedWindow: WindowSize = { columns: Infinity, rows: Infinity };

/**
 * Lines at the bottom of a terminal that are redrawn in place. Other text is printed above them. Each frame is one
 * write, so that it never appears half drawn.
 */
export class LiveScreen {
  readonly #terminal: Terminal;
  /** The widths of the lines on the screen. */
  #widths: readonly number[] = [];
  /** The drawn text, to skip frames without changes. */
  #drawn = "";
  #above: SafeText[] = [];

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  /** Prints text above the drawn lines with the next frame. The text must end with a line feed. */
  print(text: SafeText): void {
    this.#above.push(text);
  }

  /** Replaces the drawn lines. There must be fewer lines than rows, and they must fit the width. */
  draw(lines: readonly ScreenLine[], window: WindowSize): void {
    const text = safe`${lines.map((line) => safe`${this.#styledLine(line)}${clearRight}\n`)}`;
    if (String(text) === this.#drawn && this.#above.length === 0) return;
    // Overwrite lines instead of clearing them first, because some terminals flicker otherwise.
    const start = this.#above.length === 0 ? this.#moveUp(window) : this.#erase(window);
    // Turn wrapping off, because a terminal may draw a character wider than expected.
    const frame = safe`${start}${wrapping.off}${text}${clearBelow}${wrapping.on}`;
    this.#terminal.err(safe`${synchronized.begin}${frame}${synchronized.end}`);
    this.#drawn = String(text);
    this.#widths = lines.map(lineWidth);
  }

  /** Erases the drawn lines. Text that was printed above them stays. */
  clear(window: WindowSize | undefined): void {
    if (this.#widths.length > 0 || this.#above.length > 0) this.#terminal.err(this.#erase(window));
    this.#drawn = "";
    this.#widths = [];
  }

  /** Erases the drawn lines and prints the text that belongs above them. */
  #erase(window: WindowSize | undefined): SafeText {
    const text = safe`${this.#above}`;
    this.#above = [];
    return this.#widths.length === 0 ? text : safe`${this.#moveUp(window)}${clearBelow}${text}`;
  }

  /** Moves the cursor to the first drawn line. */
  #moveUp({ columns, rows }: WindowSize = unlimitedWindow): SafeText {
    // Lines have wrapped if the window became narrower.
    const heights = this.#widths.map((width) => Math.max(1, Math.ceil(width / columns)));
    const up = Math.min(heights.reduce((sum, lines) => sum + lines, 0), rows - 1);
    return up <= 0 ? safe`\r` : safe`\r\x1b[${up}A`;
  }

  #styledLine(line: ScreenLine): Printable {
    return line.map(({ text, style }) =>
      style === "plain" ? text : styled(this.#terminal, style, text)
    );
  }
}

export type SpanStyle = "plain" | "bold" | "dim" | "red" | "yellow" | "green" | "cyan" | "alarm";

/** A part of a line with one style. */
export interface Span {
  readonly text: string;
  readonly style: SpanStyle;
}

/** A line on the screen, without a line feed. */
export type ScreenLine = readonly Span[];

/** Creates a part of a line. Control characters are removed. */
export function span(text: string, style: SpanStyle = "plain"): Span {
  return { text: cleanLine(text).replaceAll("\t", " "), style };
}

/** Returns the width of a line in columns. */
export function lineWidth(line: ScreenLine): number {
  return line.reduce((sum, { text }) => sum + textWidth(text), 0);
}

/** Cuts a line to this many columns. A line that was cut ends with an ellipsis. */
export function cutLine(line: ScreenLine, columns: number): ScreenLine {
  let left = columns;
  const cut: Span[] = [];
  for (const [index, { text, style }] of line.entries()) {
    const width = textWidth(text);
    const isLast = line.slice(index + 1).every((later) => later.text === "");
    if (width < left || (width === left && isLast)) {
      cut.push({ text, style });
      left -= width;
    } else {
      if (left > 0) cut.push({ text: cutText(text, left), style });
      break;
    }
  }
  return cut;
}

/** Pads a text with spaces to this many columns. */
export function padText(text: string, columns: number): string {
  return text + " ".repeat(Math.max(0, columns - textWidth(text)));
}

/** Cuts a text and adds an ellipsis. */
function cutText(text: string, columns: number): string {
  const room = columns - 1;
  if (isPlain(text.slice(0, room))) return `${text.slice(0, room)}${ellipsis}`;
  let [end, width] = [0, 0];
  for (const { segment, index } of graphemes.segment(text)) {
    width += textWidth(segment);
    if (width > room) break;
    end = index + segment.length;
  }
  return `${text.slice(0, end)}${ellipsis}`;
}

/** Whether every character is one column wide, which is true for most text. */
function isPlain(text: string): boolean {
  return /^[ -~]*$/.test(text);
}

/** Splits text into characters as people see them. */
const graphemes = new Intl.Segmenter(undefined, { granularity: "grapheme" });

const ellipsis = "…";
