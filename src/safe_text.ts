/**
 * Text for the terminal. Only the functions below create it, so what a machine says cannot reach the terminal without
 * them.
 */
class SafeText {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  toString(): string {
    return this.#text;
  }
}

export type { SafeText };

/** A string is a single line that may come from a machine: {@link cleanLine} makes it safe. */
export type Printable = string | number | SafeText | readonly Printable[];

/**
 * Creates text for the terminal, for example safe`${node}: ${message}\n`. Only the text between the parts, which is in
 * hakube's source code, can contain line feeds and control sequences.
 */
export function safe(texts: TemplateStringsArray, ...parts: readonly Printable[]): SafeText {
  return new SafeText(
    texts.map((text, index) => text + formatPrintable(parts[index] ?? "")).join(""),
  );
}

/** Creates text from lines, and ends each with a line feed. */
export function safeLines(lines: readonly Printable[]): SafeText {
  return new SafeText(lines.map((line) => `${formatPrintable(line)}\n`).join(""));
}

/**
 * Creates text from a document that keeps its line feeds and hakube's colors, for example a help text. Never use it for
 * what a machine says: its second line could look like an error message of hakube.
 */
export function safeDocument(text: string): SafeText {
  const clean = (match: string) => hakubeFormat.test(match) ? match : "";
  return new SafeText(text.replaceAll(unprintable, clean));
}

/** Creates a line of JSON. Control characters become escape sequences of JSON, so programs read the original text. */
export function safeJson(value: unknown): SafeText {
  // JSON.stringify() has already replaced line feeds and the start of escape sequences.
  const escape = (character: string) =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return new SafeText(`${JSON.stringify(value).replaceAll(unprintable, escape)}\n`);
}

/** Removes control characters from text of a machine. Line feeds become spaces, and tabs stay. */
export function cleanLine(text: string): string {
  return text.replaceAll(unprintable, (match) => /[\n\u2028\u2029]/.test(match) ? " " : "");
}

/**
 * Escape sequences, control characters (C0 and C1, without tab), and characters that end a line or change the direction
 * of text.
 */
const unprintable =
  // deno-lint-ignore no-control-regex -- these are removed
  /\x1b\[[0-9;?]*[A-Za-z]|(?!\t)[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/** A line feed, or a style that hakube uses. Others can hide text. */
// deno-lint-ignore no-control-regex -- the pattern must match styles
const hakubeFormat = /^(?:\n|\x1b\[(?:1|2|22|3[1236]|39)m)$/;

function formatPrintable(part: Printable): string {
  if (typeof part === "string") return cleanLine(part);
  return Array.isArray(part) ? part.map(formatPrintable).join("") : String(part);
}
