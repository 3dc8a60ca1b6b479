/** This folder reads manifests and charts by the rules of kubectl and Helm, to find mistakes before a master does. */

import { measureJson } from "../../formats/read_json.ts";
import { readYaml, type YamlContent } from "../../formats/read_yaml.ts";
import { isObject } from "../../json.ts";
import { valueAt } from "../json_path.ts";
import { decryptHint, encryptedWith } from "./encrypted_files.ts";

export type KubernetesObject = Readonly<Record<string, unknown>>;

/** The objects of a manifest, or the end of a sentence about it. It never quotes the text, which may be secret. */
export interface ManifestContent {
  readonly objects: readonly KubernetesObject[];
  readonly problem?: string;
  readonly hint?: string | undefined;
  /** hakube cannot read it, but kubectl may. */
  readonly mayWork?: boolean;
  /** Says where a key is repeated. kubectl takes the last value, and so do the objects here. */
  readonly repeatedKey?: string;
}

/** Enough for a file of 8 MiB with CRDs. */
const maxManifestTokens = 2_000_000;

export interface ManifestOptions {
  /** In a directory, a file may be empty. */
  readonly mayBeEmpty?: boolean;
  /** Names the documents that never reach kubectl. */
  readonly skips?: (document: unknown) => boolean;
}

/** Reads a manifest as `kubectl apply --filename` does. */
export function readManifest(text: string, options: ManifestOptions = {}): ManifestContent {
  const program = encryptedWith(text);
  if (program !== undefined) {
    return { objects: [], problem: `is encrypted with ${program}`, hint: decryptHint };
  }
  const strict = readDocuments(text, false);
  if (strict.kind !== "duplicate-key") return findObjects(text, strict, options);
  return {
    ...findObjects(text, readDocuments(text, true), options),
    repeatedKey: strict.problem,
  };
}

function findObjects(
  text: string,
  { documents, lines, problem, kind }: YamlContent,
  { mayBeEmpty = false, skips }: ManifestOptions,
): ManifestContent {
  if (documents === undefined) {
    const hint = kind === "duplicate-key" || /\}\r?\n\{/.test(text)
      ? 'if another object starts there, put a line with "---" above it'
      : undefined;
    return { objects: [], problem, hint, mayWork: kind === "strict" || kind === "too-large" };
  }
  const skipped = findSkippedDocument(text, lines);
  if (skipped !== undefined) {
    const problem = `has a document in line ${skipped} that kubectl would not read`;
    return {
      objects: [],
      problem,
      hint: 'put a line with only "---" above it, and end lines with LF or CRLF',
    };
  }
  const objects: KubernetesObject[] = [];
  for (const [index, document] of documents.entries()) {
    for (const object of itemsOf(document)) {
      if (skips?.(object)) continue;
      const missing = missingField(object);
      if (missing === undefined && isObject(object) && !isForKustomize(object)) {
        objects.push(object);
      } else return { objects: [], ...describeMissing(object, missing, lines[index]) };
    }
  }
  if (documents.length > 0 || mayBeEmpty) return { objects };
  return {
    objects,
    problem: "has no Kubernetes objects",
    hint: "remove the add-on, or add objects",
  };
}

/**
 * kubectl cuts YAML at lines with `---`, and reads only the first document of each piece. YAML also knows `...` and
 * other line ends.
 * @param starts the line of each document
 */
function findSkippedDocument(text: string, starts: readonly number[]): number | undefined {
  if (starts.length < 2 || startsLikeJson.test(text)) return undefined;
  const lines = text.split(/(?<=[\n\x85\u2028\u2029]|\r(?!\n))/);
  const isSeparator = lines.map((line, index) =>
    /^---\s*(#|$)/.test(line) && lines[index - 1]?.endsWith("\n")
  );
  return starts.find((start, index) =>
    index > 0 && !isSeparator.slice(starts[index - 1], start).includes(true)
  );
}

const startsLikeJson = /^\s*\{\s*"/;

/** Flux has objects with the same kind, but in another group. */
function isForKustomize(value: unknown): boolean {
  const version = valueAt(value, ["apiVersion"]);
  return typeof version === "string" && /^(?:kustomize\.config\.k8s\.io\/|builtin$)/.test(version);
}

function describeMissing(
  value: unknown,
  missing: string | undefined,
  line: number | undefined,
): Pick<ManifestContent, "problem" | "hint"> {
  if (
    isForKustomize(value) || valueAt(value, ["kind"]) === "Kustomization" ||
    Array.isArray(valueAt(value, ["resources"]))
  ) {
    return {
      problem: "has no Kubernetes objects",
      hint: "for kustomize, name the directory with the kustomization.yaml",
    };
  }
  const cause = isObject(value) ? `it has no ${missing}` : "it has no keys";
  return { problem: `has a document in line ${line} that is not a Kubernetes object: ${cause}` };
}

/** The first field that `kubectl apply` needs, but that is missing. */
export function missingField(object: unknown): string | undefined {
  return ["apiVersion", "kind", "metadata.name"].find((key) => {
    const value = valueAt(object, key.split("."));
    return typeof value !== "string" || value === "";
  });
}

/** kubectl takes every document with `items` for a list. An item without a type gets that of the list. */
export function itemsOf(document: unknown): unknown[] {
  if (!isObject(document) || !Object.hasOwn(document, "items")) return [document];
  const { apiVersion, kind, items } = document;
  if (typeof kind !== "string" || (items !== null && !Array.isArray(items))) return [document];
  const type = { apiVersion, kind: kind.replace(/List$/, "") };
  return (items ?? []).flatMap((item: unknown) =>
    itemsOf(isObject(item) ? { ...type, ...item } : item)
  );
}

/** kubectl also reads JSON objects that simply follow each other. */
export function readDocuments(text: string, allowsRepeatedKeys: boolean): YamlContent {
  const options = { rules: "kubernetes", tokens: maxManifestTokens, allowsRepeatedKeys } as const;
  const asYaml = readYaml(text, options);
  if (asYaml.problem === undefined || !startsLikeJson.test(text)) return asYaml;
  const { ends } = measureJson(text);
  const pieces = [0, ...ends].map((start, index) => text.slice(start, ends[index]));
  const asJson = readYaml(pieces.join("\n---\n"), options);
  return asJson.problem === undefined || asJson.kind === "duplicate-key" ? asJson : asYaml;
}
