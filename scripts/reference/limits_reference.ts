import { maxConfigSize } from "../../src/cli/session/user_secrets.ts";
import {
  formatLimit,
  maxAliasValues,
  maxDepth,
  maxFileSize,
  maxHookSize,
  maxTokens,
} from "../../src/definition/limits.ts";
import {
  inventoryFormat,
  maxLevels,
  maxNodes,
  maxOutputs,
  type OutputFormat,
  terraformFormat,
} from "../../src/importers/input_limits.ts";
import { kubeconfigLimits } from "../../src/kubeconfig/kubeconfig_limits.ts";
import { table } from "./markdown.ts";

const size = formatLimit;
const count = (number: number): string => number.toLocaleString("en-US");
const ofImport = ({ maxMebibytes, maxValues }: OutputFormat): string =>
  `${maxMebibytes} MiB, ${count(maxValues)} values, ${maxLevels} levels, ${count(maxNodes)} nodes`;
const { mebibytes, tokens, aliases } = kubeconfigLimits;

/** One row for each input. Import the constant that the code checks. */
const limits: readonly (readonly [input: string, limit: string])[] = [
  ["definition", `${size(maxFileSize)}, ${count(maxTokens)} tokens, ${maxDepth} levels`],
  ["what aliases add", `${count(maxAliasValues)} keys and values, ${size(maxFileSize)} of text`],
  ["each hook", size(maxHookSize)],
  ["each file with CAs", size(maxFileSize)],
  ["`hooks.cloudProviderConfig`", size(maxConfigSize)],
  ["`init --inventory`", ofImport(inventoryFormat)],
  ["`init --terraform`", `${ofImport(terraformFormat)}, ${count(maxOutputs)} outputs`],
  [
    "each kubeconfig",
    `${mebibytes} MiB, ${count(tokens)} tokens, ${count(aliases)} aliases of a value`,
  ],
];

/** Creates the last section of `docs/reference/definition.md`. */
export function limitsSection(): string {
  const intro = "hakube refuses larger input. Tokens are words, signs and, in YAML, spaces.";
  return `\n## Limits\n\n${intro}\n\n${table(["input", "limit"], limits)}\n`;
}
