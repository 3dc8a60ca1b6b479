import { formatCount } from "../src/text.ts";
import { printLine } from "./print_line.ts";

/** A violation of one of the repository's rules. */
export interface Finding {
  readonly path: string;
  /** Starts at 1. */
  readonly line: number;
  /** Short name of the rule. */
  readonly rule: string;
  /** The problem and its solution. */
  readonly message: string;
}

/** Prints one line per finding: `src/spec/x.ts:3: [layers] ...`. @returns the exit code */
export function reportFindings(checked: string, findings: readonly Finding[]): number {
  for (const { path, line, rule, message } of findings) {
    printLine(`${path}:${line}: [${rule}] ${message}`);
  }
  const result = findings.length === 0 ? "ok" : formatCount(findings.length, "problem");
  printLine(`${checked}: ${result}`);
  return findings.length === 0 ? 0 : 1;
}
