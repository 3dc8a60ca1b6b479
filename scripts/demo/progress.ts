import pc from "picocolors";
import { cleanLine } from "../../src/safe_text.ts";
import { printLine, printText } from "../print_line.ts";
import { ProgramError } from "./run_program.ts";

/** Widths of the columns for the name and the details of a stage. */
const nameWidth = 13;
const detailWidth = 50;

/** Formats a stage as a line of at most 78 columns. @param mark one character */
export function stageLine(mark: string, name: string, detail: string, seconds: number): string {
  const text = cleanLine(detail).replaceAll("\t", " ").slice(0, detailWidth)
    .padEnd(detailWidth);
  return `  ${mark} ${name.padEnd(nameWidth)} ${text} ${`${Math.floor(seconds)}`.padStart(5)} s`;
}

/** Shows the progress of the demo on standard error: one line per stage, with its duration. */
export class Progress {
  readonly #isTerminal = Deno.stderr.isTerminal();
  readonly #colors = pc.createColors(this.#isTerminal && Deno.env.get("NO_COLOR") === undefined);
  readonly #startedAt = performance.now();

  /** Seconds since the demo started. */
  get seconds(): number {
    return secondsSince(this.#startedAt);
  }

  print(line = ""): void {
    printLine(line);
  }

  printLines(lines: readonly string[]): void {
    for (const line of lines) printLine(line);
  }

  /**
   * Runs a stage and shows its progress.
   * @param work gets a function that shows what it is doing; returns the result to show at the end
   */
  async stage(
    name: string,
    work: (report: (detail: string) => void) => Promise<string>,
  ): Promise<void> {
    const startedAt = performance.now();
    let detail = "";
    const draw = () => {
      const line = stageLine("·", name, detail, secondsSince(startedAt));
      if (this.#isTerminal) printText(`\r${this.#colors.dim(line)}\x1b[K`);
    };
    draw();
    const timer = setInterval(draw, 1000);
    try {
      detail = await work((current) => {
        detail = current.trim();
        draw();
      });
      this.#finish(this.#colors.green("✓"), name, detail, startedAt);
    } catch (error) {
      if (error instanceof ProgramError) detail = error.lines.at(-1) ?? "";
      this.#finish(this.#colors.red("✗"), name, detail, startedAt);
      throw error;
    } finally {
      clearInterval(timer);
    }
  }

  /** Runs a stage that prints its own progress. */
  async stageOnTerminal(name: string, work: () => Promise<string>): Promise<void> {
    const startedAt = performance.now();
    this.print();
    try {
      const detail = await work();
      this.print();
      this.#finish(this.#colors.green("✓"), name, detail, startedAt);
    } catch (error) {
      this.print();
      this.#finish(this.#colors.red("✗"), name, "", startedAt);
      throw error;
    }
  }

  #finish(mark: string, name: string, detail: string, startedAt: number): void {
    const line = stageLine(mark, name, detail, secondsSince(startedAt));
    printText(this.#isTerminal ? `\r${line}\x1b[K\n` : `${line}\n`);
  }
}

function secondsSince(time: number): number {
  return (performance.now() - time) / 1000;
}
