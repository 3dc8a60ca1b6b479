import { maxConfigSize } from "../../src/cli/session/user_secrets.ts";
import {
  formatLimit,
  maxAliasValues,
  maxDepth,
  maxFileSize,
  maxHookSize,
  maxTokens,
} from "../../src/definition/limits.ts";
import { table } from "./markdown.ts";

const size = formatLimit;
const count = (number: number): string => number.toLocaleString("en-US");

/** One row for each input. Import the constant that the code checks. */
const limits: readonly (readonly [input: string, limit: string])[] = [
  ["definition", `${size(maxFileSize)}, ${count(maxTokens)} tokens, ${maxDepth} levels`],
  ["what aliases add", `${count(maxAliasValues)} keys and values, ${size(maxFileSize)} of text`],
  ["each hook", size(maxHookSize)],
  ["each file with CAs", size(maxFileSize)],
  ["`hooks.cloudProviderConfig`", size(maxConfigSize)],
];

/** Creates the last section of `docs/reference/definition.md`. */
export function limitsSection(): string {
  const intro = "hakube refuses larger input. Tokens are words, signs and, in YAML, spaces.";
  return `\n## Limits\n\n${intro}\n\n${table(["input", "limit"], limits)}\n`;
}
