const maxQuoteLength = 60;

/**
 * Matches characters that a terminal does not show literally: control characters, invisible and
 * direction-changing characters (they can disguise a text), and halves of surrogate pairs.
 */
// deno-lint-ignore no-control-regex
export const unprintable = /[\u0000-\u001f\u007f-\u009f\p{Cf}\p{Zl}\p{Zp}\p{Cs}\p{Co}]/u;

/** Also matches spaces that look like a normal one. */
const allUnprintable = new RegExp(`${unprintable.source}|(?! )\\p{Zs}`, "gu");

/** Quotes a value for a message: escaped as in JSON, and shortened if long. Lists and objects are not shown. */
export function quote(value: unknown): string {
  if (typeof value === "string") return quoteText(value);
  if (Array.isArray(value)) return "a list";
  if (typeof value === "object" && value !== null) return "an object";
  return String(value);
}

/** Quotes several values, separated by commas. */
export function quoteAll(values: readonly unknown[]): string {
  return values.map(quote).join(", ");
}

/** Lists at most `max` names, and the number of the others: `a, b and 3 more`. */
export function listNames(names: readonly string[], max: number): string {
  const named = names.slice(0, max).join(", ");
  return names.length > max ? `${named} and ${names.length - max} more` : named;
}

/** Formats a number of things: `1 node`, `3 nodes`. */
export function formatCount(count: number, thing: string): string {
  return `${count} ${thing}${count === 1 ? "" : "s"}`;
}

/** Joins alternatives for a sentence: `a, b or c`. */
export function listAlternatives(alternatives: readonly string[]): string {
  const [last = "", ...others] = alternatives.toReversed();
  return others.length === 0 ? last : `${others.toReversed().join(", ")} or ${last}`;
}

function quoteText(text: string): string {
  // Cut first: the text may have megabytes. A character has up to two code units.
  const characters = [
    ...hidePassword(text.slice(0, 20 * maxQuoteLength)).slice(0, 2 * maxQuoteLength + 2),
  ];
  const isLong = characters.length > maxQuoteLength;
  const shown = characters.slice(0, maxQuoteLength).join("");
  const escaped = JSON.stringify(shown).replace(allUnprintable, escape);
  return isLong ? `${escaped.slice(0, -1)}..."` : escaped;
}

/** Hides the password of `http://user:password@host`, because messages end up in logs. */
function hidePassword(text: string): string {
  return text.replace(/(\/\/[^/:@]*):[^/]+@/, "$1:***@");
}

function escape(character: string): string {
  let escaped = "";
  for (let index = 0; index < character.length; index++) {
    escaped += `\\u${character.charCodeAt(index).toString(16).padStart(4, "0")}`;
  }
  return escaped;
}

/** Returns the lines whose condition is true. */
export function linesIf(
  ...lines: readonly (readonly [isNeeded: boolean, line: string])[]
): string[] {
  return lines.filter(([isNeeded]) => isNeeded).map(([, line]) => line);
}

/**
 * Shows characters that hide a line or turn text around as escapes, for people who review a file. YAML also ends a
 * line at a carriage return and at U+0085, so text after them is not a part of a comment.
 */
export function showHiddenCharacters(text: string): string {
  return text.replaceAll(
    /(?![\t\n]|\r(?![^\n]))[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
