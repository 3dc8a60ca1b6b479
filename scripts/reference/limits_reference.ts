import { maxConfigSize } from "../../src/workspace/secrets/user_secrets.ts";
import { formatLimit, maxFileSize, maxHookSize } from "../../src/definition/limits.ts";
import {
  maxAliasValues,
  maxArchiveEntries,
  maxDepth,
  maxJsonLevels,
  maxJsonValues,
  maxTokens,
  maxUnpackedSize,
} from "../../src/formats/limits.ts";
import {
  inventoryFormat,
  maxNodes,
  maxOutputs,
  type OutputFormat,
  terraformFormat,
} from "../../src/features/init/input_limits.ts";
import { kubeconfigLimits } from "../../src/kubeconfig/kubeconfig_limits.ts";
import { table } from "./markdown.ts";

const size = formatLimit;
const count = (number: number): string => number.toLocaleString("en-US");
const ofImport = ({ maxMebibytes, maxValues }: OutputFormat): string =>
  `${maxMebibytes} MiB, ${count(maxValues)} values, ${maxJsonLevels} levels, ${
    count(maxNodes)
  } nodes`;
const { mebibytes, tokens } = kubeconfigLimits;

/** One row for each input. Import the constant that the code checks. */
const limits: readonly (readonly [input: string, limit: string])[] = [
  ["definition", `${size(maxFileSize)}, ${count(maxTokens)} tokens, ${maxDepth} levels`],
  ["what aliases add", `${count(maxAliasValues)} keys and values, ${size(maxFileSize)} of text`],
  ["JSON from a node or a server", `${count(maxJsonValues)} values, ${maxJsonLevels} levels`],
  ["archive of a chart", `${size(maxUnpackedSize)} unpacked, ${count(maxArchiveEntries)} files`],
  ["each hook", size(maxHookSize)],
  ["each file with CAs", size(maxFileSize)],
  ["`hooks.cloudProviderConfig`", size(maxConfigSize)],
  ["`init --inventory`", ofImport(inventoryFormat)],
  ["`init --terraform`", `${ofImport(terraformFormat)}, ${count(maxOutputs)} outputs`],
  [
    "each kubeconfig",
    `${mebibytes} MiB, ${count(tokens)} tokens`,
  ],
];

/** Creates the last section of `docs/reference/definition.md`. */
export function limitsSection(): string {
  const intro = "hakube refuses larger input. Tokens are words, signs and, in YAML, spaces.";
  return `\n## Limits\n\n${intro}\n\n${table(["input", "limit"], limits)}\n`;
}
