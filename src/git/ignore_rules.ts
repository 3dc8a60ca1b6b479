/** One line of a `.gitignore`. */
export interface IgnoreRule {
  /** false: it starts with `!`. */
  readonly ignores: boolean;
  /** @param names of the path, below the directory of the rule's file */
  readonly matches: (names: readonly string[], isDirectory: boolean) => boolean;
}

/** Matches one character or name, or any number of them. */
type Part = ((item: string) => boolean) | "any";

/** No path is longer. */
const maxLineLength = 4096;

/** Parses the format of gitignore(5). Named classes such as `[[:digit:]]` are not supported. */
export function parseIgnoreRules(text: string): IgnoreRule[] {
  return text.split(/\r?\n/).filter((line) => line.length <= maxLineLength)
    .map((line) => line.replace(/(?<!\\) +$/, ""))
    .filter((line) => line !== "" && !line.startsWith("#")).map(parseRule);
}

function parseRule(line: string): IgnoreRule {
  const pattern = line.replace(/^!/, "").replace(/\/$/, "");
  const anchored = pattern.includes("/") ? pattern.replace(/^\//, "") : `**/${pattern}`;
  // At the end, two stars match what is in a directory, but not the directory itself.
  const parts = anchored.replace(/\/\*\*$/, "/**/*").split("/").map(parseName);
  return {
    ignores: !line.startsWith("!"),
    matches: (names, isDirectory) =>
      (isDirectory || !line.endsWith("/")) && matchesAll(parts, names),
  };
}

function parseName(pattern: string): Part {
  if (pattern === "**") return "any";
  const parts = (pattern.match(/\\.|\[[!^]?.[^\]]*\]|./gsu) ?? []).map(parseCharacter);
  return (name) => matchesAll(parts, [...name]);
}

function parseCharacter(token: string): Part {
  if (token === "*") return "any";
  if (token === "?") return () => true;
  const [, negation, list] = /^\[([!^]?)(.+)\]$/s.exec(token) ?? [];
  const plain = token.replace(/^\\/, "");
  if (list === undefined) return (character) => character === plain;
  const ranges = [...list.matchAll(/(.)(?:-(.))?/gsu)];
  return (character) =>
    ranges.some(([, from = "", to = from]) => from <= character && character <= to) ===
      (negation === "");
}

/** It only goes back to the last star. A regular expression could take forever for a pattern with many. */
function matchesAll(parts: readonly Part[], items: readonly string[]): boolean {
  let [next, at, afterStar, starEnd] = [0, 0, -1, 0];
  while (at < items.length) {
    const part = parts[next];
    if (part === "any") [afterStar, starEnd] = [++next, at];
    else if (part?.(items[at] ?? "")) [next, at] = [next + 1, at + 1];
    else if (afterStar >= 0) [next, at] = [afterStar, ++starEnd];
    else return false;
  }
  return parts.slice(next).every((part) => part === "any");
}
