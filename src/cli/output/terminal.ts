/** This folder formats what commands print: errors, tables, diffs, help and JSON. */

import { AssetsError, type HakubeError } from "../../errors.ts";
import type { DocumentFields, JsonDocument } from "../../json_document.ts";
import { type Printable, safe, safeDocument, safeJson, type SafeText } from "../../safe_text.ts";
import { withOlderNames } from "./json_names.ts";
import type { JsonNames } from "../../earlier/json_names.ts";

/** Standard output and standard error. Data goes to `out`, messages for people to `err`. */
export interface Terminal {
  out(text: SafeText): void;
  err(text: SafeText): void;
  /** Whether `err` shows colors. */
  readonly color: boolean;
  /** Whether `out` shows colors. */
  readonly outColor: boolean;
  /** The size of the window that shows `err`; undefined if there is none. It may change at any time. */
  window(): WindowSize | undefined;
  /** Shows or hides the cursor. It always reappears when the program exits. */
  setCursor(visible: boolean): void;
  /** false once the reader of `out` has exited, for example `head`. */
  readonly isOutOpen: boolean;
  /** Why `out` is incomplete, for example because the disk is full. */
  readonly failure: HakubeError | undefined;
  /** The kinds and values in JSON documents. Default: the current ones. */
  readonly jsonNames?: JsonNames | undefined;
}

/** In characters. */
export interface WindowSize {
  readonly columns: number;
  readonly rows: number;
}

const styles = {
  bold: [safe`\x1b[1m`, safe`\x1b[22m`],
  dim: [safe`\x1b[2m`, safe`\x1b[22m`],
  red: [safe`\x1b[31m`, safe`\x1b[39m`],
  green: [safe`\x1b[32m`, safe`\x1b[39m`],
  yellow: [safe`\x1b[33m`, safe`\x1b[39m`],
  cyan: [safe`\x1b[36m`, safe`\x1b[39m`],
  /** Bold red. */
  alarm: [safe`\x1b[1m\x1b[31m`, safe`\x1b[39m\x1b[22m`],
} as const;

/** Styles text if the terminal shows colors. */
export function styled(
  { color }: Pick<Terminal, "color">,
  style: keyof typeof styles,
  text: Printable,
): SafeText {
  const [start, end] = styles[style];
  return color ? safe`${start}${text}${end}` : safe`${text}`;
}

/** Prints a warning for people. */
export function warn(terminal: Terminal, text: Printable): void {
  terminal.err(safe`${styled(terminal, "yellow", "warning")}: ${text}\n`);
}

/** The part of `Deno.stdout` and `Deno.stderr` that is used here. */
export interface OutputStream {
  writeSync(bytes: Uint8Array): number;
}

/** Returns the terminal of this process. */
export function processTerminal(noColor: boolean): Terminal {
  const isTerminal = Deno.stderr.isTerminal();
  const color = !noColor && !Deno.noColor;
  return streamTerminal(
    Deno.stdout,
    Deno.stderr,
    { out: color && Deno.stdout.isTerminal(), err: color && isTerminal },
    isTerminal ? consoleSize : undefined,
  );
}

/** For terminals that do not report their size, for example on serial lines. */
const defaultSize: WindowSize = { columns: 80, rows: 24 };

function consoleSize(): WindowSize {
  const { columns, rows } = Deno.consoleSize();
  return columns > 0 && rows > 0 ? { columns, rows } : defaultSize;
}

/**
 * Creates a terminal from two streams. Writing never throws, so hakube keeps following the nodes even if its output is
 * closed. {@link Terminal.failure} has the error afterwards.
 */
export function streamTerminal(
  out: OutputStream,
  err: OutputStream,
  colors: { readonly out: boolean; readonly err: boolean },
  size?: () => WindowSize,
): Terminal {
  let failure: HakubeError | undefined;
  let outIsOpen = true;
  const showCursor = () => void writeAll(err, "\x1b[?25h");
  return {
    out(text) {
      if (!outIsOpen) return;
      const error = writeAll(out, String(text));
      if (error === undefined) return;
      outIsOpen = false;
      // Not a failure: a reader such as `head` has read enough.
      if (!(error instanceof Deno.errors.BrokenPipe)) failure = outputError(error);
    },
    err(text) {
      // If this fails, there is nowhere left to report it.
      writeAll(err, String(text));
    },
    color: colors.err,
    outColor: colors.out,
    window: () => size?.(),
    setCursor(visible) {
      for (const event of exitEvents) {
        if (visible) globalThis.removeEventListener(event, showCursor);
        else globalThis.addEventListener(event, showCursor);
      }
      if (visible) showCursor();
      else writeAll(err, "\x1b[?25l");
    },
    get isOutOpen() {
      return outIsOpen;
    },
    get failure() {
      return failure;
    },
  };
}

/** The events before the program exits, whether it returns or fails. */
const exitEvents = ["unload", "error", "unhandledrejection"];

/** @returns the error, if any */
function writeAll(stream: OutputStream, text: string): unknown {
  const bytes = new TextEncoder().encode(text);
  try {
    for (let written = 0; written < bytes.length;) {
      written += stream.writeSync(bytes.subarray(written));
    }
  } catch (error) {
    return error;
  }
  return undefined;
}

function outputError(error: unknown): HakubeError {
  const reason = error instanceof Error ? error.message : String(error);
  return new AssetsError(`cannot write to standard output: ${reason}`, [
    "the output is incomplete; fix the problem and run the command again",
  ], { cause: error });
}

/**
 * Prints the JSON documents of a command in another format. Other text, such as help, stays as it is.
 * @param convert converts one document
 */
export function convertDocuments(
  terminal: Terminal,
  convert: (json: string) => string,
): Terminal {
  let separator = "";
  return changeTerminal(terminal, {
    out(text) {
      if (!String(text).startsWith("{")) return terminal.out(text);
      terminal.out(safeDocument(separator + convert(String(text))));
      separator = "---\n";
    },
  });
}

/** Returns a terminal that prints JSON documents with these kinds and values. */
export function withJsonNames(terminal: Terminal, jsonNames: JsonNames): Terminal {
  return changeTerminal(terminal, { jsonNames });
}

/** Returns a terminal that also gives each message for people to the listener. */
export function withListener(terminal: Terminal, listener: (text: SafeText) => void): Terminal {
  return changeTerminal(terminal, {
    err(text) {
      terminal.err(text);
      listener(text);
    },
  });
}

function changeTerminal(
  terminal: Terminal,
  changes: Partial<Pick<Terminal, "out" | "err" | "jsonNames">>,
): Terminal {
  return {
    out: (text) => terminal.out(text),
    jsonNames: terminal.jsonNames,
    err: (text) => terminal.err(text),
    ...changes,
    color: terminal.color,
    outColor: terminal.outColor,
    window: () => terminal.window(),
    setCursor: (visible) => terminal.setCursor(visible),
    get isOutOpen() {
      return terminal.isOutOpen;
    },
    get failure() {
      return terminal.failure;
    },
  };
}

/** Prints a JSON document as one line on standard output, with the names of all releases. */
export function printDocument<Document extends JsonDocument>(
  terminal: Pick<Terminal, "out" | "jsonNames">,
  fields: DocumentFields<Document>,
): void {
  const document = { apiVersion: "hakube/v1", ...fields };
  terminal.out(safeJson(withOlderNames(document, terminal.jsonNames ?? "current")));
}
