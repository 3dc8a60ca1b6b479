import { formatCount } from "../../text.ts";
import {
  bugExitCode,
  DefinitionError,
  exitCodes,
  HakubeError,
  type Problem,
} from "../../errors.ts";
import { type Finding, hintsOf } from "../../finding.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { safe, safeLines, type SafeText } from "../../safe_text.ts";
import { defaultDirectory, definitionName } from "../../workspace/context.ts";
import type { errorDocument } from "./error_documents.ts";
import type { DocumentFields } from "../../json_document.ts";
import { printDocument, styled, type Terminal, warn } from "./terminal.ts";

/** Exit code of the process for what was thrown. */
export function exitCodeOf(error: unknown): number {
  return error instanceof HakubeError ? exitCodes[error.kind] : bugExitCode;
}

/** How an error is shown. */
export interface ErrorReportOptions {
  readonly json: boolean;
  /** Replaces `DEFINITION` in hints, so that they can be pasted: from {@link clusterArguments}. */
  readonly definition?: string | undefined;
}

/** Prints what went wrong, for people or as JSON. */
export function reportError(
  error: unknown,
  terminal: Terminal,
  { json, definition = "cluster.json" }: ErrorReportOptions,
): void {
  if (json) printDocument<typeof errorDocument>(terminal, errorFields(error, definition));
  else if (error instanceof DefinitionError) reportProblems(error.file, error.problems, terminal);
  else terminal.err(errorText(error, terminal, definition));
}

/**
 * The arguments that name a cluster in a command line, ready for a shell.
 * @param path of the definition
 * @param assetsDir default: the one next to the definition
 */
export function clusterArguments(
  path: string,
  assetsDir = defaultDirectory(path, "assets"),
): string {
  const isDefault = assetsDir === defaultDirectory(path, "assets");
  return quoteForShell(path) + (isDefault ? "" : ` --assets-dir ${quoteForShell(assetsDir)}`);
}

/**
 * Completes the commands in hints, so that they can be pasted into a shell.
 * @param definition from {@link clusterArguments}
 */
export function withDefinition(hints: readonly string[], definition: string): string[] {
  // A hint about other assets names them itself.
  const path = definition.replace(/ --assets-dir .*$/, "");
  return hints.map((hint) =>
    hint.replaceAll("DEFINITION", () => hint.includes("--assets-dir") ? path : definition)
  );
}

/** Prints one line per problem, `file:line:column: severity: message`, with its hint below. */
export function reportProblems(
  path: string,
  problems: readonly Problem[],
  terminal: Terminal,
): void {
  const file = definitionName(path);
  const shown = new Set<string>();
  for (const { line, column, severity, message, hint } of problems) {
    const color = severity === "error" ? "red" : "yellow";
    const place = styled(terminal, "bold", `${file}:${line}:${column}:`);
    terminal.err(safe`${place} ${styled(terminal, color, severity)}: ${message}\n`);
    // Some hints are long lists, and many nodes can have the same problem.
    if (hint === undefined || shown.has(hint)) continue;
    terminal.err(safe`  hint: ${hint}\n`);
    shown.add(hint);
  }
  const errors = problems.filter(({ severity }) => severity === "error").length;
  if (errors > 0) {
    terminal.err(safe`${formatCount(errors, "problem")} in ${file}\n`);
  }
}

function errorText(error: unknown, terminal: Terminal, definition: string): SafeText {
  const label = styled(terminal, "red", "error");
  if (error instanceof HakubeError) {
    const hints = withDefinition(error.hints, definition).map((hint) => `  hint: ${hint}`);
    return safe`${label}: ${error.message}\n${safeLines(hints)}`;
  }
  // Only name, message and stack: other properties of an error may hold a secret. The stack repeats the message, which
  // may be of a machine and have several lines.
  const { stack = "" } = error instanceof Error ? error : {};
  const calls = stack.split("\n").filter((line) => /^ +at /.test(line));
  return safe`${label}: this is a bug in hakube\n${safeLines([String(error), ...calls])}`;
}

function errorFields(
  error: unknown,
  definition: string,
): DocumentFields<typeof errorDocument> {
  const document = { kind: "Error", exitCode: exitCodeOf(error) } as const;
  if (!(error instanceof HakubeError)) {
    const message = error instanceof Error ? error.message : String(error);
    return { ...document, error: "bug", message, hints: [] };
  }
  const { kind, message } = error;
  const hints = withDefinition(error.hints, definition);
  const problems = error instanceof DefinitionError ? { problems: error.problems } : {};
  return { ...document, error: kind, message, hints, ...problems };
}

/** Returns the exit code of the worst outcome: 6 (failed), 5 (unreachable), 8 (running), 130 (stopped), or 0. */
export function exitCodeOfOutcomes(outcomes: readonly NodeOutcome[]): number {
  const states = new Set(outcomes.map(({ state }) => state));
  if (states.has("failed")) return exitCodes.script;
  if (states.has("unreachable")) return exitCodes.connection;
  if (states.has("disconnected") || states.has("detached")) return exitCodes.unfinished;
  return states.has("skipped") || states.has("stopped") ? exitCodes.interrupted : 0;
}

/** Prints a warning with its hints. @param definition from `clusterArguments` */
export function printWarning(
  finding: Finding,
  terminal: Terminal,
  definition: string = "",
): void {
  warn(terminal, finding.message);
  terminal.err(
    safeLines(withDefinition(hintsOf(finding), definition).map((hint) => `  hint: ${hint}`)),
  );
}
