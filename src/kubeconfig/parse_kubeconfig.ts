import type { Document } from "yaml";
import * as z from "zod";
import { toDotPath } from "zod/v4/core";
import { quote } from "../text.ts";
import { UsageError } from "../errors.ts";
import { kubeconfigLimits } from "./kubeconfig_limits.ts";
import { parseYamlSyntax, withLineFeeds } from "../formats/yaml_syntax.ts";
import { documentValue } from "../formats/read_yaml.ts";

/** The key that has the settings, in the entries of each list. */
export const entryKeys = { clusters: "cluster", users: "user", contexts: "context" } as const;

export type ListName = keyof typeof entryKeys;

export const listNames = Object.keys(entryKeys) as readonly ListName[];

const settings = z.looseObject({ "insecure-skip-tls-verify": z.boolean().nullish() }).nullish();

const entry = z.looseObject({
  name: z.string().nullish(),
  cluster: settings,
  user: settings,
  context: settings,
});

/** kubectl writes an empty list as null, and refuses a name that a list has twice. */
const list = z.array(entry.nullable()).refine(
  (entries) => new Set(entries.map((entry) => entry?.name ?? "")).size === entries.length,
).nullish();

const kubeconfigSchema = z.looseObject({
  apiVersion: z.enum(["v1", ""]).nullish(),
  kind: z.enum(["Config", ""]).nullish(),
  clusters: list,
  users: list,
  contexts: list,
});

export type KubeconfigData = z.infer<typeof kubeconfigSchema>;

export type KubeconfigEntry = z.infer<typeof entry>;

export interface ParsedKubeconfig {
  readonly path: string;
  readonly text: string;
  /** undefined if the text has only comments. */
  readonly document: Document.Parsed | undefined;
  readonly data: KubeconfigData;
}

/**
 * Reads a kubeconfig by the rules of kubectl: as YAML 1.1, only the first document, and the last one of equal keys.
 * https://github.com/kubernetes/client-go/blob/v0.34.0/tools/clientcmd/loader.go (Load)
 * @throws UsageError without the text of the file, because it contains secrets
 */
export function parseKubeconfig(text: string, path: string): ParsedKubeconfig {
  const options = { rules: "kubernetes", tokens: kubeconfigLimits.tokens } as const;
  const { documents, excess } = parseYamlSyntax(text, options);
  if (excess !== undefined) {
    throw tooLarge(path, `${excess.limit} ${excess.of === "tokens" ? "YAML tokens" : excess.of}`);
  }
  const [document] = documents;
  const [error] = document?.errors ?? [];
  if (error !== undefined) {
    const cause = error.code === "TAB_AS_INDENT" ? "is indented with a tab" : "is not valid YAML";
    const line = withLineFeeds(text, options).slice(0, error.pos[0]).split("\n").length;
    throw invalidKubeconfig(path, `line ${line} ${cause}`);
  }
  const { value, problem } = documentValue(document);
  if (problem !== undefined) throw invalidKubeconfig(path, problem);
  const data = (value ?? {}) as KubeconfigData;
  const [issue] = kubeconfigSchema.safeParse(data).error?.issues ?? [];
  if (issue === undefined) return { path, text, document, data };
  const place = toDotPath(issue.path) || "the whole file";
  throw invalidKubeconfig(path, `${place} ${describeIssue(issue)}`);
}

function describeIssue(issue: z.core.$ZodIssue): string {
  if (issue.code === "invalid_value") return `must be ${String(issue.values[0])}`;
  if (issue.code !== "invalid_type") return "has the same name twice";
  const types: Readonly<Record<string, string>> = {
    array: "a list",
    boolean: "true or false, without quotes",
    string: "text",
  };
  return `must be ${types[issue.expected] ?? "a map"}`;
}

export const otherFileHint =
  "write to another file: hakube kubeconfig DEFINITION --output kubeconfig";

/** kubectl cannot read this file either. */
export function invalidKubeconfig(path: string, cause: string): UsageError {
  return new UsageError(`${quote(path)} is not a valid kubeconfig: ${cause}`, [
    `nothing was changed; fix it, or ${otherFileHint}`,
  ]);
}

/** The file exceeds one of {@link kubeconfigLimits}. */
export function tooLarge(path: string, limit: string): UsageError {
  return new UsageError(`${quote(path)} is too large for a kubeconfig: the limit is ${limit}`, [
    otherFileHint,
  ]);
}
