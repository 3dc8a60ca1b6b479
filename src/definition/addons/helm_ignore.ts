import { posix } from "node:path";
import { matchesWildcards, type WildcardToken, wildcardToken } from "../../formats/wildcards.ts";

/**
 * Reads a `.helmignore`, so that files which its author keeps out of the chart stay out of the assets too. See
 * `pkg/ignore` in github.com/helm/helm. Unlike in Git, a rule with `!` leaves out everything that it does not match.
 * @returns whether a path in the chart is left out
 */
export function helmIgnore(text: string): (path: string, isDirectory: boolean) => boolean {
  const rules = rulesIn(text).map(parseRule);
  return (path, isDirectory) =>
    path !== ".helmignore" && rules.some((rule) => leavesOut(rule, path, isDirectory));
}

/** Finds a rule for which Helm refuses the whole chart: one with `**`, or with a bracket that is not closed. */
export function findInvalidRule(text: string): string | undefined {
  return rulesIn(text).find((rule) => {
    // An escaped character has no special meaning, so any letter can stand for it.
    const plain = rule.replaceAll(/\\./gs, "x");
    const hasOpenBracket = plain.lastIndexOf("[") > plain.lastIndexOf("]");
    return rule.includes("**") || hasOpenBracket || plain.endsWith("\\");
  });
}

function rulesIn(text: string): string[] {
  return text.split("\n").map((line) => line.trim()).filter((line) =>
    line !== "" && !line.startsWith("#")
  );
}

interface Rule {
  readonly isNegated: boolean;
  readonly needsDirectory: boolean;
  /** A rule with a slash is compared with the whole path, and any other only with the last name. */
  readonly isPath: boolean;
  /** One pattern for each name of a path, because no wildcard matches a slash. */
  readonly patterns: readonly WildcardToken[][];
}

function parseRule(line: string): Rule {
  const pattern = line.replace(/^!/, "").replace(/\/$/, "");
  return {
    isNegated: line.startsWith("!"),
    needsDirectory: line.endsWith("/"),
    isPath: pattern.includes("/"),
    patterns: pattern.replace(/^\//, "").split("/").map(parsePattern),
  };
}

function leavesOut(rule: Rule, path: string, isDirectory: boolean): boolean {
  const isMatch = matches(rule, path, isDirectory);
  return rule.isNegated ? !isMatch : isMatch;
}

function matches(
  { needsDirectory, isPath, patterns }: Rule,
  path: string,
  isDirectory: boolean,
): boolean {
  if (needsDirectory && !isDirectory) return false;
  const names = isPath ? path.split("/") : [posix.basename(path)];
  return names.length === patterns.length &&
    patterns.every((pattern, index) => matchesWildcards(pattern, names[index] ?? ""));
}

/** A class such as `[a-z]`, a character after a backslash, or any other character. */
const tokenSyntax = /\[(?<members>(?:\\.|[^\]\\[])+)\]|\\(?<escaped>.)|./gsu;

/** The syntax is that of Go's `filepath.Match`. */
function parsePattern(pattern: string): WildcardToken[] {
  return Array.from(pattern.matchAll(tokenSyntax), (token): WildcardToken => {
    const { members, escaped } = token.groups ?? {};
    if (members !== undefined) return characterClass(members);
    if (escaped !== undefined) return (character) => character === escaped;
    return wildcardToken(token[0]);
  });
}

/** Reads what is between the brackets: characters and ranges, after a `^` if the class has all the others. */
function characterClass(members: string): WildcardToken {
  const ranges = [...members.replace(/^\^/, "").matchAll(/\\?(.)(?:-\\?(.))?/gsu)];
  return (character) => {
    const isListed = ranges.some(([, low = "", high = low]) =>
      low <= character && character <= high
    );
    return members.startsWith("^") ? !isListed : isListed;
  };
}
