import type { Problem } from "../errors.ts";
import type { Finding } from "../finding.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import { type JsonPath, toPointer } from "./json_path.ts";
import { formatCount } from "../text.ts";

/** A finding at a path of the definition. Its line and column are not known yet. */
export interface FindingAt extends Finding {
  readonly severity: "error" | "warning";
  readonly rule: string;
  readonly path: JsonPath;
  /** Point at the value, or at its key. */
  readonly at: "value" | "key";
  /** Improves the texts, if it matters how the user typed the value. */
  readonly asTyped?: (typed: Typed) => Partial<Pick<FindingAt, "message" | "hint">>;
}

/** What the text says about a value, and parsing loses. */
export interface Typed {
  /** `1.30` for the number 1.3; undefined for lists, objects and text in quotes. */
  readonly text: string | undefined;
  /** The value, or one inside it, has an anchor. */
  readonly hasAnchor: boolean;
}

/** Line and column, both from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** The text of a definition. */
export interface DefinitionText {
  /** Its name, for messages. */
  readonly file: string;
  readonly format: "json" | "yaml";
  /** Finds a value or its key by JSON Pointer, or the closest parent if it does not exist. */
  readonly locate: (pointer: string, at?: "value" | "key") => Position;
  /** @returns undefined if the text does not have the value */
  readonly typedAt: (path: JsonPath) => Typed | undefined;
}

/** Problems beyond this number are counted, but not shown. */
export const maxProblems = 100;

/** An error at a value. */
export function errorAt(
  path: JsonPath,
  rule: string,
  message: string,
  hint?: string,
): FindingAt {
  return { severity: "error", rule, path, at: "value", message, hint };
}

/** An error at a key. */
export function errorAtKey(
  path: JsonPath,
  rule: string,
  message: string,
  hint?: string,
): FindingAt {
  return { severity: "error", rule, path, at: "key", message, hint };
}

/** A warning at a value. */
export function warningAt(
  path: JsonPath,
  rule: string,
  message: string,
  hint?: string,
): FindingAt {
  return { severity: "warning", rule, path, at: "value", message, hint };
}

/** Replaces `DEFINITION` in a hint with the path of the definition, or with `-` if it came from standard input. */
export function withSource(hint: string, file: string): string {
  return hint.replaceAll("DEFINITION", () => quoteForShell(file === "standard input" ? "-" : file));
}

/** Adds line and column to a finding, and adapts its texts to the file. */
export function toProblem(
  finding: FindingAt,
  { file, format, locate, typedAt }: DefinitionText,
): Problem {
  const pointer = toPointer(finding.path);
  const typed = finding.asTyped && typedAt(finding.path);
  const { message, hint } = { ...finding, ...(typed && finding.asTyped?.(typed)) };
  return {
    severity: finding.severity,
    rule: finding.rule,
    ...locate(pointer, finding.at),
    path: pointer,
    message,
    ...(hint !== undefined && { hint: withSource(format === "yaml" ? asYaml(hint) : hint, file) }),
  };
}

/** Hints show keys with their values as JSON. This turns `"type": "local"` into `type: local`. */
function asYaml(hint: string): string {
  return hint.replaceAll(
    /"(\w+)": (?:"(?!true"|false")([a-z]+)"|(?=["[{]|true|false))/g,
    (_, key, word = "") => `${key}: ${word}`,
  );
}

/**
 * Sorts problems by position and keeps the first {@link maxProblems}. A last entry counts the others.
 * @param omitted the number of problems that are not in the list. If one of them is an error, the list must have one too
 */
export function limitProblems(problems: readonly Problem[], omitted = 0): Problem[] {
  // A problem below an anchor is found again for each alias.
  const identity = (one: Problem) => `${one.line}:${one.column} ${one.severity} ${one.message}`;
  const sorted = [...Map.groupBy(problems, identity).values()].flatMap((same) => same.slice(0, 1))
    .sort((a, b) => a.line - b.line || a.column - b.column);
  const shown = sorted.slice(0, maxProblems);
  const more = sorted.length - shown.length + omitted;
  const last = shown.at(-1);
  if (more === 0 || last === undefined) return shown;
  return [...shown, {
    severity: sorted.some(({ severity }) => severity === "error") ? "error" : "warning",
    rule: "too-many-problems",
    line: last.line,
    column: last.column,
    path: "",
    message: `and ${formatCount(more, "more problem")}`,
    hint: "fix these first",
  }];
}
